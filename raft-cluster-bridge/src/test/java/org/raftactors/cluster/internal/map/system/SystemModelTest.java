package org.raftactors.cluster.internal.map.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.PlainCluster.Effect;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Done;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Refused;
import org.raftactors.cluster.internal.map.system.SystemAnswer.Stale;
import org.raftactors.core.membership.ReplicaId;

/**
 * Random commands against plain rules, while controllers, some with old maps, change the members of
 * partitions as the maps want it.
 */
@Tag("long")
class SystemModelTest {

  private static final int RUNS = 40;
  private static final int STEPS = 250;

  /** Mostly up, and seldom gone. */
  private static final List<NodeStanding> STANDINGS =
      List.of(
          NodeStanding.UP,
          NodeStanding.UP,
          NodeStanding.UP,
          NodeStanding.UP,
          NodeStanding.JOINING,
          NodeStanding.JOINING,
          NodeStanding.LEAVING,
          NodeStanding.GONE);

  private final Random random = new Random();
  private final Map<PartitionId, MemberLog> logs = new HashMap<>();
  private final Map<PartitionId, Set<ReplicaId>> given = new HashMap<>();
  private TestMap map = TestMap.founded();
  private PlainCluster plain = new PlainCluster(map.now());

  @Test
  void map_keepsItsPromises_throughRandomCommands() {
    for (int run = 0; run < RUNS; run++) {
      random.setSeed(run);
      logs.clear();
      given.clear();
      map = TestMap.founded();
      plain = new PlainCluster(map.now());
      remember();
      for (int step = 0; step < STEPS; step++) {
        play(command(), "run " + run + ", step " + step);
        if (random.nextInt(2) == 0) {
          changeMembers(map.published.get(map.published.size() - 1 - old()));
        }
      }
      settleAll(run);
    }
  }

  private static List<MappedPartition> all(ClusterMap map) {
    List<MappedPartition> all = new ArrayList<>(map.partitions().all());
    all.add(map.system());
    return all;
  }

  /** Mostly 0. */
  private int old() {
    return Math.min(map.published.size() - 1, Math.max(0, random.nextInt(8) - 4));
  }

