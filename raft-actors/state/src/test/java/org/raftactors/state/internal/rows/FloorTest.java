package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.post.Letter;

class FloorTest {

  private static final long EARLIER = 11;
  private static final long PRESENT = 13;

  @Test
  void cluster_inheritsTheFloorBeforeItsFirstDeletion() {
    Floor first = Floor.of(10).raisedTo(20, EARLIER).raisedTo(30, EARLIER);

    assertThat(first).isEqualTo(new Floor(30, EARLIER, 10));
    assertThat(first.raisedTo(40, Letter.NO_CLUSTER)).isEqualTo(new Floor(40, EARLIER, 10));
    assertThat(first.raisedTo(40, PRESENT)).isEqualTo(new Floor(40, PRESENT, 30));
  }

  @Test
  void merge_inheritsWhatEitherPartHasInherited() {
    Floor raised = new Floor(50, PRESENT, 10);

    assertMerge(raised, new Floor(40, PRESENT, 20), new Floor(50, PRESENT, 20));
    assertMerge(raised, new Floor(30, EARLIER, 5), new Floor(50, PRESENT, 30));
    assertMerge(raised, Floor.of(30), new Floor(50, PRESENT, 30));
    assertMerge(raised, Floor.of(60), Floor.of(60));
    assertMerge(raised, Floor.NONE, raised);
    assertMerge(Floor.of(30), Floor.of(20), Floor.of(30));
  }

  private static void assertMerge(Floor one, Floor other, Floor merged) {
    assertThat(one.mergedWith(other)).isEqualTo(merged);
    assertThat(other.mergedWith(one)).isEqualTo(merged);
  }
}
