package org.raftactors.cluster.internal.map.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.rollback.Machines.Disk;
import org.raftactors.cluster.internal.map.rollback.Machines.Incarnation;

/** Older copies of disks, and second ones, among nodes that remember. */
class StoreMemoryTest {

  private final Machines machines = new Machines("n1", "n2", "n3");
  private final Disk first = new Disk("s1");
  private final Disk second = new Disk("s2");
  private final Disk third = new Disk("s3");

  private void startAll() {
    machines.start("n1", first, "a1");
    machines.start("n2", second, "a2");
    machines.start("n3", third, "a3");
    machines.round();
    machines.round();
    assertThat(machines.up.values()).allMatch(process -> process.running);
  }

  private Incarnation at(String address) {
    return Optional.ofNullable(machines.up.get(address)).orElseThrow();
  }

  @Test
  void loneNode_startsAtOnce() {
    Machines alone = new Machines("n1");
    Incarnation process = alone.start("n1", first, "a1");
    assertThat(process.memory.waitsFor()).isEmpty();
    process.written();
    assertThat(process.running).isTrue();
  }

  @Test
  void node_startsAfterAWhile_withAnswersOfAMajority() {
    Incarnation process = machines.start("n1", first, "a1");
    machines.talk(process, machines.start("n2", second, "a2"));
    machines.now += Machines.PATIENCE - 1;
    process.execute(process.memory.tick(machines.now));
    assertThat(process.writing).isNull();
    machines.now++;
    process.execute(process.memory.tick(machines.now));
    process.written();
    assertThat(process.running).isTrue();
  }

  /** Hellos that were on their way to the run before may be from before that one's last start. */
  @Test
  void helloThatAnswersNothing_doesNotCount() {
    Incarnation other = machines.start("n2", second, "a2");
    Incarnation process = machines.start("n1", first, "a1");
    for (long answered : List.of(0L, process.run.run() + 100)) {
      StoreNews late = other.memory.news("n1", "a1", answered, machines.now);
      process.execute(
          process.memory.heard("n2", "s2", other.run.run(), Optional.of(late), machines.now));
    }
    machines.now += 2 * Machines.PATIENCE;
    process.execute(process.memory.tick(machines.now));
    assertThat(process.writing).isNull();
    assertThat(process.memory.waitsFor()).contains("majority", "[n2, n3]");
  }

  @Test
  void unwrittenStart_isWrittenAgain_beforeTheReplicasStart() {
    Incarnation process = new Machines("n1").start("n1", first, "a1");
    for (int i = 0; i < 3; i++) {
      NodeNotes notes = process.writing;
      process.notWritten();
      assertThat(process.writing).isNotNull().isEqualTo(notes);
      assertThat(process.running).isFalse();
    }
    process.written();
    assertThat(process.running).isTrue();
  }

  @Test
  void forgetfulNode_staysHaltedAndIsRefused_onceThatIsDurable() {
    startAll();
    Disk night = second.copy();
    at("a2").promise();
    machines.round();
    Incarnation back = machines.start("n2", night, "a2");
    machines.talk(at("a1"), back);
    for (int i = 0; i < 3; i++) {
      back.notWritten();
      assertThat(back.running).isFalse();
      assertThat(back.refused).isNull();
    }
    back.written();
    assertThat(back.refused).contains("has forgotten");
  }

  @Test
  void restartsWithTheSameDisk_areNeverTakenForForgetting() {
    startAll();
    for (int i = 0; i < 40; i++) {
      at("a2").promise();
      machines.round();
      at("a2").promise(); // what nobody has heard of is there, too
      machines.start("n2", second, "a2");
      machines.round();
      machines.round();
      assertThat(at("a2").refused).isNull();
      assertThat(at("a2").running).isTrue();
    }
  }

  @Test
  void olderCopy_neverStartsAndNamesBothMarks() {
    startAll();
    Disk night = second.copy();
    at("a2").promise();
    machines.round();
    machines.start("n2", night, "a2");
    machines.round();
    machines.round();
    assertThat(at("a2").running).isFalse();
    assertThat(at("a2").refused)
        .contains("n2", "s2", "/data/n2", "has forgotten", "but here it is");
    assertThat(machines.start("n2", night, "a2").refused).contains("has forgotten");
    assertThat(at("a1").running).isTrue();
  }

