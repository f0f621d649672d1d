package org.raftactors.journal.internal.lease;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.journal.RaftPersistence;

/** A coordinator runs on without its lease only if a second coordinator could do no harm. */
class CoordinatorLeaseTest implements LeasePort {

  private static final String PERSISTENT = "state-store-mode = persistence, journal-plugin-id = ";
  private static final LeaseTimes TIMES =
      new LeaseTimes(Duration.ofSeconds(30), Duration.ofSeconds(3), Duration.ofSeconds(5));

  private record Timer(long due, Runnable task) {}

  private final SimulatedCluster cluster = new SimulatedCluster();
  private final List<Timer> timers = new ArrayList<>();
  private final LeaseHolder holder =
      new LeaseHolder(new LeaseKeeper(this, TIMES), "lease", "first", new UUID(0, 1));
  private long now;
  private boolean isCutOff;
  private int losses;

  @ParameterizedTest
  @ValueSource(strings = {"use-lease = \"\"", PERSISTENT + "jdbc-journal", PERSISTENT + "\"\""})
  void cutOffCoordinator_isToldBeforeItsLeaseExpires_ifTwoCouldDoHarm(String sharding) {
    acquireAndCutOff(sharding);

    pass(TIMES.timeout().minusSeconds(1));

    assertThat(losses).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", PERSISTENT + RaftPersistence.JOURNAL})
  void protectedCoordinator_outlastsAnOutage(String sharding) {
    acquireAndCutOff(sharding);
    pass(Duration.ofMinutes(1));

    isCutOff = false;
    pass(Duration.ofMinutes(1));

    assertThat(holder.grant()).isPresent();
    assertThat(losses).isZero();
  }

  private void acquireAndCutOff(String sharding) {
    String settings =
        """
        pekko.persistence.journal.plugin = jdbc-journal
        pekko.cluster.sharding { use-lease = raft-actors.lease, state-store-mode = ddata }
        pekko.cluster.sharding { %s }
        """;
    var lease =
        new CoordinatorLease(holder, this, ConfigFactory.parseString(settings.formatted(sharding)));
    assertThat(lease.acquire(loss -> losses++)).isCompletedWithValue(true);
    isCutOff = true;
  }

  private void pass(Duration time) {
    for (long end = now + time.toNanos(); now < end; now += Duration.ofMillis(100).toNanos()) {
      List<Timer> due = timers.stream().filter(timer -> timer.due() <= now).toList();
      timers.removeAll(due);
      due.forEach(timer -> timer.task().run());
    }
  }

  @Override
  public long nanoTime() {
    return now;
  }

  /** The wall clock stands still, so that the monotonic clock alone must end a lease. */
  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public boolean schedule(long nanos, Runnable task) {
    return timers.add(new Timer(now + nanos, task));
  }

  @Override
  public CompletionStage<ProposalResult<LeaseAnswer>> propose(
      LeaseCommand command, Duration within) {
    if (isCutOff) {
      return CompletableFuture.failedStage(new IllegalStateException("cut off"));
    }
    Token token = new Token(new PartitionId(1), 1, 1, 1);
    return completedStage(
        new ProposalResult.Committed<>(cluster.apply(command, now / 1_000_000), token));
  }
}
