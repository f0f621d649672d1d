package org.raftactors.cluster.internal.client.projection;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.Token;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.RecoveredMap;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.slf4j.LoggerFactory;

/** A runner takes over a rebuild, which may have begun with a later map than its own. */
class LaggingMapTest implements ProjectedLogs, Target, Target.Rebuilder {
  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString("pekko.actor.provider = local"));
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
  private volatile String offset = "";
  private volatile boolean isNewest;
  private volatile Supplier<CompletionStage<State>> reads = CompletableFuture::new;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1 1 1?2", "v1 2 2?1"})
  void readModel_isKept_untilTheMapIsConfirmed(String stored) throws InterruptedException {
    start(stored);
    assertThat(calls.poll(60, SECONDS)).isEqualTo("ask");
    assertThat(calls.poll(60, SECONDS)).isEqualTo("ask");

    isNewest = true;
    await().atMost(60, SECONDS).until(() -> calls.contains("clear"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void log_hidesTheMessage_whenAReadFailsOrEndsTheRunner(boolean ends) {
    var failure = new IllegalStateException("secret");
    reads =
        () -> {
          if (ends) {
            throw failure;
          }
          return CompletableFuture.failedStage(failure);
        };
    var log = new ListAppender<ILoggingEvent>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(Runner.class);
    Level before = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
    try {
      start("v1 1 1?1");
      await().atMost(60, SECONDS).until(() -> !log.list.isEmpty());
    } finally {
      logger.detachAppender(log);
      logger.setLevel(before);
    }
    ILoggingEvent line = log.list.get(0);
    assertThat(line + ThrowableProxyUtil.asString(line.getThrowableProxy()))
        .doesNotContain("secret")
        .contains("IllegalStateException");
  }

  private void start(String stored) {
    offset = stored;
    kit.spawn(
        Runner.create(
            new Runner.Setup(
                "copy",
                this,
                this,
                Runner.Means.ofApplication(kit.system()),
                1,
                Duration.ofMinutes(10),
                false,
                false,
                (at, cause) -> new IllegalArgumentException(cause),
                any -> {},
                new CompletableFuture<>())));
  }

  @Override
  public Optional<Lineage> lineage() {
    ClusterMap map = RecoveredMap.assumed(new NodeRecord("cluster", 1, Map.of("n1", "store"), ""));
    return Optional.of(new Lineage(map, any -> true, true));
  }

  @Override
  public CompletionStage<Boolean> isNewest(Lineage lineage) {
    calls.add("ask");
    return completedStage(isNewest);
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> replicas(PartitionId partition) {
    return List.of();
  }

  @Override
  public ClusterMarks marks() {
    return new ClusterMarks(List.of("cluster"), false);
  }

  @Override
  public long groupEpoch() {
    return 0;
  }

  @Override
  public CompletionStage<ClusterMarks> groupMarks() {
    throw new AssertionError("a cluster is no group");
  }

  @Override
  public Runnable watch(Runnable listener) {
    return () -> {};
  }

  @Override
  public String load() {
    return offset;
  }

  @Override
  public Commit handle(List<Committed<FollowedCommand>> entries, Consumer<List<String>> suspects) {
    return (expected, next) -> calls.add("handle");
  }

  @Override
  public Optional<Rebuilder> rebuilder() {
    return Optional.of(this);
  }

  @Override
  public Commit clear() {
    return (expected, next) -> calls.add("clear");
  }

  @Override
  public CompletionStage<State> read(PartitionId partition) {
    return reads.get();
  }

  @Override
  public <T> T watchingWrites(Consumer<Token> watcher, Callable<T> work) throws Exception {
    return work.call();
  }
}
