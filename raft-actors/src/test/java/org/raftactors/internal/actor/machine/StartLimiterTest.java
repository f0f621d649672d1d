package org.raftactors.internal.actor.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.actor.TestPartition;
import org.slf4j.LoggerFactory;

/** Number of replicas that start at once, their order, and the log lines about it. */
class StartLimiterTest {

  private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(StartLimiter.class);

  private final Queue<StartLimiter.Start> turns = new ConcurrentLinkedQueue<>();
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };
  private final Deque<ActorTestKit> kits = new ArrayDeque<>();

  private StartLimiter starts(String settings) {
    kits.add(
        ActorTestKit.create(
            ConfigFactory.parseString("raft-actors.starts { " + settings + " }")
                .withFallback(ConfigFactory.load())));
    return StartLimiter.get(system());
  }

  private ActorSystem<?> system() {
    return kits.getLast().system();
  }

  private List<StartLimiter.Start> request(StartLimiter starts, int count) {
    List<StartLimiter.Start> requested = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      requested.add(starts.request(turns::add, false));
    }
    return requested;
  }

  @BeforeEach
  void listen() {
    log.start();
    LOGGER.setLevel(Level.INFO);
    LOGGER.addAppender(log);
  }

  @AfterEach
  void stop() {
    LOGGER.detachAppender(log);
    LOGGER.setLevel(null);
    kits.forEach(ActorTestKit::shutdownTestKit);
  }

  @Test
  void starts_areLimitedAndGrantedInOrder() {
    StartLimiter starts = starts("max-concurrent = 2");
    List<StartLimiter.Start> asked = request(starts, 5);
    assertThat(asked).extracting(StartLimiter.Start::isGranted).startsWith(true, true, false);
    assertThat(turns).isEmpty();

    asked.get(1).end();
    asked.get(1).end(); // a second time does nothing
    assertThat(turns).containsExactly(asked.get(2));
    asked.get(3).end(); // asks no more
    asked.get(0).end();
    assertThat(turns).containsExactly(asked.get(2), asked.get(4));

    StartProgress progress = starts.progress();
    assertThat(progress.done()).isEqualTo(3);
    assertThat(progress.all()).isEqualTo(5);
    assertThat(progress.underWay()).isEqualTo(2);
    assertThat(progress.isOver()).isFalse();
  }

  private static boolean mayRestore(CompletionStage<?> turn) {
    return turn.toCompletableFuture().isDone();
  }

  @Test
  void startAtOnce_waitsForNobodyAndDoesNotCount() {
    StartLimiter starts = starts("max-concurrent = 1");
    request(starts, 1);
    StartLimiter.Start small = starts.atOnce();
    assertThat(small.isGranted()).isTrue();
    small.recovered();
    assertThat(mayRestore(small.machineTurn())).isTrue();
    small.prepared(1, 9);
    small.applied(9, 0);
    small.end();
    assertThat(starts.progress().all()).isEqualTo(1);
    assertThat(starts.progress().done()).isZero();
  }

  @Test
  void journals_areRead_beforeAnyStateMachineRestores() {
    StartLimiter starts = starts("max-concurrent = 1");
    List<StartLimiter.Start> asked = request(starts, 3);
    asked.get(0).recovered();
    assertThat(turns).containsExactly(asked.get(1));
    CompletionStage<?> first = asked.get(0).machineTurn();
    assertThat(mayRestore(first)).isFalse(); // the third one waits for its journal
    asked.get(1).recovered();
    assertThat(turns).containsExactly(asked.get(1), asked.get(2));
    assertThat(mayRestore(first)).isTrue();

    CompletionStage<?> second = asked.get(1).machineTurn();
    assertThat(mayRestore(second)).isFalse();
    assertThat(starts.progress().underWay()).isEqualTo(2); // one with its journal, one restores
    asked.get(2).recovered();
    assertThat(starts.progress().underWay()).isEqualTo(1);
    assertThat(request(starts, 1).get(0).isGranted()).isTrue(); // whatever state machines do
    asked.get(0).prepared(0, 10);
    assertThat(mayRestore(second)).isFalse();
    asked.get(0).applied(10, 1);
    assertThat(mayRestore(second)).isTrue();
    assertThat(starts.progress().done()).isEqualTo(1);
    assertThat(starts.progress().all()).isEqualTo(4);
  }

  @Test
  void endedStart_returnsItsPermits() {
    StartLimiter starts = starts("max-concurrent = 1");
    List<StartLimiter.Start> asked = request(starts, 4);
    asked.forEach(StartLimiter.Start::recovered);
    List<CompletionStage<?>> machines = new ArrayList<>();
    asked.subList(0, 3).forEach(each -> machines.add(each.machineTurn()));
    asked.get(1).end(); // waits for its second turn
    asked.get(3).end(); // has not asked for it yet
    CompletionStage<?> tooLate = asked.get(3).machineTurn();
    assertThat(machines)
        .extracting(StartLimiterTest::mayRestore)
        .containsExactly(true, false, false);

    asked.get(0).end();
    assertThat(machines)
        .extracting(StartLimiterTest::mayRestore)
        .containsExactly(true, false, true);
    asked.get(2).end();
    assertThat(mayRestore(tooLate)).isFalse();
    assertThat(starts.progress().isOver()).isTrue();
    StartLimiter.Start next = request(starts, 1).get(0);
    next.recovered();
    assertThat(mayRestore(next.machineTurn())).isTrue();
  }

  @Test
  void stuckStateMachine_doesNotHoldUpTheOthers() {
    StartLimiter starts = starts("max-concurrent = 1, report-every = 20ms, stuck-after = 100ms");
    List<StartLimiter.Start> asked = request(starts, 2);
    asked.forEach(StartLimiter.Start::recovered);
    asked.get(0).machineTurn();
    CompletionStage<?> second = asked.get(1).machineTurn();
    TestPartition.await(() -> mayRestore(second));
    assertThat(starts.progress().underWay()).isEqualTo(2);
  }

  @Test
  void start_ends_onceAllKnownCommitsAreApplied() {
    StartLimiter starts = starts("max-concurrent = 1");
    List<StartLimiter.Start> asked = request(starts, 3);
    asked.get(0).read(100, 5 << 20);
    asked.get(0).restored(1 << 20);
    asked.get(0).prepared(50, 100);
    asked.get(0).applied(75, 1 << 20);
    assertThat(turns).isEmpty();
    assertThat(starts.progress().left()).isPresent();
    assertThat(starts.progress().text())
        .startsWith(
            "starting: 0 of 3 partitions done, 1 under way; 100 entries (5.0 MiB) read, 25 (1.0"
                + " MiB) applied, 1.0 MiB of snapshots restored; about ");
    asked.get(0).applied(100, 1 << 20);
    assertThat(turns).containsExactly(asked.get(1));
    asked.get(1).prepared(7, 7); // nothing is left to apply
    assertThat(turns).containsExactly(asked.get(1), asked.get(2));
    asked.get(0).applied(200, 1); // life after the start does not count
    assertThat(starts.progress().appliedEntries()).isEqualTo(50);
    assertThat(starts.progress().done()).isEqualTo(2);
  }

  @Test
  void progress_isLoggedRepeatedly_untilAllHaveStarted() {
    StartLimiter starts = starts("max-concurrent = 1, report-every = 50ms");
    List<StartLimiter.Start> asked = request(starts, 2);
    awaitLine("starting: 0 of 2 partitions done");
    lines.clear();
    awaitLine("starting: 0 of 2 partitions done");
    asked.forEach(StartLimiter.Start::end);
    awaitLine("started 2 partitions in");
    assertThat(starts.progress().isOver()).isTrue();
    request(starts, 1);
    awaitLine("starting: 0 of 1 partitions done");
  }

  private void awaitLine(String beginning) {
    TestPartition.await(() -> lines.stream().anyMatch(line -> line.startsWith(beginning)));
  }

  @Test
  void stuckStart_doesNotHoldUpTheOthers() {
    StartLimiter starts = starts("max-concurrent = 1, report-every = 20ms, stuck-after = 100ms");
    List<StartLimiter.Start> asked = request(starts, 2);
    TestPartition.await(() -> turns.contains(asked.get(1)));
    assertThat(starts.progress().underWay()).isEqualTo(2);
    asked.get(0).end();
    assertThat(request(starts, 1).get(0).isGranted()).isFalse(); // its place was given away
    asked.get(1).end();
    assertThat(turns).hasSize(2);
  }

  @Test
  void badSetting_isNamed() {
    assertThatThrownBy(() -> starts("max-concurrent = 0"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("raft-actors.starts.max-concurrent");
  }

  @Test
  void stateMachine_getsItsTurn_whileDeferredStartsKeepComing() {
    StartLimiter starts = starts("max-concurrent = 1");
    StartLimiter.Start first = starts.request(turns::add, true);
    starts.request(turns::add, true);
    StartLimiter.Start last = starts.request(turns::add, true);

    first.recovered();

    assertThat(last.isGranted()).isFalse();
    assertThat(mayRestore(first.machineTurn())).isTrue();
  }
}
