package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.slf4j.LoggerFactory;

/** The lines that replicas log, and those that they must not. */
class ReplicaLogsTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final long MILLIS = 1_000_000;

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final Logger events = (Logger) LoggerFactory.getLogger("org.raftactors.actor.events");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(
              new TreeMap<>(event.getMDCPropertyMap())
                  + " "
                  + event.getFormattedMessage()
                  + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
      };

  @BeforeEach
  void listen() {
    Monitor.get(kit.system())
        .nameNodes("n1", (partition, replica) -> Optional.of("n" + replica.value()));
    appender.start();
    root.addAppender(appender);
    events.setLevel(Level.INFO);
  }

  @AfterEach
  void stopListening() {
    events.setLevel(null);
    root.detachAppender(appender);
  }

  @Test
  void changes_takeOneLineEach() {
    ChangeLog log = changeLog();
    log.leadership(new Effect.LeadershipChanged(1, Role.FOLLOWER, TWO, true), 0, 0);
    log.leadership(
        new Effect.LeadershipChanged(1, Role.PRE_CANDIDATE, null, false), 1_200 * MILLIS, 0);
    log.leadership(new Effect.LeadershipChanged(2, Role.CANDIDATE, null, false), -1, MILLIS);
    log.leadership(new Effect.LeadershipChanged(2, Role.LEADER, ONE, false), 0, 5 * MILLIS);
    log.leadership(new Effect.LeadershipChanged(2, Role.LEADER, ONE, true), 0, 6 * MILLIS);
    log.members(new Configuration(List.of(ONE), List.of(TWO)));
    log.members(new Configuration(List.of(ONE), List.of(TWO)));
    assertThat(linesWith("p9/r1"))
        .containsExactly(
            "{node=n1, partition=9, term=1} p9/r1 follows r2 on n2 in term 1",
            "{node=n1, partition=9, term=1} p9/r1 became pre-candidate in term 1: its leader r2 on"
                + " n2 has been silent for 1200 ms",
            "{node=n1, partition=9, term=2} p9/r1 became candidate in term 2",
            "{node=n1, partition=9, term=2} p9/r1 became leader in term 2, after 5 ms without a"
                + " leader",
            "{node=n1, partition=9, term=2} p9/r1 has a new configuration: voters [r1 on n1],"
                + " learners [r2 on n2]");
  }

  @Test
  void elections_doNotFillTheLog_whenNobodyWins() {
    ChangeLog log = changeLog();
    for (long term = 0; term < 1_000; term++) {
      log.leadership(new Effect.LeadershipChanged(term, Role.PRE_CANDIDATE, null, false), -1, 0);
      log.leadership(new Effect.LeadershipChanged(term + 1, Role.CANDIDATE, null, false), -1, 0);
    }
    log.leadership(new Effect.LeadershipChanged(1_000, Role.FOLLOWER, TWO, true), 0, 0);
    assertThat(linesWith("p9/r1"))
        .hasSize(ChangeLog.LEADERLESS_LINES + 2)
        .last()
        .asString()
        .contains("follows");
  }

  @Test
  void leader_tellsWhyItStepsDown() {
    TestPartition partition = TestPartition.started(kit, 2);
    TestPartition.await(
        () -> {
          partition
              .ref(partition.awaitLeader())
              .tell(new TransferLeadership(Optional.empty(), kit.system().ignoreRef()));
          return !linesWith("it has handed leadership over, as requested").isEmpty();
        });
    partition.stopAll();
    assertThat(Monitor.get(kit.system()).total(Counter.LEADERSHIP_TRANSFERS)).isPositive();
    assertThat(Monitor.get(kit.system()).replica(partition.spec(ONE).partition())).isEmpty();
  }

  @Test
  void log_quotesNoMessageOfTheApplication() {
    TestPartition partition = new TestPartition(kit, 1, "", FailingStateMachine::new);
    partition.commandCodec(
        ONE,
        new Codec<>() {
          @Override
          public byte[] encode(String value) {
            return PlainCodecs.TEXT.encode(value);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            String value = PlainCodecs.TEXT.decode(bytes, offset, length);
            if (value.equals("secret")) {
              throw new IllegalStateException(new IllegalArgumentException(value));
            }
            return value;
          }
        });
    partition.start(ONE);
    partition.commit("a");
    for (int i = 0; i < 3; i++) {
      partition.proposed(ONE, "secret");
      partition.read(ONE, "poison", ReadLevel.LINEARIZABLE);
    }
    partition.proposed(ONE, "poison");
    partition.awaitState(ONE, PartitionStatus.State.FAILED);
    TestPartition.await(() -> linesWith("cannot apply entry").size() >= 2); // ours, and Pekko's
    partition.stopAll();

    assertThat(linesWith("its codec cannot read")).hasSize(1);
    assertThat(linesWith("cannot answer a query")).hasSize(1);
    assertThat(linesWith("has FAILED"))
        .singleElement()
        .asString()
        .contains("IllegalStateException", "FailingStateMachine.apply");
    assertThat(lines.toString() + Monitor.get(kit.system()).events())
        .doesNotContain("secret", "cannot stand it");
    assertThat(Monitor.get(kit.system()).rejections(RejectReason.TOO_LARGE)).isEqualTo(3);
  }

  private List<String> linesWith(String text) {
    return lines.stream().filter(line -> line.contains(text)).toList();
  }

  private static ChangeLog changeLog() {
    ReplicaSpec spec = new ReplicaSpec("logs", new PartitionId(9), ONE, List.of(ONE));
    ReplicaMonitor monitor =
        Monitor.get(kit.system())
            .register(
                Statuses.notRunning(spec, PartitionStatus.State.RESTORING, ""), () -> 0, () -> 0);
    return new ChangeLog("p9/r1", monitor, 0, Configuration.ofVoters(List.of(ONE)));
  }
}
