package org.raftactors.cluster.internal.runtime.explain;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.support.monitoring.Setbacks;

/** The replicas of one partition, as the map wants them and as they have answered. */
final class Group {

  /** A replica, with its facts if it has answered. */
  record Member(ReplicaId id, NodeId node, Optional<ReplicaFacts> facts) {

    Optional<PartitionStatus> status() {
      return facts.map(ReplicaFacts::status);
    }

    Optional<ReplicaFacts.Inner> inner() {
      return facts.flatMap(ReplicaFacts::inner);
    }

    Setbacks setbacks() {
      return inner().flatMap(ReplicaFacts.Inner::setbacks).orElse(Setbacks.NONE);
    }

    boolean machineIs(MachineCondition condition) {
      return facts.filter(told -> told.machineIs(condition)).isPresent();
    }

    private boolean serves() {
      return status().filter(own -> own.leader().isPresent() && own.detail().isEmpty()).isPresent();
    }

    private boolean isFresh() {
      return status()
              .filter(own -> own.leader().isEmpty() && !own.caughtUp())
              .filter(
                  own -> own.state() == PartitionStatus.State.RESTORING || own.detail().isEmpty())
              .isPresent()
          && inner().map(ReplicaFacts.Inner::leaderlessMillis).orElse(0L) < START_MILLIS;
    }
  }

  /** A count that is no majority of a set of voters, with the noun for a voter of that set. */
  record Shortfall(long count, int voters, String noun) {}

  private static final long START_MILLIS = 5_000;

  private final Survey survey;
  private final MappedPartition mapped;
  private final List<Member> members;
  private final Optional<Member> leader;
  private final List<List<ReplicaId>> quorums;

  /** Joins the map with the answers, which may know replicas that the map does not know yet. */
  Group(Survey survey, MappedPartition mapped, List<Member> answered) {
    this.survey = survey;
    this.mapped = mapped;
    Map<ReplicaId, Member> all = new TreeMap<>();
    mapped
        .replicas()
        .forEach(each -> all.put(each.id(), new Member(each.id(), each.node(), Optional.empty())));
    answered.stream()
        .filter(
            each -> mapped.replica(each.id()) != null || each.id().value() > mapped.lastReplica())
        .forEach(each -> all.put(each.id(), each));
    this.members = all.values().stream().sorted(Comparator.comparing(Member::node)).toList();
    this.leader = findLeader();
    this.quorums = findQuorums();
  }

  /** A leader that did not answer counts if a follower hears it. The highest term decides. */
  private Optional<Member> findLeader() {
    Optional<Member> found = Optional.empty();
    long term = -1;
    for (Member member : members) {
      PartitionStatus status = member.status().orElse(null);
      if (status != null && status.term() > term) {
        boolean hears = member.inner().map(ReplicaFacts.Inner::hearsLeader).orElse(true);
        Optional<Member> named =
            status.role() == Role.LEADER
                ? Optional.of(member)
                : status
                    .leader()
                    .flatMap(this::member)
                    .filter(other -> hears && other.facts().isEmpty());
        if (named.isPresent()) {
          found = named;
          term = status.term();
        }
      }
    }
    return found;
  }

  /**
   * The log decides who votes; the map stands in if no replica has read a log as new as it. Without
   * a leader, the log that counts is the log that would win an election.
   */
  private List<List<ReplicaId>> findQuorums() {
    long committed = statuses().mapToLong(PartitionStatus::commitIndex).max().orElse(0);
    Function<Member, PartitionStatus> status = member -> member.status().orElseThrow();
    return members.stream()
        .filter(member -> member.facts().filter(this::knowsTheVoters).isPresent())
        .max(
            Comparator.comparing(this::leads)
                .thenComparing(status.andThen(own -> own.lastIndex() >= committed))
                .thenComparing(this::canVote)
                .thenComparing(status.andThen(PartitionStatus::lastIndex))
                .thenComparing(status.andThen(PartitionStatus::commitIndex)))
        .flatMap(Member::facts)
        .map(ReplicaFacts::quorums)
        .orElseGet(() -> List.of(votersByTheMap()));
  }

  /** A replica counts the voters in its log, even if it has not heard that they are committed. */
  private boolean knowsTheVoters(ReplicaFacts facts) {
    PartitionStatus status = facts.status();
    boolean hasUncommitted = facts.inner().flatMap(ReplicaFacts.Inner::uncommitted).isPresent();
    long knownIndex = hasUncommitted ? status.lastIndex() : status.commitIndex();
    return status.term() > 0
        && !status.voters().isEmpty()
        && (status.role() == Role.LEADER || knownIndex >= mapped.settledIndex());
  }

  /**
   * A move changes the voters only through a leader, so the first voters elect the first leader, a
   * voter that is to leave still counts, and a replica that is to join does not count yet.
   */
  private List<ReplicaId> votersByTheMap() {
    return mapped.settledIndex() == 0 && mapped.move().isPresent()
        ? mapped.genesis().voters()
        : mapped.replicas().stream()
            .filter(each -> each.role() != ReplicaRole.LEARNER)
            .map(MappedReplica::id)
            .filter(id -> !isYetToJoin(id))
            .toList();
  }

