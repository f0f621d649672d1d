package org.raftactors.cluster.internal.map.placement;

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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.JointLog;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.Sights;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.TestMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/** Moves from their begin to their end, with five nodes of which three begin. */
class MoveStepTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final int NODES = 5;
  private static final int RUNS = 300;
  private static final int STEPS = 400;

  private final Random random = new Random();
  private final Map<PartitionId, JointLog> logs = new HashMap<>();
  private final Set<NodeId> dead = new HashSet<>();
  private final List<Runnable> inFlight = new ArrayList<>();
  private TestMap map = TestMap.founded();
  private int finished;

  @BeforeEach
  void found() {
    map = TestMap.founded();
    logs.clear();
    dead.clear();
    inFlight.clear();
    for (int node = 4; node <= NODES; node++) {
      put(node, NodeStanding.JOINING);
      put(node, NodeStanding.UP);
    }
    all(map.now()).forEach(partition -> logs.put(partition.id(), new JointLog(partition)));
  }

  private SystemAnswer put(int node, NodeStanding standing) {
    return map.apply(new SystemCommand.PutNode(map.version(), TestMap.node(node, standing, 0)));
  }

  private static List<MappedPartition> all(ClusterMap map) {
    List<MappedPartition> all = new ArrayList<>(map.partitions().all());
    all.add(map.system());
    return all;
  }

  private JointLog log(PartitionId partition) {
    return Objects.requireNonNull(logs.get(partition));
  }

  private static List<ReplicaId> ids(long... ids) {
    List<ReplicaId> all = new ArrayList<>();
    for (long id : ids) {
      all.add(new ReplicaId(id));
    }
    return all;
  }

  private MoveStep next() {
    return MoveStep.next(map.now(), map.partition(1), log(P1).status(0), Sights.ALL_WELL);
  }

  /** Takes a step and lets the partition finish it. */
  private void take(MoveStep step) {
    deliver(P1, step, map.version());
    for (int i = 0; i < 4; i++) {
      log(P1).work(replica -> true);
    }
  }

  @Test
  void newReplica_learns_beforeItTakesThePlaceOfTheOldOne() {
    assertThat(map.assign(1, 4, 3)).isInstanceOf(SystemAnswer.Done.class);

    assertThat(next()).isEqualTo(new MoveStep.Change(0, ids(1, 2, 3), ids(4)));
    take(next());
    assertThat(next()).isEqualTo(new MoveStep.Change(2, ids(1, 2, 4), ids()));
    take(next());
    assertThat(map.partition(1).replica(new ReplicaId(3))).isNotNull();
    assertThat(next()).isEqualTo(new MoveStep.Settle(6, ids(1, 2, 4), ids(), 4));
    take(next());

    assertThat(map.partition(1).move()).isEmpty();
    assertThat(map.partition(1).replica(new ReplicaId(3))).isNull();
  }

  @Test
  void endedMove_isNotOpen_whileAnotherMoveIs() {
    map.assign(1, 4, 3);
    MappedPartition decidedOn = map.partition(1);
    assertThat(MoveStep.isStillOpen(map.now(), decidedOn)).isTrue();

    for (int steps = 0; steps < 3; steps++) {
      take(next());
    }
    assertThat(MoveStep.isStillOpen(map.now(), decidedOn)).isFalse();

    assertThat(map.assign(1, 5, 2)).isInstanceOf(SystemAnswer.Done.class);
    assertThat(MoveStep.isStillOpen(map.now(), decidedOn)).isFalse();
  }

  @Test
  void move_isGivenUp_whenTheNewNodeLeaves() {
    map.assign(1, 4, 3);
    put(4, NodeStanding.LEAVING);

    take(next());
    assertThat(next()).isEqualTo(new MoveStep.Change(2, ids(1, 2, 3), ids()));
    take(next());
    assertThat(next()).isEqualTo(new MoveStep.Settle(4, ids(1, 2, 3), ids(), 4));
    take(next());

    assertThat(map.partition(1).move()).isEmpty();
    assertThat(map.partition(1).replicas()).hasSize(3);
  }

  @Test
  void move_isGivenUp_whenTheNewNodeLacksTheApplication() {
    map.assign(1, 4, 3);
    take(next());
    Planner.Sight lacking =
        new Planner.Sight() {
          @Override
          public boolean isPresent(NodeId node) {
            return true;
          }

          @Override
          public boolean isLost(PartitionId partition, MappedReplica replica) {
            return false;
          }

          @Override
          public boolean lacks(PartitionId partition, NodeId node) {
            return node.value().equals("n4");
          }
        };

    assertThat(MoveStep.next(map.now(), map.partition(1), log(P1).status(0), lacking))
        .isEqualTo(new MoveStep.Change(2, ids(1, 2, 3), ids()));
  }

  @Test
  void partition_isLeftAlone_whileItsVotersChange() {
    map.assign(1, 4, 3);
    take(next());
    deliver(P1, next(), map.version());
    log(P1).work(replica -> true);

    assertThat(next()).isEqualTo(new MoveStep.Wait("its voters are being replaced"));
  }

  /**
   * Controllers crash, are deposed and go on with old maps; leaders crash; statuses are old, and
   * requests come late, twice, or never.
   */
  @Test
  @Tag("long")
  void moves_endAndKeepWhoIsNeeded_throughCrashesAndLateMessages() {
    for (int run = 0; run < RUNS; run++) {
      random.setSeed(run);
      found();
      for (int step = 0; step < STEPS; step++) {
        act();
        check("run " + run + ", step " + step);
      }
      finish("run " + run);
    }
    assertThat(finished).isGreaterThan(RUNS);
  }

  private void act() {
    PartitionId partition = new PartitionId(random.nextInt(5));
    JointLog log = log(partition);
    switch (random.nextInt(12)) {
      case 0 -> assign(partition);
      case 1 -> {
        if (!dead.remove(node(random)) && dead.size() < 2) {
          dead.add(node(random));
        }
      }
      case 2 ->
          put(
              1 + random.nextInt(NODES),
              random.nextInt(3) == 0 ? NodeStanding.LEAVING : NodeStanding.UP);
      case 3 -> log.loseAppended();
      case 4, 5, 6 -> log.work(replica -> lives(partition, replica));
      case 7, 8, 9 -> control(partition);
      default -> {
        if (!inFlight.isEmpty()) {
          int message = random.nextInt(inFlight.size());
          inFlight.get(message).run();
          if (random.nextInt(3) > 0) {
            inFlight.remove(message);
          }
        }
      }
    }
  }

  private static NodeId node(Random random) {
    return new NodeId("n" + (1 + random.nextInt(NODES)));
  }

  private boolean lives(PartitionId partition, ReplicaId replica) {
    MappedReplica mapped = Objects.requireNonNull(map.now().partition(partition)).replica(replica);
    return mapped != null && !dead.contains(mapped.node());
  }

  /** Swaps a replica, adds one or removes one; three voters stay, since two bear no loss. */
  private void assign(PartitionId partition) {
    MappedPartition known = Objects.requireNonNull(map.now().partition(partition));
    MappedReplica old = known.replicas().get(random.nextInt(known.replicas().size()));
    ReplicaRole role = random.nextInt(4) == 0 ? ReplicaRole.LEARNER : old.role();
    long voters =
        known.replicas().stream().filter(each -> each.role() == ReplicaRole.VOTER).count();
    boolean isSpare = old.role() == ReplicaRole.LEARNER || voters > 3;
    boolean isRemoved = isSpare || role == old.role();
    boolean isAdded = !isSpare || random.nextBoolean();
    NodeId target = node(random);
    MappedReplica there = known.replicaOn(target);
    boolean isDemoted =
        there != null && there.role() == ReplicaRole.VOTER && role == ReplicaRole.LEARNER;
    if (isDemoted && voters <= 4) {
      return;
    }
    map.apply(
        new SystemCommand.Assign(
            map.version(),
            partition,
            Optional.of(new SystemCommand.NewReplica(target, role)).filter(add -> isAdded),
            Optional.of(old.id())
                .filter(remove -> (isRemoved && random.nextInt(4) > 0) || !isAdded)));
  }

  /** Lets a controller, perhaps a deposed one, decide by what it knows. */
  private void control(PartitionId id) {
    int old = random.nextInt(3) == 0 ? random.nextInt(Math.min(12, map.published.size())) : 0;
    ClusterMap seen = map.published.get(map.published.size() - 1 - old);
    MappedPartition partition = Objects.requireNonNull(seen.partition(id));
    if (partition.move().isPresent()) {
      int ago = random.nextInt(4) == 0 ? random.nextInt(4) : 0;
      MoveStep step = MoveStep.next(seen, partition, log(id).status(ago), Sights.ALL_WELL);
      boolean isChained = random.nextBoolean(); // behind other proposals of the same controller
      inFlight.add(() -> deliver(id, step, isChained ? map.version() : seen.version()));
    }
  }

  private void deliver(PartitionId id, MoveStep step, long version) {
    MappedPartition partition = Objects.requireNonNull(map.now().partition(id));
    if (step instanceof MoveStep.Change change) {
      List<ReplicaId> learners = log(id).latest().learners();
      for (ReplicaId removed : log(id).change(change)) {
        MappedReplica wanted = Objects.requireNonNull(partition.replica(removed));
        boolean isGivenUp = partition.move().isPresent() && learners.contains(removed);
        assertThat(wanted.role() == ReplicaRole.LEAVING || isGivenUp)
            .as("%s removes %s of %s", change, removed, partition)
            .isTrue();
      }
    } else if (step instanceof MoveStep.Settle settle) {
      map.apply(settle.command(version, id));
      boolean isOpen = Objects.requireNonNull(map.now().partition(id)).move().isPresent();
      finished += partition.move().isPresent() && !isOpen ? 1 : 0;
    }
  }

  private void check(String where) {
    for (MappedPartition partition : all(map.now())) {
      for (Configuration members : log(partition.id()).possible()) {
        for (ReplicaId member : members.members()) {
          assertThat(partition.replica(member))
              .as("%s: %s is ended, and a member in %s", where, member, members)
              .isNotNull();
        }
      }
    }
  }

  /** One node stays dead, and leaves. The last controller has the present map. */
  private void finish(String run) {
    dead.clear();
    int lost = 1 + random.nextInt(NODES);
    for (int node = 1; node <= NODES; node++) {
      put(node, NodeStanding.UP);
    }
    put(lost, NodeStanding.LEAVING);
    dead.add(new NodeId("n" + lost));
    for (int round = 0; round < 20; round++) {
      for (PartitionId id : logs.keySet()) {
        MappedPartition partition = Objects.requireNonNull(map.now().partition(id));
        log(id).work(replica -> lives(id, replica));
        if (partition.move().isPresent()) {
          MoveStep step = MoveStep.next(map.now(), partition, log(id).status(0), Sights.ALL_WELL);
          deliver(id, step, map.version());
        }
        check(run);
      }
    }
    for (MappedPartition partition : all(map.now())) {
      Configuration members = log(partition.id()).latest();
      assertThat(partition.move()).as(run + ": " + partition + members).isEmpty();
      assertThat(partition.replicas().stream().map(MappedReplica::id))
          .as(run + ": " + partition)
          .containsExactlyInAnyOrderElementsOf(members.members());
    }
  }
}