  /** It has come further than what the others remember, but by another way. */
  @Test
  void copyWithItsOwnHistory_isFoundOut() {
    startAll();
    Disk night = second.copy();
    Disk nightOfFirst = first.copy();
    machines.start("n2", second, "a2");
    machines.round();
    machines.round();
    machines.up.remove("a2");
    Machines elsewhere = new Machines("n1", "n2", "n3");
    elsewhere.start("n1", nightOfFirst, "a1");
    Incarnation alone = elsewhere.start("n2", night, "a2");
    for (int i = 0; i < 4; i++) {
      elsewhere.round();
    }
    assertThat(alone.running).isTrue();
    for (int i = 0; i < 1_000; i++) {
      alone.promise();
    }
    machines.start("n2", night, "a2");
    machines.round();
    machines.round();
    assertThat(at("a2").refused).contains("has forgotten");
  }

  @Test
  void resumedNode_promisesNothing_untilNobodyElseUsesItsDisk() {
    startAll();
    Incarnation suspended = at("a2");
    machines.up.remove("a2");
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    suspended.wakesUp();
    assertThat(suspended.standsStill).isTrue();
    machines.talk(suspended, at("a1"));
    machines.talk(suspended, at("a3"));
    assertThat(suspended.standsStill).isFalse();

    machines.start("n2", second.copy(), "b2"); // the volume was moved meanwhile
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    at("b2").promise();
    suspended.wakesUp();
    suspended.promise();
    machines.talk(suspended, at("a1"));
    assertThat(suspended.running).isFalse();
    suspended.written(); // it was about to write something else
    suspended.written();
    assertThat(suspended.refused).contains("has forgotten");
    assertThat(at("b2").running).isTrue();
  }

  @Test
  void firstAnswer_doesNotSuffice_whenAnotherNodeKnowsBetter() {
    startAll();
    Incarnation suspended = at("a2");
    Incarnation cutOff = at("a1");
    machines.up.remove("a2");
    machines.up.remove("a1");
    machines.start("n2", second.copy(), "b2"); // the volume was moved meanwhile
    for (int i = 0; i < 40; i++) {
      machines.round();
    }
    at("b2").promise();
    suspended.wakesUp();
    machines.talk(suspended, cutOff);
    suspended.promise();
    assertThat(suspended.standsStill).isTrue();
    machines.talk(suspended, at("a3"));
    assertThat(suspended.running).isFalse();
  }

  @Test
  void answerFromBeforeAnotherStandstill_doesNotCount() {
    startAll();
    Incarnation suspended = at("a2");
    machines.up.remove("a2");
    suspended.wakesUp();
    long question = suspended.memory.news("n1", "a1", 0, machines.now).question();
    StoreNews answer = at("a1").memory.news("n2", "a2", question, machines.now);

    machines.start("n2", second.copy(), "b2"); // the volume was moved in the second one
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    at("b2").promise();
    suspended.wakesUp();
    suspended.execute(suspended.memory.heard("n1", "s1", 1, Optional.of(answer), machines.now));
    assertThat(suspended.standsStill).isTrue();
    suspended.promise();
  }

  @Test
  void secondRunOfANode_givesWayToTheFirstAndNamesBoth() {
    startAll();
    machines.round(); // until nobody has anything to write down
    machines.round();
    machines.start("n2", second.copy(), "b2");
    for (int i = 0; i < 40; i++) {
      machines.round();
    }
    assertThat(at("b2").running).isFalse();
    assertThat(at("b2").refused).contains("runs twice", "at a2", "at b2");
    assertThat(at("a2").running).isTrue();
  }

  @Test
  void movedNode_startsOnItsDisk_onceTheOldRunIsSilent() {
    startAll();
    machines.up.remove("a2");
    machines.start("n2", second, "b2");
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    assertThat(at("b2").running).isTrue();
  }

  @Test
  void movedNode_starts_whenTwoNodesHearItsOldRunAtDifferentTimes() {
    startAll();
    Incarnation old = at("a2");
    StoreNews lastHello = old.memory.news("n3", "a3", 0, machines.now);
    Incarnation moved = moveTheSecondNode();
    machines.talk(moved, at("a1")); // and then n1 is silent
    machines.now += 3 * Machines.PRESENCE;
    at("a3").memory.heard("n2", "s2", old.run.run(), Optional.of(lastHello), machines.now);

    machines.talk(moved, at("a3"));

    assertStarts(moved);
  }

