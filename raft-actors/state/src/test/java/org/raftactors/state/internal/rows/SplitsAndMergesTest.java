package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.state.internal.rows.TestNode.KEYS;
import static org.raftactors.state.internal.rows.TestNode.context;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.internal.support.util.KeySpace;

/** Splits and merges change records instead of copying rows, whenever the process ends. */
class SplitsAndMergesTest {

  private static final KeyRange UPPER = new KeyRange(KEYS, Long.MIN_VALUE, -1);

  private final TestNode node = new TestNode();
  private final TestReplica parent =
      node.start(1).apply(state -> state.raiseClock(7)).end().fill(40);
  private final Map<String, String> all = parent.content();
  private final Map<String, String> moved = part(true);
  private final Map<String, String> kept = part(false);

  private Map<String, String> part(boolean upper) {
    Map<String, String> part = new TreeMap<>(all);
    part.keySet().removeIf(row -> UPPER.contains(row.substring(0, row.indexOf('/'))) != upper);
    assertThat(part).isNotEmpty();
    return part;
  }

  private static TestReplica split(TestReplica replica) {
    replica.index++;
    return new TestReplica(replica.machine.split(UPPER));
  }

  private static byte[] seedOf(TestReplica replica) {
    TestReplica part = split(replica);
    replica.end();
    byte[] seed = part.snapshot();
    part.close();
    return seed;
  }

  @Test
  void child_takesOverItsRowsWithoutACopy() throws IOException {
    int puts = node.database.puts;

    TestReplica child = node.start(2).restore(1, seedOf(parent));

    assertThat(child.content()).isEqualTo(moved);
    assertThat(child.clock()).isEqualTo(7L);
    assertThat(parent.content()).isEqualTo(kept);
    assertThat(node.database.loaded).isZero();
    assertThat(node.database.puts - puts).as("two records").isEqualTo(2);
    assertThat(node.leases).isEqualTo(2);
  }

  @Test
  void parent_neverDeletesTheRowsOfItsChild() throws IOException {
    byte[] older = parent.snapshot();
    TestReplica child = node.start(2).restore(1, seedOf(parent));
    node.nanos += Detached.PATIENCE.toNanos();
    node.catalog.tidy();
    parent.close();

    node.start(1).restore(50, older).close();
    node.factory.discard(context(1));

    assertThat(child.content()).isEqualTo(moved);
    assertThat(node.rows()).isEqualTo(moved.size());
  }

  @Test
  void seed_doesNotDependOnWhatTheParentDoesNext() throws IOException {
    TestReplica part = split(parent);
    parent.end().apply(state -> state.raiseClock(9)).end().close();
    node.factory.discard(context(1));
    node.nanos += 2 * Detached.PATIENCE.toNanos();
    node.catalog.tidy();

    byte[] seed = part.snapshot();

    assertThat(node.rows()).isEqualTo(moved.size());
    TestReplica elsewhere = new TestNode(2).start(2).restore(1, seed);
    assertThat(elsewhere.content()).isEqualTo(moved);
    assertThat(elsewhere.clock()).isEqualTo(7L);
  }

  @Test
  void split_includesTheChangesOfItsBatch() throws IOException {
    String row = moved.keySet().iterator().next();
    parent.put(row.substring(0, row.indexOf('/')), "n", "new");
    moved.put(row, "new");

    byte[] seed = seedOf(parent);

    assertThat(node.start(2).restore(1, seed).content()).isEqualTo(moved);
    assertThat(new TestNode(2).start(2).restore(1, seed).content()).isEqualTo(moved);
  }

  @Test
  void child_copiesItsRows_whileTheParentsRecordStillNamesThem() throws IOException {
    TestReplica child = node.start(2).restore(1, split(parent).snapshot());
    child.close();
    node.factory.discard(context(2));

    node.crash(Integer.MAX_VALUE);

    assertThat(node.start(1).content()).isEqualTo(all);
  }

  @Test
  void detachedRows_waitForTenMinutes() throws IOException {
    byte[] seed = seedOf(parent);
    node.nanos += Detached.PATIENCE.toNanos() - 1;
    node.catalog.tidy();
    assertThat(node.rows()).isEqualTo(all.size());

    node.nanos++;
    node.catalog.tidy();

    assertThat(node.rows()).isEqualTo(kept.size());
    assertThat(node.database.reclaims).isEqualTo(1);
    assertThat(node.start(2).restore(1, seed).content()).isEqualTo(moved);
  }

