package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.cluster.internal.support.settings.HostCluster;

/** Finds out what is wrong with a node as a whole: its start, disk, load, clock and certificate. */
record HostRules(Survey survey, Explanation.Node node, Findings findings) {

  private static final long CLOCK_LIMIT_MILLIS = 5_000;

  void apply() {
    NodeAnswer answer = survey.answer(node.id());
    if (answer.kind() == NodeAnswer.Kind.NOT_STARTED) {
      warning(
              Code.NODE_STARTING,
              "has a process, but the application has not called RaftNode.start")
          .report("If this lasts, read the application's log.");
    } else if (answer.kind() == NodeAnswer.Kind.BUSY) {
      warning(Code.NODE_BUSY, "can be reached, but has not told its state in time")
          .report(
              "Ask again. If this lasts, check its processor load and garbage collection, and take"
                  + " a thread dump.");
    } else if (answer.kind() == NodeAnswer.Kind.TOLD) {
      life(answer.facts().life());
      answer.facts().disk().ifPresent(this::disk);
      answer.facts().stateStore().ifPresent(new StateStoreRules(node.id(), findings)::apply);
      tls(answer.facts().tls());
      for (String doubt :
          answer.facts().settings().flatMap(SettingFacts::doubts).orElse(List.of())) {
        warning(Code.SETTING_DOUBTFUL, "has a doubtful setting: " + doubt)
            .report("Unless you mean it, correct the setting and restart the node.");
      }
      answer.facts().formation().ifPresent(this::formation);
      clock(answer.clockAheadMillis());
    }
  }

  private Findings.Draft found(Severity severity, Code code, String predicate) {
    return findings.of(severity, code, node.id() + " " + predicate).at(node.id());
  }

  private Findings.Draft warning(Code code, String predicate) {
    return found(Severity.WARNING, code, predicate);
  }

  private void life(NodeFacts.Life life) {
    String reason = life.reason().isEmpty() ? "" : ": " + life.reason();
    if (life.stopped()) {
      warning(Code.NODE_STOPPED, "has stopped, while its process still runs" + reason)
          .report("Remove the cause, which its log names, and restart the process.");
    } else if (!life.started()) {
      warning(Code.NODE_STARTING, "has not started its replicas" + reason)
          .report(
              (reason.isEmpty() ? "" : "Provide what it waits for. ")
                  + "A node starts its replicas once it has room on its disk, hears the nodes that"
                  + " it needs, and has the map of the cluster.");
    } else if (life.stoodStill()) {
      warning(
              Code.NODE_SUSPENDED,
              "stood still, and takes no part until a majority has confirmed that its data is"
                  + " current")
          .report(
              "Let it reach a majority. Look for long garbage collections, swapping or a suspended"
                  + " machine.");
    }
    if (life.overloaded() > 0) {
      warning(
              Code.OVERLOADED,
              "has rejected requests with OVERLOADED "
                  + Words.count(life.overloaded(), "time")
                  + " in the last half minute")
          .figure("rejected", life.overloaded())
          .report(
              "See first to slow disks and state machines. Otherwise send fewer requests at once,"
                  + " or add nodes.");
    }
    stateMachines(life);
    life.recording().ifPresent(this::recording);
    if (life.mapVersion() > Math.max(0, survey.map().version())
        && !node.id().equals(survey.self())) {
      findings
          .info(
              Code.STALE_MAP,
              survey.self()
                  + " goes by an older map of the cluster than others, so nodes and replicas may be"
                  + " missing here")
          .at(survey.self())
          .report("Ask again, or ask another node.");
    }
  }