  @Test
  void movedNode_starts_whenASuspendedNodeStillRemembersItsOldRun() {
    startAll();
    Incarnation moved = moveTheSecondNode();
    long stopped = machines.now;
    for (int answers = 0; answers < 3; answers++) {
      long question = moved.memory.news("n1", "a1", 0, machines.now).question();
      hear(moved, at("a1").memory.news("n2", "b2", question, stopped));
      machines.now += 3 * Machines.PRESENCE;
    }

    assertStarts(moved);
  }

  @Test
  void movedNode_starts_whenReportsOfItsOldRunArriveLate() {
    startAll();
    Incarnation moved = moveTheSecondNode();
    long question = moved.memory.news("n1", "a1", 0, machines.now).question();
    StoreNews report = at("a1").memory.news("n2", "b2", question, machines.now);
    for (int late = 0; late < 10; late++) {
      hear(moved, report);
      machines.now += Machines.PRESENCE / 2;
    }

    assertStarts(moved);
  }

  /** Returns the new run at b2, while the other nodes still remember the old run at a2. */
  private Incarnation moveTheSecondNode() {
    machines.round();
    machines.up.remove("a2");
    return machines.start("n2", second, "b2");
  }

  private void hear(Incarnation moved, StoreNews report) {
    assertThat(report.other()).isPresent();
    moved.execute(moved.memory.heard("n1", "s1", 1, Optional.of(report), machines.now));
  }

  private void assertStarts(Incarnation moved) {
    for (int i = 0; i < 20; i++) {
      machines.round();
    }
    assertThat(moved.refused).isNull();
    assertThat(moved.running).isTrue();
  }

  @Test
  void begunPartition_isLost_withoutItsJournal() {
    Incarnation process = machines.start("n1", first, "a1");
    assertThat(process.memory.holdings().journals(Set.of())).isEmpty();
    BegunReplicas.First first = new BegunReplicas.First(4, 2);
    BegunReplicas begun = BegunReplicas.UNKNOWN.with(replicas(1, 3), first);
    assertThat(begun.lostIn(replicas(3), first)).isEqualTo(replicas(1));
    assertThat(begun.has(new StoredReplica(2, 2), first)).isFalse();
    BegunReplicas later = begun.with(replicas(2, 3, 4), first);
    assertThat(later.has(new StoredReplica(2, 2), first)).isTrue();
    assertThat(later.lostIn(replicas(2, 3, 4), first)).isEqualTo(replicas(1));
  }

  /** The replica r2 of each of some partitions. */
  private static Set<StoredReplica> replicas(long... partitions) {
    Set<StoredReplica> replicas = new HashSet<>();
    for (long partition : partitions) {
      replicas.add(new StoredReplica(partition, 2));
    }
    return replicas;
  }

  /** One that came later, and one of the system partition. */
  @Test
  void replicaThatJoined_isLost_withoutItsJournal() {
    Set<StoredReplica> later = Set.of(new StoredReplica(0, 1), new StoredReplica(3, 7));
    BegunReplicas begun = BegunReplicas.UNKNOWN.with(later, BegunReplicas.First.NONE);
    assertThat(begun.lostIn(later, BegunReplicas.First.NONE)).isEmpty();
    assertThat(begun.lostIn(Set.of(), BegunReplicas.First.NONE)).isEqualTo(later);
  }

  /**
   * Nodes crash, come back with any copy of their disk, at any address, also twice at a time; one
   * node stays up. The machines check that nobody ever promises with less than it had.
   */
  @Test
  @Tag("long")
  void node_neverPromisesWithLessThanItPromisedBefore() {
    int refused = 0;
    int started = 0;
    for (long seed = 0; seed < 3_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      Machines all = new Machines("n1", "n2", "n3");
      List<Disk> copies = new ArrayList<>(List.of(new Disk("s2")));
      all.start("n1", new Disk("s1"), "a1");
      for (int step = 0; step < 60; step++) {
        String address = "b" + random.nextInt(3);
        Incarnation process = all.up.get(address);
        int dice = random.nextInt(10);
        if (process == null || process.refused != null) {
          if (dice < 3) {
            Disk disk = copies.get(random.nextInt(copies.size()));
            boolean inUse = all.up.values().stream().anyMatch(each -> each.disk == disk);
            all.start("n2", inUse ? disk.copy() : disk, address);
          }
        } else if (dice < 2) {
          all.up.remove(address);
        } else if (dice < 4) {
          copies.add(process.disk.copy());
        } else {
          process.promise();
          started += process.running ? 1 : 0;
        }
        all.round();
        refused += (int) all.up.values().stream().filter(each -> each.refused != null).count();
      }
    }
    assertThat(refused).isPositive();
    assertThat(started).isPositive();
  }
}