  @Test
  void detachedRows_doNotWait_withoutASeed() {
    split(parent).close();
    parent.end();

    node.catalog.tidy();

    assertThat(node.rows()).isEqualTo(kept.size());
  }

  @Test
  void parent_splitsAgain_afterACrashBeforeTheSplitIsFlushed() throws IOException {
    node.catalog.flush();
    byte[] seed = seedOf(parent);
    node.start(2).restore(1, seed);

    node.crash(0);

    TestReplica restarted = node.start(1);
    TestReplica child = node.start(2);
    assertThat(restarted.content()).isEqualTo(all);
    assertThat(child.index).isZero();
    split(restarted).close();
    assertThat(restarted.end().content()).isEqualTo(kept);
    assertThat(child.restore(1, seed).content()).isEqualTo(moved);
    node.catalog.tidy();
    assertThat(node.rows()).isEqualTo(all.size());
  }

  @Test
  void parent_restoresAndSplitsAgain_afterACrashThatKeepsOnlyTheSplit() throws IOException {
    byte[] snapshot = parent.snapshot();
    node.start(2).restore(1, seedOf(parent));

    node.crash(1);

    assertThat(node.rows()).isEqualTo(kept.size());
    TestReplica restarted = node.start(1);
    assertThat(restarted.content()).isEqualTo(kept);
    restarted.close();
    node.factory.discard(context(1));
    TestReplica restored = node.start(1).restore(41, snapshot);
    assertThat(node.start(2).restore(1, seedOf(restored)).content()).isEqualTo(moved);
    assertThat(restored.content()).isEqualTo(kept);
    assertThat(node.rows()).isEqualTo(all.size());
  }

  /** Splits, lets the child change and end, and restores it into a temporary instance. */
  private TestReplica stagedChild() throws IOException {
    TestReplica child = node.start(2).restore(1, seedOf(parent));
    byte[] last = child.apply(state -> state.raiseClock(20)).end().snapshot();
    child.close();
    node.factory.discard(context(2));
    return node.temporary().restore(2, last);
  }

  private void merge(TestReplica source) {
    parent.index++;
    parent.machine.merge(source.machine, UPPER);
    source.close();
  }

  @Test
  void survivor_takesOverTheRestoredRowsWithoutACopy() throws IOException {
    TestReplica source = stagedChild();
    int written = node.database.puts + node.database.loaded;

    merge(source);
    parent.end();

    assertThat(node.database.puts + node.database.loaded - written).as("a record").isEqualTo(1);
    node.crash(Integer.MAX_VALUE);
    TestReplica restarted = node.start(1);
    assertThat(restarted.content()).isEqualTo(all);
    assertThat(restarted.clock()).isEqualTo(20L);
    assertThat(node.rows()).isEqualTo(all.size());
    assertThat(new TestNode(2).start(1).restore(1, restarted.snapshot()).content()).isEqualTo(all);
  }

  @Test
  void merge_keepsTheSurvivorsClock_ifThatIsGreater() throws IOException {
    TestReplica source = stagedChild();
    parent.apply(state -> state.raiseClock(30)).end();

    merge(source);

    assertThat(parent.end().clock()).isEqualTo(30L);
  }

  @Test
  void crash_leavesTheOldRecordAndNoOtherRows_beforeTheMergeIsFlushed() throws IOException {
    TestReplica source = stagedChild();
    node.database.flush();
    merge(source);
    parent.end();

    node.crash(0);

    assertThat(node.start(1).content()).isEqualTo(kept);
    assertThat(node.rows()).isEqualTo(kept.size());
  }

  @Test
  void source_leavesNoRows_ifItIsNotMerged() throws IOException {
    stagedChild().close();

    assertThat(node.rows()).isEqualTo(kept.size());
    assertThat(node.records()).isEqualTo(1);
  }

  @Test
  void survivor_leavesNoRowsOfTheSource_whenItStopsBeforeItsBatchEnds() throws IOException {
    merge(stagedChild());

    parent.close();

    assertThat(node.rows()).isEqualTo(kept.size());
    assertThat(node.leases).isZero();
  }

  @Test
  void merge_takesOnlyATemporaryInstance() {
    assertThatThrownBy(() -> parent.machine.merge(node.start(2).machine, UPPER))
        .hasMessageContaining("createTemporary");
  }

  @Test
  void split_refusesARangeOfAnotherKeySpace() {
    assertThatThrownBy(() -> parent.machine.split(new KeyRange(new KeySpace(3), 0, 5)))
        .hasMessageContaining("a key space of 3 partitions");
  }
}
