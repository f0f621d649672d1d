package org.raftactors.cluster.internal.map.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.map.rollback.Machines.Disk;
import org.raftactors.cluster.internal.map.rollback.Machines.Incarnation;

/** Nodes that were started so often that their hellos do not name all of their starts. */
class RestartedCopyTest {

  private static final int OFTEN = 40;

  private final Machines machines = new Machines("n1", "n2", "n3");
  private final Disk first = new Disk("s1");
  private final Disk second = new Disk("s2");

  @BeforeEach
  void startAll() {
    machines.start("n1", first, "a1");
    machines.start("n2", second, "a2");
    machines.start("n3", new Disk("s3"), "a3");
    rounds(machines, 2);
  }

  private static void rounds(Machines of, int count) {
    for (int i = 0; i < count; i++) {
      of.round();
    }
  }

  private static Incarnation at(Machines of, String address) {
    return Optional.ofNullable(of.up.get(address)).orElseThrow();
  }

  /** Starts n2 again and again on the older copy of its disk, with one of the disk of n1. */
  private Machines copiesThatWentOnByThemselves(Disk night) {
    Disk nightOfFirst = first.copy();
    machines.start("n2", second, "a2");
    rounds(machines, 2);
    at(machines, "a2").promise();
    rounds(machines, 1);
    machines.up.remove("a2");

    Machines elsewhere = new Machines("n1", "n2", "n3");
    elsewhere.now = machines.now;
    elsewhere.start("n1", nightOfFirst, "a1");
    for (int i = 0; i < OFTEN; i++) {
      Incarnation copy = elsewhere.start("n2", night, "a2");
      rounds(elsewhere, 4);
      assertThat(copy.running).isTrue();
    }
    machines.now = elsewhere.now;
    return elsewhere;
  }

  @Test
  void copyWithItsOwnHistory_isFoundOut_afterManyStarts() {
    Disk night = second.copy();
    copiesThatWentOnByThemselves(night);
    machines.start("n2", night, "a2");
    rounds(machines, 2);
    assertThat(at(machines, "a2").refused).isNotNull().contains("has forgotten");
  }

  @Test
  void firstNodeToHearOfACopy_remembersWhatWasThere() {
    Incarnation copy = at(copiesThatWentOnByThemselves(second.copy()), "a2");
    machines.talk(copy, at(machines, "a3"));
    assertThat(copy.running).isFalse();
    copy.written();
    assertThat(copy.refused).isNotNull().contains("has forgotten");
  }

  @Test
  void absentNode_remembersTheLatestStart_onceItIsKnownToFollow() {
    Incarnation away = at(machines, "a3");
    machines.up.remove("a3");
    for (int i = 0; i < OFTEN; i++) {
      machines.start("n2", second, "a2");
      rounds(machines, 4);
    }
    machines.up.put("a3", away);
    rounds(machines, 2);
    assertThat(at(machines, "a2").running).isTrue();
    assertThat(away.memory.news("n2", "a2", 0, machines.now).known())
        .hasValueSatisfying(known -> assertThat(known.mark().start()).isEqualTo(1 + OFTEN));
  }
}
