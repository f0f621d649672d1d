package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.operations.archive.History.P1;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;

/** A base may be the snapshot of a replica that has failed since. */
class DoubtedBasesTest {

  private static final NodeId NODE = new NodeId("a");
  private static final Duration BASE_EVERY = Duration.ofHours(1);

  private final History history = new History();

  private void fail(long millis) {
    history.lines.noteFailures(
        NODE, Set.of(P1), history.next().number(), millis - BASE_EVERY.toMillis());
  }

  private List<WantedBase> askAt(Lines lines, long millis) {
    return lines.askForBases(history.next(), BASE_EVERY, millis);
  }

  private void storeABase() {
    var unused = history.write(P1).base(P1);
    history.lines.nameBases(history.next().number(), 0);
  }

  @Test
  void nextArchiver_renewsTheBase_afterAFailure() {
    storeABase();
    assertThat(askAt(history.lines, history.millis())).isEmpty();

    fail(history.millis());
    Table stored = history.segment(true).table();

    assertThat(askAt(new Lines(stored), history.millis())).hasSize(1);
  }

  @Test
  void base_isRenewedAtOnce_whenAReplicaFailsDuringItsUpload() {
    WantedBase request = history.write(P1).ask(P1);
    long now = history.millis();
    fail(now);
    var unused = history.upload(request, 1);

    history.lines.nameBases(history.next().number(), now - BASE_EVERY.toMillis());

    assertThat(askAt(history.lines, now)).singleElement().isNotSameAs(request);
  }

  @Test
  void overdueBase_staysOverdue_afterAFailure() {
    storeABase();
    long later = history.write(P1).millis() + Duration.ofDays(2).toMillis();

    fail(later);

    assertThat(history.lines.overdueBase(BASE_EVERY, later)).isPresent();
  }
}
