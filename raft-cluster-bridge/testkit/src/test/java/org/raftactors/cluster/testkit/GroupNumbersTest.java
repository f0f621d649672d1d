package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.slf4j.LoggerFactory;

/** Two replicas of a group that were given the same number. */
@Tag("long")
class GroupNumbersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String CLUSTERED =
      """
      pekko.actor.provider = cluster
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.cluster.jmx.enabled = off
      pekko.cluster.retry-unsuccessful-join-after = 500ms
      pekko.cluster.gossip-interval = 200ms
      pekko.cluster.leader-actions-interval = 200ms
      pekko.coordinated-shutdown.run-by-actor-system-terminate = off
      """;

  private final List<ActorTestKit> kits = new ArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(RaftGroup.class);
  private final CompletableFuture<String> logged = new CompletableFuture<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          if (line.getLevel().equals(Level.ERROR)) {
            logged.complete(line.getFormattedMessage());
          }
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(appender);
    kits.forEach(kit -> ActorTestKit.shutdown(kit.system(), PATIENCE, true));
  }

  private ActorTestKit kit(Path data, String settings) {
    var directory = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    ActorTestKit kit =
        ActorTestKit.create(
            "group",
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.parseMap(directory)));
    kits.add(kit);
    return kit;
  }

  @Test
  void secondActorInOneSystem_leavesTheLogAloneUntilTheFirstHasStopped(@TempDir Path data) {
    ActorTestKit kit = kit(data, "");
    AtomicInteger machines = new AtomicInteger();
    var application =
        RaftApplication.of(
            Notes.APPLICATION.codecs(),
            partition -> {
              machines.incrementAndGet();
              return new Notes();
            });
    var group = RaftGroup.of(kit.system(), "notes", 1, application);
    var first = kit.spawn(group.replica(1));
    assertThat(group.client().propose("key", "key:a", PATIENCE))
        .succeedsWithin(PATIENCE)
        .isInstanceOf(ProposalResult.Committed.class);

    TestProbe<PartitionStatus> status = kit.createTestProbe();
    kit.spawn(group.replica(1)).tell(new Describe(status.ref()));

    assertThat(logged).succeedsWithin(PATIENCE).asString().contains("replica 1", "same log");
    assertThat(machines).hasValue(1);
    kit.stop(first, PATIENCE);
    status.receiveMessage(PATIENCE);
    assertThat(group.client().read("key", "key", ReadLevel.LINEARIZABLE, PATIENCE))
        .succeedsWithin(PATIENCE)
        .isInstanceOfSatisfying(
            ReadResult.Answered.class, answer -> assertThat(answer.result()).isEqualTo("a"));
  }

  @Test
  void numberInTwoSystems_isReportedWithBothAddresses(@TempDir Path data) {
    for (String name : List.of("one", "two")) {
      ActorTestKit kit = kit(data.resolve(name), CLUSTERED);
      kit.spawn(RaftGroup.of(kit.system(), "notes", 3, Notes.APPLICATION).replica(1));
      Cluster.get(kit.system()).manager().tell(Join.create(kits.get(0).system().address()));
    }

    assertThat(logged)
        .succeedsWithin(PATIENCE)
        .asString()
        .contains("replica 1")
        .contains(kits.stream().map(kit -> kit.system().address().toString()).toList());
  }
}
