package org.raftactors.cluster.internal.client.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.Committed;
import org.raftactors.LogEvent;
import org.raftactors.PartitionId;
import org.raftactors.RangeChange;
import org.raftactors.RangeChange.Kind;
import org.raftactors.Token;
import org.raftactors.cluster.internal.map.system.Plans;
import org.raftactors.internal.commands.stream.FollowedCommand;

/** The stored form of offsets, the logs that they need, and the rules of the backlog. */
class ProjectionRulesTest {
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  private final Backlog backlog = new Backlog(4, 1_000);
  private Offset offset = Offset.parse("v1 3 1.1.1.1 2.1.1.1");

  private void arrives(String token, int bytes) {
    backlog.add(
        new Committed<>(
            Token.parse(token),
            Instant.EPOCH,
            List.of(
                new FollowedCommand(
                    Token.parse(token), 0, Instant.EPOCH, new byte[bytes], Optional.empty(), null)),
            List.of(Optional.empty())));
  }

  private void arrives(String token, Kind kind, long other, long sourceGeneration) {
    backlog.add(
        new LogEvent.RangeChanged<>(
            new RangeChange(
                kind,
                Token.parse(token),
                Optional.of(new PartitionId(other)),
                Optional.empty(),
                sourceGeneration)));
  }

  private String commit() {
    Backlog.Batch batch = backlog.next(offset, null);
    backlog.remove(batch);
    offset = batch.after();
    return offset.asText();
  }

  @Test
  void offset_keepsItsStoredForm() {
    Offset read = Offset.parse("v1 7 1.2.3.40 7?2");
    assertThat(read.lastPartition()).isEqualTo(7);
    assertThat(read.tokens().values()).containsExactly(new Token(P1, 2, 3, 40));
    assertThat(read.unread()).containsOnlyKeys(new PartitionId(7)).containsValue(2L);
    assertThat(read.asText()).isEqualTo("v1 7 1.2.3.40 7?2");
    for (String bad : List.of("v2 1", "v1", "v1 x", "v1 1 1.2.3", "v1 1 ?", "v1 1 ")) {
      assertThatThrownBy(() -> Offset.parse(bad)).hasMessageContaining("is not an offset");
    }
  }

  /** Release 0.5.0 puts the words into two maps by their partitions, so later words win. */
  @Test
  void marks_standBeforeAWordOfTheSamePartitionAndKind() {
    List<Long> marks = List.of(11L, 12L);
    Offset following = Offset.parse("v1 7 2.2.3.40 1?2").in(marks);
    Offset rebuilding = Offset.parse("v1 7 7?2").in(marks);
    assertThat(following.asText()).isEqualTo("v1 7 2.0.0.11 2.0.0.12 2.2.3.40 1?2");
    assertThat(rebuilding.asText()).isEqualTo("v1 7 7?-11 7?-12 7?2");
    assertThat(Offset.parse(following.asText())).isEqualTo(following);
    assertThat(Offset.parse(rebuilding.asText())).isEqualTo(rebuilding);
  }

  @Test
  void offset_passesOnlyToASuccessorAndNeverBack() {
    var first = new ClusterMarks(List.of("a-0123456789ab--kv"), true);
    var restored = new ClusterMarks(List.of("b-0123456789ab--kv"), true);
    var recovered = new ClusterMarks(List.of("a-0123456789ab--kv", "recovered-1--kv"), true);
    var unrelated = new ClusterMarks(List.of("c-ba9876543210--kv"), true);
    List<Long> stored = first.after(List.of());
    assertThat(stored).containsExactly(2143120677313241309L);
    for (ClusterMarks successor : List.of(restored, recovered)) {
      successor.check(stored);
      assertThat(successor.isForeign(stored)).isTrue();
      List<Long> later = successor.after(successor.after(stored));
      assertThat(successor.isForeign(later)).isFalse();
      assertThatThrownBy(() -> first.check(later)).hasMessageContaining("a restored copy");
    }
    assertThatThrownBy(() -> unrelated.check(stored)).hasMessageContaining("another cluster");
  }

  @Test
  void offsetOfARecoveredCluster_passesToARestoreOfAnEarlierBackup() {
    var first = new ClusterMarks(List.of("a-0123456789ab"), false);
    var recovered = new ClusterMarks(List.of("a-0123456789ab", "recovered-1"), true);
    var restored = new ClusterMarks(List.of("b-0123456789ab"), true);
    List<Long> stored = recovered.after(first.after(List.of()));

    restored.check(stored);

    assertThatThrownBy(() -> recovered.check(restored.after(stored)))
        .hasMessageContaining("a restored copy");
  }