  private SystemCommand command() {
    long version = Math.max(0, map.version() - (random.nextInt(10) == 0 ? 1 : 0));
    PartitionId partition = partition();
    MemberLog log = logs.get(partition);
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> new SystemCommand.PutNode(version, node());
      case 3 -> new SystemCommand.RaiseLevel(version, random.nextInt(3));
      case 4, 5 -> create(version);
      case 6 -> new SystemCommand.Remove(version, partition);
      case 7 -> new SystemCommand.PutSetting(version, "app." + random.nextInt(3), text());
      case 8 -> new SystemCommand.Tune(version, partition, random.nextInt(3), random.nextBoolean());
      case 9, 10, 11 -> assign(version, partition);
      default ->
          log == null
              ? assign(version, partition)
              : log.recent(random.nextInt(3)).settled(version, partition);
    };
  }

  private String text() {
    return random.nextInt(3) == 0 ? "" : "v" + random.nextInt(2);
  }

  private PartitionId partition() {
    return new PartitionId(random.nextInt((int) map.now().lastPartition() + 2));
  }

  private NodeId nodeId() {
    return new NodeId("n" + (1 + random.nextInt(7)));
  }

  private MappedNode node() {
    int number = 1 + random.nextInt(7);
    NodeStanding standing = STANDINGS.get(random.nextInt(STANDINGS.size()));
    MappedNode node = TestMap.node(number, standing, random.nextInt(3));
    return random.nextInt(10) > 0
        ? node
        : new MappedNode(
            nodeId(), node.store(), "elsewhere", 1, "", node.level(), true, node.standing());
  }

  private SystemCommand create(long version) {
    List<SystemCommand.NewPartition> wanted = new ArrayList<>();
    do {
      SystemCommand.NewReplica voter = new SystemCommand.NewReplica(nodeId(), ReplicaRole.VOTER);
      SystemCommand.NewReplica other = new SystemCommand.NewReplica(nodeId(), ReplicaRole.LEARNER);
      wanted.add(
          new SystemCommand.NewPartition(
              "name" + random.nextInt(6), List.of(voter, other), 0, random.nextBoolean()));
    } while (random.nextInt(3) == 0);
    return new SystemCommand.Create(version, wanted);
  }

  private SystemCommand assign(long version, PartitionId partition) {
    MappedPartition known = map.now().partition(partition);
    int size = known == null ? 1 : known.replicas().size();
    ReplicaId old =
        known == null ? new ReplicaId(1) : known.replicas().get(random.nextInt(size)).id();
    ReplicaRole role = random.nextInt(3) == 0 ? ReplicaRole.LEARNER : ReplicaRole.VOTER;
    Optional<SystemCommand.NewReplica> added =
        Optional.of(new SystemCommand.NewReplica(nodeId(), role));
    return new SystemCommand.Assign(
        version,
        partition,
        random.nextInt(4) == 0 ? Optional.empty() : added,
        random.nextInt(size + 1) == 0 ? Optional.empty() : Optional.of(old));
  }

  private void play(SystemCommand command, String where) {
    String what = where + ": " + command;
    ClusterMap before = map.now();
    Set<NodeId> holders = holders(before);
    int most = before.partitions().all().stream().mapToInt(before::factorOf).max().orElseThrow();

    SystemAnswer answer = map.apply(command);

    ClusterMap after = map.now();
    if (command.expected() != before.version()) {
      assertThat(answer).as(what).isEqualTo(new Stale(before.version()));
    }
    if (answer instanceof Done done) {
      assertThat(done.version()).as(what).isEqualTo(after.version());
      assertThat(after.version() - before.version()).as(what).isIn(0L, 1L);
      assertThat(after.withVersion(0).equals(before.withVersion(0)))
          .as(what)
          .isEqualTo(after.version() == before.version());
    } else {
      assertThat(after).as(what).isSameAs(before);
    }
    if (!(answer instanceof Stale) && isModelled(command)) {
      Effect effect =
          answer instanceof Refused
              ? Effect.REFUSAL
              : after.version() > before.version() ? Effect.CHANGE : Effect.NONE;
      assertThat(effect).as(what).isEqualTo(plain.apply(command, holders, most));
    }
    map.apply(command);
    assertThat(map.now()).as("again, " + what).isSameAs(after);
    remember();
    check(what);
  }

  /** Nodes that a partition counts on. */
  private static Set<NodeId> holders(ClusterMap map) {
    Set<NodeId> holders = new HashSet<>();
    for (MappedPartition partition : all(map)) {
      for (MappedReplica replica : partition.replicas()) {
        if (!partition.id().equals(ClusterMap.SYSTEM) || replica.role() != ReplicaRole.LEARNER) {
          holders.add(replica.node());
        }
      }
    }
    return holders;
  }

  private static boolean isModelled(SystemCommand command) {
    return !(command instanceof SystemCommand.Assign
        || command instanceof SystemCommand.Settled
        || command instanceof SystemCommand.Tune);
  }

  /** Takes up new partitions, and notes each replica id when it is given. */
  private void remember() {
    for (MappedPartition partition : all(map.now())) {
      logs.computeIfAbsent(partition.id(), id -> new MemberLog(partition));
      Set<ReplicaId> known = given.computeIfAbsent(partition.id(), id -> new HashSet<>());
      for (MappedReplica replica : partition.replicas()) {
        known.add(replica.id());
      }
      assertThat(known).hasSize((int) partition.lastReplica());
    }
    logs.keySet().removeIf(id -> map.now().partition(id) == null);
  }

  private void check(String what) {
    ClusterMap now = map.now();
    assertThat(PartitionTable.of(now.partitions().all())).as(what).isEqualTo(now.partitions());
    assertThat(map.restored().now()).as(what).isEqualTo(now);
    assertThat(now.nodes()).as(what).containsExactlyInAnyOrderElementsOf(plain.nodes.values());
    assertThat(now.nodes().stream().filter(node -> node.standing() == NodeStanding.LEAVING).count())
        .as(what)
        .isLessThan(2);
    logs.forEach(
        (id, log) -> {
          MappedPartition partition = Objects.requireNonNull(now.partition(id));
          for (ReplicaId replica : Objects.requireNonNull(given.get(id))) {
            assertThat(log.latest().has(replica) && partition.replica(replica) == null)
                .as("%s: replica %s of %s is ended and a member", what, replica, id)
                .isFalse();
          }
        });
  }

  /** Goes one step towards what a map wants, or lets a new replica go. */
  private void changeMembers(ClusterMap seen) {
    for (MappedPartition partition : all(seen)) {
      MemberLog log = logs.get(partition.id());
      if (log != null && random.nextInt(10) == 0) {
        log.repeat();
      } else if (log != null && random.nextInt(3) == 0) {
        MemberLog.Members latest = log.recent(random.nextInt(5) == 0 ? 1 : 0);
        List<ReplicaId> voters = ids(partition, ReplicaRole.VOTER);
        List<ReplicaId> learners = ids(partition, ReplicaRole.LEARNER);
        Optional<ReplicaId> joining =
            voters.stream().filter(voter -> !latest.has(voter)).findFirst();
        if (joining.isPresent()) { // as a learner first
          voters = latest.voters();
          learners = new ArrayList<>(latest.learners());
          learners.add(joining.get());
        } else if (partition.move().isPresent() && random.nextInt(4) == 0) {
          voters = latest.voters();
          learners = List.of();
        }
        log.change(latest.index(), voters, learners);
      }
    }
  }

  private static List<ReplicaId> ids(MappedPartition partition, ReplicaRole role) {
    return partition.replicas().stream()
        .filter(replica -> replica.role() == role)
        .map(MappedReplica::id)
        .toList();
  }

  /** Controllers with the present map bring every move to its end. */
  private void settleAll(int run) {
    for (int i = 0; i < 60; i++) {
      changeMembers(map.now());
      for (Map.Entry<PartitionId, MemberLog> log : logs.entrySet()) {
        map.apply(log.getValue().latest().settled(map.version(), log.getKey()));
      }
    }
    for (MappedPartition partition : all(map.now())) {
      MemberLog.Members members = Objects.requireNonNull(logs.get(partition.id())).latest();
      assertThat(partition.move()).as("run " + run + ": " + partition).isEmpty();
      assertThat(ids(partition, ReplicaRole.VOTER)).isEqualTo(members.voters());
      assertThat(ids(partition, ReplicaRole.LEARNER)).isEqualTo(members.learners());
    }
  }
}