  /** A move adds at most one replica, which gets a vote only after it has caught up. */
  private boolean isYetToJoin(ReplicaId id) {
    return mapped.move().isPresent()
        && id.value() == mapped.lastReplica()
        && !mapped.genesis().voters().contains(id)
        && member(id)
            .flatMap(Member::status)
            .filter(own -> own.state() == PartitionStatus.State.RUNNING)
            .filter(own -> own.lastReplica() < id.value())
            .isPresent();
  }

  /** Tells whether a replica's node has a newer map, and no leader confirms that it is a member. */
  boolean mayBeRemoved(Member member) {
    return survey.facts(member.node()).life().mapVersion() > survey.map().version()
        && leader
            .flatMap(Member::status)
            .filter(status -> votes(member.id()) || status.learners().contains(member.id()))
            .isEmpty();
  }

  PartitionId id() {
    return mapped.id();
  }

  boolean isSystem() {
    return id().equals(ClusterMap.SYSTEM);
  }

  /** Severity of an outage. Clients are served without the system partition. */
  Finding.Severity outage() {
    return isSystem() ? Finding.Severity.WARNING : Finding.Severity.CRITICAL;
  }

  MappedPartition mapped() {
    return mapped;
  }

  List<Member> members() {
    return members;
  }

  Optional<Member> member(ReplicaId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  Optional<Member> leader() {
    return leader;
  }

  /**
   * Tells whether the partition counts as being without a leader. It does not if a busy node may
   * form a majority with other nodes that have not answered.
   */
  boolean lacksLeader() {
    return leader.isEmpty()
        && !(voters().stream().anyMatch(this::isBusy)
            && isMajority(each -> !survey.answer(each.node()).hasAnswered()));
  }

  /** Tells whether nothing is known about a replica, because its node is busy. */
  boolean isBusy(Member member) {
    return survey.answer(member.node()).isBusy();
  }

  /** Tells whether the leader sleeps, which it does last. */
  boolean isAsleep() {
    return leader.flatMap(Member::status).filter(PartitionStatus::asleep).isPresent();
  }

  boolean leads(Member member) {
    return leader.filter(found -> found.id().equals(member.id())).isPresent();
  }

  Stream<PartitionStatus> statuses() {
    return members.stream().flatMap(member -> member.status().stream());
  }

  /** Tells whether nothing has needed the partition yet, as far as its replicas have answered. */
  boolean isDeferred() {
    return statuses().findAny().isPresent() && statuses().allMatch(PartitionStatus::deferred);
  }

  /** Tells whether some replicas have just begun to start, and nothing is wrong with the others. */
  boolean isBeingStarted() {
    return !isDeferred()
        && members.stream().anyMatch(Member::isFresh)
        && members.stream().allMatch(each -> each.isFresh() || each.serves());
  }

  boolean votes(ReplicaId id) {
    return quorums.stream().anyMatch(quorum -> quorum.contains(id));
  }

  /** The voters, the old ones included while they are being replaced. */
  List<Member> voters() {
    return members.stream().filter(member -> votes(member.id())).toList();
  }

  /** Tells whether some replicas are a majority: of the old voters and of the new ones. */
  boolean isMajority(Predicate<Member> some) {
    return shortfall(some).isEmpty();
  }

  /** Returns the first set of voters in which some replicas are no majority. */
  Optional<Shortfall> shortfall(Predicate<Member> some) {
    for (int i = 0; i < quorums.size(); i++) {
      List<ReplicaId> quorum = quorums.get(i);
      long count = quorum.stream().flatMap(id -> member(id).stream()).filter(some).count();
      if (2 * count <= quorum.size()) {
        String kind = i == 0 ? "new voter" : "old voter";
        return Optional.of(new Shortfall(count, quorum.size(), isJoint() ? kind : "voter"));
      }
    }
    return Optional.empty();
  }

  /** Tells whether the voters are changing, so that two majorities are needed. */
  boolean isJoint() {
    return quorums.size() > 1;
  }

  /** The highest index that the leader knows to be durable at a replica. */
  Optional<Long> matchIndex(Member member) {
    return leader
        .flatMap(Member::status)
        .flatMap(
            status ->
                leads(member)
                    ? Optional.of(status.durableIndex())
                    : status.peers().stream()
                        .filter(peer -> peer.replica().equals(member.id()))
                        .map(PartitionStatus.Peer::matchIndex)
                        .findFirst());
  }

  /** Tells whether a replica is known to vote and acknowledge. */
  boolean takesPart(Member member) {
    return !isBusy(member) && obstacle(member).isEmpty();
  }

  /** The reason why a replica neither votes nor acknowledges, as a clause, if one is known. */
  Optional<String> obstacle(Member member) {
    NodeId node = member.node();
    NodeAnswer answer = survey.answer(node);
    PartitionStatus status = member.status().orElse(null);
    if (answer.isBusy()) {
      return Optional.empty();
    } else if (!answer.hasAnswered()) {
      return Optional.of(node + " does not answer");
    } else if (answer.facts().life().stopped()) {
      return Optional.of(node + " has stopped");
    } else if (!answer.runs()) {
      return Optional.of(
          survey.diskTrouble(node).map(disk -> disk + " and").orElse(node.value())
              + " has not started its replicas");
    } else if (answer.facts().life().stoodStill()) {
      return Optional.of(node + " was suspended");
    } else if (status == null && survey.lacks(node, mapped)) {
      return Optional.of(node + " was started without its application");
    } else if (status == null) {
      return Optional.of("the replica on " + node + " does not answer");
    }
    return switch (status.state()) {
      case FAILED -> Optional.of("the replica on " + node + " has failed");
      case RESTARTING ->
          survey.diskTrouble(node).or(() -> Optional.of("the replica on " + node + " restarts"));
      case RESTORING ->
          status.term() == 0 && !status.deferred()
              ? survey
                  .brokenDisk(node)
                  .or(() -> Optional.of("the replica on " + node + " reads its log"))
              : Optional.empty();
      case RUNNING -> Optional.empty();
    };
  }

  /**
   * Tells whether corrected state machines would bring the majority back, so that nothing is lost.
   */
  boolean awaitsAFix() {
    return !isMajority(this::canVote)
        && isMajority(
            each ->
                canVote(each)
                    || each.facts()
                        .filter(told -> told.failure().isOfTheApplication())
                        .isPresent());
  }

  boolean canVote(Member member) {
    return obstacleToVoting(member).isEmpty();
  }

  /** A vote must be durable before it is sent, so a replica that answers may be unable to vote. */
  Optional<String> obstacleToVoting(Member member) {
    return obstacle(member)
        .or(
            () ->
                survey
                    .facts(member.node())
                    .disk()
                    .filter(disk -> disk.verdict().isBroken() || !disk.failure().isEmpty())
                    .flatMap(disk -> survey.diskTrouble(member.node())));
  }

  /** The reasons why voters cannot vote. */
  List<String> obstacles() {
    Stream<String> unknown =
        quorums.stream()
            .flatMap(List::stream)
            .distinct()
            .filter(id -> member(id).isEmpty())
            .map(id -> "the map of %s does not have the voter %s".formatted(survey.self(), id));
    return Stream.concat(
            voters().stream().flatMap(voter -> obstacleToVoting(voter).stream()), unknown)
        .toList();
  }

  /** The reason why a replica stores the leader's entries late or never, if one is known. */
  Optional<String> delay(Member member) {
    return blockage(member)
        .or(() -> snapshotTrouble(member))
        .or(() -> survey.diskTrouble(member.node()));
  }

  /** The reason why a replica does not get a snapshot that it needs, if one is known. */
  Optional<String> snapshotTrouble(Member member) {
    Member sender = leader.filter(found -> !leads(member)).orElse(null);
    PartitionStatus own = member.status().orElse(null);
    if (sender == null || own == null || own.snapshots().receivingBytes() > 0) {
      return Optional.empty();
    }
    long base = sender.status().map(status -> status.snapshots().baseIndex()).orElse(0L);
    if (own.lastIndex() >= base && !member.machineIs(MachineCondition.MISSING)) {
      return Optional.empty();
    }
    return member
        .setbacks()
        .receiveFailure()
        .map(why -> "%s has failed to receive a snapshot (%s)".formatted(member.node(), why))
        .or(
            () ->
                sender
                    .setbacks()
                    .snapshotFailure()
                    .map(
                        why ->
                            "the leader %s cannot take a snapshot (%s)"
                                .formatted(sender.node(), why)));
  }

  /** The reason why the log takes not even the entries of a plan, if full disks are the reason. */
  Optional<String> lackOfRoom() {
    Predicate<Member> isFull =
        each -> survey.facts(each.node()).disk().filter(NodeFacts.Disk::full).isPresent();
    List<NodeId> full = voters().stream().filter(isFull).map(Member::node).toList();
    boolean stores =
        leader.filter(isFull).isEmpty()
            && isMajority(each -> !isFull.test(each) && obstacle(each).isEmpty());
    return full.isEmpty() || stores
        ? Optional.empty()
        : Optional.of(
            "%s stores no entries, because the disk is full on %s"
                .formatted(id(), Words.all(full)));
  }

  /** The reason why it stores none of them at present. */
  Optional<String> blockage(Member member) {
    return obstacle(member)
        .or(
            () ->
                leader
                    .filter(found -> survey.areCut(found.node(), member.node()))
                    .map(found -> member.node() + " is cut off from the leader " + found.node()))
        .or(
            () ->
                survey
                    .facts(member.node())
                    .disk()
                    .filter(disk -> disk.full() || disk.stuck() || !disk.failure().isEmpty())
                    .flatMap(disk -> survey.diskTrouble(member.node())));
  }
}
