package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.cluster.internal.runtime.explain.Group.Member;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Setbacks;

/** Finds out what is wrong with one replica and its state machine. */
record ReplicaRules(Survey survey, Group group, Member member, Findings findings) {

  void apply() {
    ReplicaFacts facts = member.facts().orElse(null);
    if (facts == null) {
      silent();
      return;
    }
    PartitionStatus status = facts.status();
    if (status.state() == PartitionStatus.State.FAILED) {
      found(severity(), Code.REPLICA_FAILED, "has stopped, and keeps its files: " + status.detail())
          .cause(facts.failure())
          .report(FailureRemedies.of(facts.failure(), leaderGoesOn()));
    } else if (status.state() == PartitionStatus.State.RESTARTING) {
      found(
              Severity.WARNING,
              Code.REPLICA_RESTARTING,
              "has crashed and starts again: " + status.detail())
          .report("If this repeats, check the node's disk and read its log.");
    } else if (!status.deferred()) {
      machine(facts);
      setbacks(member.setbacks());
      group.leader().ifPresent(leader -> unheard(facts, leader));
    }
  }

  /**
   * A replica fails only at a committed entry. Under load, a leader is compared with what it had
   * committed a moment ago.
   */
  private boolean leaderGoesOn() {
    ReplicaFacts leader = group.leader().flatMap(Member::facts).orElse(null);
    if (leader == null) {
      return false;
    }
    PartitionStatus status = leader.status();
    long committed = leader.earlier().map(each -> each.commitIndex()).orElse(status.commitIndex());
    return status.leaderPublished()
        && status.detail().isEmpty()
        && status.appliedIndex() >= committed;
  }

  /** Such a replica may lack no entry, but it keeps its node from being ready. */
  private void unheard(ReplicaFacts facts, Member leader) {
    long millis = facts.inner().map(ReplicaFacts.Inner::leaderlessMillis).orElse(0L);
    if (millis >= LeaderRules.LONG_ELECTION_MILLIS
        && facts.status().leader().isEmpty()
        && group.votes(member.id())
        && group.takesPart(leader)
        && group.blockage(member).isEmpty()) {
      found(
              Severity.WARNING,
              Code.LEADER_UNHEARD,
              "has known no leader for %s, although %s leads"
                  .formatted(Words.time(millis), leader.node()))
          .cause(leader.node())
          .figure("leaderlessMillis", millis)
          .report(
              "Check the network from the leader to this node, including the port of the"
                  + " replication link, and read the logs of both nodes.");
    }
  }

  private String wayToTheState() {
    boolean isLost =
        group.members().stream()
            .filter(each -> group.obstacle(each).isEmpty())
            .allMatch(each -> each.machineIs(MachineCondition.MISSING));
    if (isLost) {
      return "No replica that runs has the state. Start a node that has it, or stop this node and"
          + " put its directory of snapshots back.";
    } else if (group.lacksLeader()) {
      return "Only a leader sends a snapshot, so see first to the finding about the leader.";
    }
    return group
        .snapshotTrouble(member)
        .map(cause -> "Remove the reason why " + cause + ". The leader retries by itself.")
        .orElse("Wait for the leader's snapshot.");
  }

  private void setbacks(Setbacks setbacks) {
    if (setbacks.unreadableTimers() > 0 && group.leads(member)) {
      found(
              Severity.WARNING,
              Code.TIMERS_UNREADABLE,
              "leaves due timers pending, because their commands are unreadable or have failed")
          .figure("timers", setbacks.unreadableTimers())
          .report(
              "Deploy code that reads and applies these commands, and the timers fire; or"
                  + " cancel the timers. The node's log has the exception.");
    }
    setbacks
        .snapshotFailure()
        .ifPresent(
            reason ->
                found(
                        Severity.WARNING,
                        Code.SNAPSHOTS_FAIL,
                        "cannot take a snapshot, so its log grows: " + reason)
                    .report(
                        "Remove that cause, which is in the state machine's snapshot, in its view"
                            + " or on the disk of the snapshots. The replica retries by itself."));
  }

  private Findings.Draft found(Severity severity, Code code, String predicate) {
    return findings
        .of(
            severity,
            code,
            "The replica of %s on %s %s".formatted(group.id(), member.node(), predicate))
        .in(group.id())
        .at(member.node());
  }