  private void stateMachines(NodeFacts.Life life) {
    if (life.writesDiffer().isPresent()) {
      found(
              Severity.CRITICAL,
              Code.STATES_DIFFER,
              "has seen, since its start, replicas that computed different states: "
                  + life.writesDiffer().get())
          .figure("differences", life.stateDifferences())
          .report(
              "Keep the files, and look at the command in that entry. The state machine is not"
                  + " deterministic, or the nodes run different versions of it. The"
                  + " cluster replaces an outvoted replica after raft-actors.node.repair-after."
                  + " Without a majority for one state, do not restart all nodes yet. Stop the"
                  + " clients, take a backup, restore it on all nodes with corrected code, and"
                  + " correct the state from your clients' records of confirmed answers. Once the"
                  + " code is correct, a restart of this node ends this finding.");
    } else if (life.stateDifferences() > 0) {
      found(
              Severity.CRITICAL,
              Code.STATES_DIFFER,
              "has seen, since its start, replicas that applied different log entries")
          .figure("differences", life.stateDifferences())
          .report(
              "Keep the files, and the log, which names the replica. This is a bug of Raft Actors,"
                  + " or damage that no other check has found.");
    }
    if (life.refusedEntries() > 0) {
      found(
              Severity.INFO,
              Code.KEY_NOT_OWNED,
              "has refused, since its start, "
                  + Words.count(life.refusedEntries(), "command")
                  + " that touched a second key")
          .figure("refused", life.refusedEntries())
          .report(
              "Correct the application, so that a command touches only the key that it is proposed"
                  + " with. The node's log names the entries. Nobody else is told if the command"
                  + " of a timer is refused.");
    }
  }

  private void recording(NodeFacts.Recording facts) {
    for (var each : facts.failures()) {
      String text = "has had %s fail with %s, most recently in %s";
      String count = Words.count(each.count(), "command");
      text = text.formatted(count, each.exception(), each.partitions().get(0));
      text += each.commands().map(all -> " (" + String.join(", ", all) + ")").orElse("");
      text += each.quotedKey().map(key -> ". The latest has the key " + key).orElse("");
      String look =
          "`history %s --partition %s` shows the key's commands. "
              .formatted(each.quotedKey().orElse("KEY"), each.partitions().get(0).value());
      Findings.Draft draft = warning(Code.COMMANDS_FAILING, text).cause(each.exception());
      each.partitions().forEach(draft::in);
      draft
          .figure("failed", each.count())
          .report(
              "Deploy a fix. The commands had no effect. The command "
                  + look
                  + "The node's log has the stack trace.");
    }
    if (facts.voidEntries() > 0) {
      warning(Code.OUTCOMES_VOID, "has ignored, since its start, outcomes that a leader recorded")
          .figure("entries", facts.voidEntries())
          .report("No data is lost. Please report this bug of Raft Actors with the node's log.");
    }
  }

  private void disk(NodeFacts.Disk disk) {
    if (disk.low()) {
      Findings.Draft full =
          warning(
              Code.DISK_FULL,
              "has too little room in %s%s: %s"
                  .formatted(
                      disk.directory(),
                      disk.freeBytes().map(free -> " (" + Words.size(free) + " free)").orElse(""),
                      disk.full()
                          ? "its replicas store no more writes"
                          : "its leaders take no writes"));
      disk.freeBytes().ifPresent(free -> full.figure("freeBytes", free));
      full.report(
          "The node gives up its older logs and snapshots by itself. If this lasts for minutes,"
              + " enlarge the disk or delete other files, never those of the node, until an eighth"
              + " more than min-free-disk is free. No restart is needed.");
    }
    if (!disk.failure().isEmpty() && !disk.full()) { // A full disk closes the store, too.
      warning(Code.DISK_FAILING, "cannot use its store: " + disk.failure())
          .report(
              "Check the disk, its mount and the kernel's log. The store keeps trying to open.");
    }
    if (disk.slow()) {
      warning(
              Code.DISK_SLOW,
              "has a slow disk at %s: %s"
                  .formatted(
                      disk.directory(),
                      disk.awaitsLongSync()
                          ? "a sync has not returned for "
                              + Words.time(disk.currentSyncMicros() / 1_000)
                          : "recent syncs took %s on average, and up to %s"
                              .formatted(
                                  Words.time(disk.meanSyncMicros() / 1_000),
                                  Words.time(disk.maxSyncMicros() / 1_000))))
          .figure("meanSyncMicros", disk.meanSyncMicros())
          .figure("maxSyncMicros", disk.maxSyncMicros())
          .figure("currentSyncMicros", disk.currentSyncMicros())
          .report(
              "Check the disk, its limits and its other users. Meanwhile the command `drain "
                  + node.id()
                  + "` keeps leaders off it.");
    }
    if (!disk.damage().isEmpty()) {
      warning(Code.DATA_DAMAGED, "has damaged data: " + disk.damage())
          .report(
              "Check the disk, and replace the node if it is faulty. POST /raft/scrub looks for"
                  + " more damage.");
    }
  }

