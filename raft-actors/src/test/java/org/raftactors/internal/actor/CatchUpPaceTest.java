package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.DurableState;

/** The clock stands still, and timers fire only when the test lets time pass. */
class CatchUpPaceTest {
  private static final int RATE = 64 << 10;
  private static final long MEMBERS_INDEX = 10;
  private static final ReplicaId VOTER = new ReplicaId(2);
  private static final ReplicaId LEARNER = new ReplicaId(3);
  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              raft-actors.snapshots.send-bytes-per-second = 64 KiB
              raft-actors.partition { read-journal-plugin-id = any, snapshot-directory = any }
              """)
          .withFallback(ConfigFactory.load());
  private static final List<LogEntry> ENTRIES =
      List.of(new LogEntry(1, 1, 0, EntryKind.COMMAND, Payload.of(new byte[RATE])));

  private static final ActorTestKit kit =
      ActorTestKit.create(ManualTime.config().withFallback(CONFIG));

  private final SnapshotLimits limits = SnapshotLimits.of(CONFIG, Runnable::run);
  private final List<Effect.Fetch> asked = new ArrayList<>();
  private final RaftCore core = core();
  private final CatchUpPace pace = pace();

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  private static RaftCore core() {
    ReplicaId self = new ReplicaId(1);
    SnapshotBase base =
        new SnapshotBase(
            new LogPosition(MEMBERS_INDEX, 1),
            new Configuration(List.of(self, VOTER), List.of(LEARNER)));
    return new RaftCore(
        PartitionSettings.of(CONFIG).core(),
        self,
        DurableState.initial(base),
        RaftLog.empty(base),
        new SplittableRandom(1),
        0);
  }

  @SuppressWarnings("NullAway") // only the clock and the limits are used
  private CatchUpPace pace() {
    ReplicaClock still =
        new ReplicaClock() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long wallClockMillis() {
            return 0;
          }
        };
    ReplicaEnvironment environment = RealEnvironments.of(still, null, null, system -> limits, null);
    CompletableFuture<ActorContext<?>> context = new CompletableFuture<>();
    kit.spawn(
        Behaviors.setup(
            own -> {
              context.complete(own);
              return Behaviors.empty();
            }));
    return new CatchUpPace(
        context.join(), new ReplicaBlueprint<>(null, null, null, null, null, environment));
  }

  private CompletableFuture<List<LogEntry>> read(Effect.Fetch fetch) {
    return pace.read(
            core,
            fetch,
            part -> {
              asked.add(part);
              return CompletableFuture.completedStage(ENTRIES);
            })
        .toCompletableFuture();
  }

  @Test
  void oldEntriesForALearner_waitBehindThoseBefore_inSmallReads() {
    Effect.Fetch old = new Effect.Fetch(LEARNER, MEMBERS_INDEX - 1, 20, 1 << 20);
    assertThat(read(old)).isCompletedWithValue(ENTRIES);
    CompletableFuture<List<LogEntry>> second = read(old);
    assertThat(second).isNotDone();
    assertThat(asked).containsOnly(new Effect.Fetch(LEARNER, MEMBERS_INDEX - 1, 20, RATE / 8));
    assertThat(Duration.ofNanos(limits.reserveSending(0, 0)))
        .as("the wait of a snapshot: two seconds, less the burst")
        .isBetween(Duration.ofMillis(1_800), Duration.ofMillis(1_810));

    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(1));
    assertThat(second).succeedsWithin(Duration.ofSeconds(60)).isEqualTo(ENTRIES);
  }

  @Test
  void otherEntries_areNeitherHeldNorCounted() {
    limits.reserveSending(RATE, 0);
    long reserved = limits.reserveSending(0, 0);
    List<Effect.Fetch> free =
        List.of(
            new Effect.Fetch(LEARNER, MEMBERS_INDEX, 20, 1 << 20),
            new Effect.Fetch(VOTER, 1, 20, 1 << 20),
            new Effect.Fetch(null, 1, 20, 1 << 20));
    assertThat(free).allSatisfy(fetch -> assertThat(read(fetch)).isCompletedWithValue(ENTRIES));
    assertThat(asked).isEqualTo(free);
    assertThat(limits.reserveSending(0, 0)).isEqualTo(reserved);
  }
}