  @Test
  void offsetOfRows_makesOtherRunnersRebuild_whileItsCopyIsUnfinished() {
    Offset copying = Offset.parse("v1 7 2.2.3.40").with(new RowProgress("", "00000000000000ff"));
    assertThat(copying.asText())
        .isEqualTo("v1 7 2.0.1.1 2.0.2.72057594037927936 2.0.2.511 2.2.3.40 2?0");
    assertThat(Offset.parse(copying.asText())).isEqualTo(copying);
    assertThat(copying.withoutRows().asText()).isEqualTo("v1 7 2.2.3.40 2?0");
    assertThat(copying.with(new RowProgress("61", "")).asText())
        .isEqualTo("v1 7 2.0.1.353 2.0.2.1 2.2.3.40");
  }

  @Test
  void rebuild_releasesAnUnreadPartition_whenItIsBeingRemoved() {
    var plans = new Plans();
    var named = new PartitionId(5);
    Offset unread = Offset.parse("v1 5 1?1 5?1");
    Lineage before = new Lineage(plans.map.now(), any -> true, true);
    plans.remove(named.value());
    Lineage removing = new Lineage(plans.map.now(), any -> true, true);

    assertThat(before.needed(unread)).containsOnlyKeys(P1, named);
    assertThat(removing.needed(unread)).containsOnlyKeys(P1);
    assertThat(removing.needed(Offset.parse("v1 5 5.1.1.1 1?1"))).containsOnlyKeys(P1, named);
  }

  @Test
  void feed_stopsAtTheTokenOfAPage_whileOtherPartitionsGoOn() {
    Token page = Token.parse("1.1.1.3");
    List.of("1.1.1.2", "1.1.1.4", "2.1.1.9").forEach(token -> arrives(token, 1));
    assertThat(backlog.hasReached(offset, page)).isFalse();
    Backlog.Batch batch = backlog.next(offset, page);
    backlog.remove(batch);
    assertThat(batch.after().asText()).isEqualTo("v1 3 1.1.1.2 2.1.1.9");
    assertThat(backlog.hasReached(batch.after(), page)).isTrue();
    assertThat(backlog.hasReached(batch.after(), Token.parse("3.2.1.1"))).isFalse();
  }

  @Test
  void absorption_waitsForTheLastSeal_whenItsSourceIsAnUnknownChild() {
    arrives("2.2.1.5", Kind.ABSORBED, 3, 5);
    assertThat(commit()).isEqualTo("v1 3 1.1.1.1 2.1.1.1");
    assertThat(backlog.hasRoomFor(P2)).isFalse();

    arrives("1.2.1.9", Kind.SPLIT, 3, 0);
    assertThat(commit()).isEqualTo("v1 3 1.2.1.9 2.1.1.1 3.2.1.1");
    arrives("3.3.2.4", Kind.SEALED, 2, 0); // This merge is given up.
    commit();
    assertThat(commit()).isEqualTo("v1 3 1.2.1.9 2.1.1.1 3.3.2.4");

    arrives("3.4.2.6", 1);
    arrives("3.5.2.7", Kind.SEALED, 2, 0);
    commit();
    arrives("3.5.3.8", 0); // The position after an election in the sealed source.
    assertThat(commit()).isEqualTo("v1 3 1.2.1.9 2.2.1.5");
    assertThat(backlog.hasRoomFor(P2)).isTrue();
  }

  @Test
  void backlog_isBoundedByCountAndSize() {
    int index = 2;
    while (backlog.hasRoomFor(P1)) {
      arrives("1.1.1." + index++, 1);
    }
    assertThat(backlog.hasRoomFor(P2)).isTrue();
    assertThat(commit()).isEqualTo("v1 3 1.1.1.5 2.1.1.1");
    assertThat(commit()).isEqualTo("v1 3 1.1.1.9 2.1.1.1");
    assertThat(backlog.has(P1)).isFalse();

    arrives("1.1.1.10", 1_000);
    assertThat(backlog.hasRoomFor(P1)).isFalse();
    commit();
    arrives("1.1.1.11", 1);
    assertThat(backlog.hasRoomFor(P1)).isTrue();
  }
}