  private void tls(NodeFacts.Tls tls) {
    boolean expired = tls.validMillis().filter(left -> left <= 0).isPresent();
    for (String problem : tls.problems()) {
      Findings.Draft draft =
          found(
              expired ? Severity.CRITICAL : Severity.WARNING,
              Code.CERTIFICATE,
              "has a problem with TLS: " + problem);
      tls.validMillis().ifPresent(left -> draft.figure("validMillis", left));
      draft.report("Put valid files in place. The node takes them without a restart.");
    }
    for (String refusal : tls.refusals()) {
      warning(Code.CONNECTION_REFUSED, "saw a connection refused " + refusal)
          .report(remedyOfRefusal(refusal));
    }
  }

  private static String remedyOfRefusal(String refusal) {
    if (refusal.startsWith("(refused-by-peer)")) {
      return "Read the log of the node that refuses. If the others accept this certificate, correct"
          + " that node's CAs, clock or addresses.";
    } else if (refusal.startsWith("(wrong-name)")) {
      return "If nodes have just changed their addresses, ask again in a minute. Give a new node at"
          + " the address of another node a free address, or a certificate with both ids."
          + " Otherwise correct the id in the certificate, or the address in"
          + " raft-actors.node.initial-nodes.";
    } else if (refusal.startsWith("(plain-text)")) {
      return "If the peer is a node or client of this cluster, switch its TLS on. Otherwise find"
          + " out who connects.";
    } else if (refusal.startsWith("(foreign)")) {
      return "If the peer is a node or client of this cluster, give it a valid certificate of a CA"
          + " in raft-actors.security.tls.ca, or add its CA there. Otherwise find out who"
          + " connects.";
    }
    return "If the peer is a node of this cluster, give the refused side a valid certificate for"
        + " its id, and check the clocks of both sides. Otherwise find out who connects.";
  }

  private void formation(NodeFacts.Formation formation) {
    if (!formation.apart().isEmpty()) {
      warning(
              Code.TWO_PEKKO_CLUSTERS,
              "is in another Pekko cluster than %s, so singletons and shards may run twice"
                  .formatted(Words.all(formation.apart().stream().map(NodeId::value).toList())))
          .report(
              "If the application forms the Pekko cluster, check its seed nodes or its discovery."
                  + " Restart the members of the smaller Pekko cluster, one node at a time."
                  + " They need members of the larger cluster as their seed nodes."
                  + " If both are equally large, choose either. A partition with one or two voters"
                  + " pauses while a voter restarts.");
    }
    if (formation.clientWithNodeRole().isPresent()) {
      String text = "The client " + formation.clientWithNodeRole().get() + HostCluster.WRONG_ROLE;
      findings.warning(Code.CLIENT_HAS_NODE_ROLE, text).report(HostCluster.REMOVE_ROLE);
    }
  }

  /** A clock is suspect unless most clocks agree with it: of two that differ, both are. */
  private void clock(long ahead) {
    List<Long> offsets =
        survey.answers().values().stream()
            .filter(answer -> answer.kind() == NodeAnswer.Kind.TOLD)
            .map(answer -> ahead - answer.clockAheadMillis())
            .sorted()
            .toList();
    List<Long> far =
        offsets.stream().filter(offset -> Math.abs(offset) >= CLOCK_LIMIT_MILLIS).toList();
    if (2 * far.size() >= offsets.size()) {
      long offset = far.get(far.size() / 2);
      warning(
              Code.CLOCK_OFFSET,
              "has a clock that is about %s %s other nodes"
                  .formatted(Words.time(Math.abs(offset)), offset > 0 ? "ahead of" : "behind"))
          .figure("aheadMillis", offset)
          .report(
              "Check its time service. Safety does not depend on clocks, but timestamps and"
                  + " certificates do.");
    }
  }
}