  /** Clients notice nothing while another replica leads. */
  private Severity severity() {
    return group.lacksLeader() || group.leads(member) ? group.outage() : Severity.WARNING;
  }

  private void silent() {
    NodeAnswer answer = survey.answer(member.node());
    boolean expected =
        group.mapped().move().isPresent()
            || group.mayBeRemoved(member)
            || survey.lacks(member.node(), group.mapped());
    if (answer.runs() && !expected) {
      found(Severity.WARNING, Code.REPLICA_SILENT, "does not answer, although its node does")
          .report(
              "If this lasts, check the node's processor load, read its log and take a thread"
                  + " dump.");
    }
  }

  private void machine(ReplicaFacts facts) {
    PartitionStatus status = facts.status();
    String unable = "does not serve: " + status.detail();
    // After a crash of the replica, its state machine may still hang in a call of before.
    if (facts.machineIs(MachineCondition.STALLED)
        || facts.failure() == FailureCode.EARLIER_CALL_HANGS) {
      found(severity(), Code.STATE_MACHINE_HUNG, unable)
          .figure("appliedIndex", status.appliedIndex())
          .report(
              "Take a thread dump, which shows where the application hangs; then restart the"
                  + " node.");
    } else if (facts.machineIs(MachineCondition.BLOCKED)) {
      found(severity(), Code.STATE_MACHINE_BLOCKED, unable)
          .report(
              "Deploy a version of the application on this node that can apply the entry: a newer"
                  + " version, or a version that still reads an old form of the command."
                  + FailureRemedies.FIND_THE_COMMAND);
    } else if (facts.machineIs(MachineCondition.MISSING)) {
      found(severity(), Code.STATE_MISSING, unable).report(wayToTheState());
    } else if (facts.failure() == FailureCode.STORAGE_RETRIED) {
      found(severity(), Code.REPLICA_RESTARTING, unable)
          .report(
              "Remove the cause that the message names, such as a disk without room for the"
                  + " restored state. The replica retries by itself, and votes meanwhile.");
    } else if (facts.failure() == FailureCode.DISPUTED) {
      found(Severity.WARNING, Code.REPLICA_STARTING, "does not serve: " + status.detail())
          .report(
              "Start the other voters, so that a majority can decide which replica stops. Without"
                  + " them, this replica waits for about 15 seconds, and then serves although it"
                  + " differs.");
    } else if (!status.detail().isEmpty()) {
      found(
              group.leads(member) ? Severity.WARNING : Severity.INFO,
              Code.REPLICA_STARTING,
              "does not serve yet: " + status.detail())
          .report(
              survey
                  .brokenDisk(member.node())
                  .map(why -> "Repair the disk first: " + why + ".")
                  .orElse("Wait. If the node's log shows no progress, take a thread dump."));
    } else {
      facts
          .earlier()
          .filter(
              earlier ->
                  status.appliedIndex() < Math.min(earlier.commitIndex(), earlier.durableIndex()))
          .ifPresent(earlier -> slow(status, status.appliedIndex() - earlier.appliedIndex()));
    }
  }

  private void slow(PartitionStatus status, long applied) {
    long backlog = status.commitIndex() - status.appliedIndex();
    String figures =
        "%s to apply, %s applied in the last %s"
            .formatted(Words.entries(backlog), applied, Words.time(ReplicaFacts.WINDOW.toMillis()));
    if (status.caughtUp()) {
      found(
              Severity.WARNING,
              Code.STATE_MACHINE_SLOW,
              (group.leads(member)
                      ? "leads, and clients wait for its state machine: "
                      : "has a state machine that does not keep up: ")
                  + figures)
          .cause(group.leads(member))
          .figure("unappliedEntries", backlog)
          .report(
              "Profile the state machine's apply, query and snapshot, which must not block, and"
                  + " check the node's processor load.");
    } else {
      found(Severity.INFO, Code.REPLICA_STARTING, "applies its log after a start: " + figures)
          .figure("unappliedEntries", backlog)
          .report("Wait. More frequent snapshots shorten a start.");
    }
  }
}
