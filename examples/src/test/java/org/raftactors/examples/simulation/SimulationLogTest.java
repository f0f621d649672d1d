package org.raftactors.examples.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.examples.embedding.Balances;
import org.raftactors.examples.embedding.Balances.Deposit;
import org.raftactors.state.DiskSimulation;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.SimulationFailure;
import org.raftactors.testkit.StateMachineSimulation;
import org.slf4j.LoggerFactory;

/** What a user's simulation writes to the log. */
@Tag("long")
class SimulationLogTest {
  private static final String OF_REPLICAS = "org.raftactors.actor.events";

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log =
      new ListAppender<>() {
        @Override
        protected void append(ILoggingEvent line) {
          line.prepareForDeferredProcessing();
          super.append(line);
        }
      };

  private static final class Throwing implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      throw new IllegalStateException("a bug of this application");
    }

    @Override
    public String query(String query) {
      return "";
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(new byte[0]);
    }

    @Override
    public void restore(SnapshotReader in) {}
  }

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    root.detachAppender(log);
  }

  @Test
  void passingSimulation_logsNoStackTrace() {
    assertThat(deposits(() -> {}).seeds(1, 5).run().restarts()).isPositive();

    assertThat(stackTraces()).isEmpty();
  }

  @Test
  void failingSimulation_showsWhereItsMachineThrew() {
    var codecs = new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);
    var simulation =
        StateMachineSimulation.of(
            codecs, Throwing::new, (random, number) -> Operation.command("a"));

    assertThatThrownBy(simulation.operations(2).faults().seed(1)::run)
        .isInstanceOf(SimulationFailure.class);

    assertThat(stackTraces()).anyMatch(trace -> trace.contains("Throwing.apply"));
  }

  @Test
  void otherLines_areLogged_duringAndAfterASimulation() {
    Runnable logging =
        () -> {
          LoggerFactory.getLogger("application").warn("own logger");
          CompletableFuture.runAsync(
                  () -> LoggerFactory.getLogger(OF_REPLICAS).warn("other thread"),
                  task -> new Thread(task).start())
              .join();
        };

    deposits(logging).operations(1).faults().seed(1).run();

    assertThat(log.list)
        .extracting(ILoggingEvent::getMessage)
        .contains("own logger", "other thread");
    assertThat(root.getLoggerContext().getTurboFilterList()).isEmpty();
  }

  /** Leaves out the threads of actor systems that earlier tests are still ending. */
  private List<String> stackTraces() {
    return log.list.stream()
        .filter(line -> line.getThrowableProxy() != null)
        .filter(
            line ->
                line.getThreadName().equals(Thread.currentThread().getName())
                    || line.getThreadName().startsWith("simulat"))
        .map(line -> ThrowableProxyUtil.asString(line.getThrowableProxy()))
        .toList();
  }

  private static StateMachineSimulation<?, ?, ?, ?> deposits(Runnable inTheRun) {
    var codecs =
        new Codecs<>(CborCodec.evolving(Deposit.class), PlainCodecs.TEXT, CborCodec.of(Long.class))
            .withKeys(Deposit::account, account -> account);
    return DiskSimulation.recording(
        codecs,
        new Balances(),
        (random, number) -> {
          inTheRun.run();
          return Operation.command(new Deposit("alice", 1));
        });
  }
}
