package org.raftactors.internal.commands.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.WriteGate.Purpose;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.process.ProcessEnvironment;

class WriteGateTest {

  private static final Duration LONGEST = Duration.ofMillis(100);
  private static final LogPosition FIRST = new LogPosition(1, 1);
  private static final LogPosition SECOND = new LogPosition(2, 1);

  private final ManualProcess process = new ManualProcess();
  private final List<Long> pauses = new ArrayList<>();
  private final WriteGate gate = new WriteGate(process, pauses::add);
  private final AtomicInteger askedAgain = new AtomicInteger();

  private WriteGate.Seat join(String cluster, boolean isCautious) {
    ReplicaId self = new ReplicaId(1);
    return gate.join(
        new ReplicaSpec(cluster, new PartitionId(1), self, List.of(self)), FIRST, isCautious);
  }

  private boolean pass(WriteGate.Seat seat) {
    return seat.pass(SECOND, askedAgain::incrementAndGet);
  }

  @Test
  void pause_holdsBackTheNewsAndShowsTheEndFromBefore() {
    WriteGate.Seat seat = join("c", false);
    long number = gate.close("c", LONGEST, Purpose.POINT);

    assertThat(pass(seat)).isFalse();
    assertThat(gate.close("c", LONGEST, Purpose.POINT)).isEqualTo(number);
    process.pass(3);
    WriteGate.Opened opened = gate.open("c", number, Purpose.POINT);

    assertThat(opened.unbroken()).isTrue();
    assertThat(opened.ends())
        .containsExactly(new LogEnd(new PartitionId(1), new ReplicaId(1), FIRST, true));
    assertThat(askedAgain).hasValue(1);
    assertThat(pauses).containsExactly(3_000_000L);
    assertThat(pass(seat)).isTrue();
    assertThat(gate.open("c", number, Purpose.POINT).ends())
        .extracting(LogEnd::position)
        .containsExactly(SECOND);
  }

  @Test
  void pause_endsByItselfAndIsBrokenThen() {
    WriteGate.Seat seat = join("c", false);
    long number = gate.close("c", Duration.ofDays(1), Purpose.POINT);
    pass(seat);

    process.pass(WriteGate.LONGEST_PAUSE.toMillis());

    assertThat(askedAgain).hasValue(1);
    assertThat(pass(seat)).isTrue();
    assertThat(gate.open("c", number, Purpose.POINT).unbroken()).isFalse();
  }

  @Test
  void laterPause_doesNotStandForAnEarlierOneAndComesAfterNearlyASecond() {
    long first = gate.close("c", LONGEST, Purpose.POINT);
    process.pass(899);
    assertThat(gate.close("c", LONGEST, Purpose.POINT)).isEqualTo(WriteGate.NO_PAUSE);
    assertThat(gate.open("c", WriteGate.NO_PAUSE, Purpose.POINT).unbroken()).isFalse();

    process.pass(1);
    assertThat(gate.close("c", LONGEST, Purpose.POINT)).isNotIn(first, WriteGate.NO_PAUSE);
    assertThat(gate.open("c", first, Purpose.POINT).unbroken()).isFalse();
  }

  @Test
  void logEnd_isNotSure_ifTheReplicaIsCautiousOrHasStartedDuringThePause() {
    WriteGate.Seat cautious = join("c", true);
    long number = gate.close("c", LONGEST, Purpose.POINT);
    WriteGate.Seat late = join("c", false);
    assertThat(gate.open("c", number, Purpose.POINT).ends())
        .extracting(LogEnd::isSure)
        .containsOnly(false);

    cautious.caughtUp();
    process.pass(1_000);
    assertThat(gate.open("c", gate.close("c", LONGEST, Purpose.POINT), Purpose.POINT).ends())
        .extracting(LogEnd::isSure)
        .containsExactly(true, true);

    late.leave();
    assertThat(gate.open("c", number, Purpose.POINT).ends()).hasSize(1);
  }

  @Test
  void pauseForABackup_neitherDisturbsNorSpacesThoseForPoints() {
    WriteGate.Seat seat = join("c", false);
    long backup = gate.close("c", LONGEST, Purpose.BACKUP);
    assertThat(gate.close("c", LONGEST, Purpose.POINT)).isEqualTo(WriteGate.NO_PAUSE);
    assertThat(gate.open("c", backup, Purpose.BACKUP).unbroken()).isTrue();
    assertThat(seat.heldFrom()).isEqualTo(Long.MAX_VALUE);

    long point = gate.close("c", LONGEST, Purpose.POINT);
    assertThat(gate.open("c", WriteGate.NO_PAUSE, Purpose.BACKUP).unbroken()).isFalse();
    assertThat(gate.open("c", point, Purpose.POINT).unbroken()).isTrue();
  }

  @Test
  void replicaOfAnotherCluster_isNeitherPausedNorShown() {
    WriteGate.Seat guest = join("other", false);
    long number = gate.close("c", LONGEST, Purpose.POINT);

    assertThat(pass(guest)).isTrue();
    assertThat(gate.open("c", number, Purpose.POINT).ends()).isEmpty();
  }

  /** Has only a clock, timers and randomness. */
  @SuppressWarnings("UndefinedEquals") // Each timer is a key by its identity.
  private static final class ManualProcess extends ProcessEnvironment {
    private final Map<CompletableFuture<Void>, Long> timers = new LinkedHashMap<>();
    private final RandomGenerator random = new SplittableRandom(1);
    private long now;

    @SuppressWarnings("NullAway") // Void has no other value.
    void pass(long millis) {
      now += millis * 1_000_000;
      timers.forEach(
          (timer, due) -> {
            if (due <= now) {
              timer.complete(null);
            }
          });
    }

    @Override
    public long nanoTime() {
      return now;
    }

    @Override
    public CompletableFuture<Void> timer(long delayNanos) {
      CompletableFuture<Void> timer = new CompletableFuture<>();
      timers.put(timer, now + delayNanos);
      return timer;
    }

    @Override
    public RandomGenerator random() {
      return random;
    }

    @Override
    public long currentTimeMillis() {
      throw new UnsupportedOperationException();
    }

    @Override
    public RandomGenerator secureRandom() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Runnable startThread(String name, Runnable work) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Executor executor() {
      throw new UnsupportedOperationException();
    }

    @Override
    protected void block(CompletableFuture<?> future) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path path(String path) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long maxHeapBytes() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ActorSystem<Void> newActorSystem(String name, Config config) {
      throw new UnsupportedOperationException();
    }
  }
}
