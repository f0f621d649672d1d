package org.raftactors.cluster.scenarios.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.LogCompactedException;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.ProjectionGapException;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.cluster.internal.client.projection.Runner;
import org.raftactors.cluster.scenarios.streams.MemoryOffsets.Fault;
import org.raftactors.internal.support.monitoring.LogText;
import org.slf4j.LoggerFactory;

/** The runner of projections on one node with two partitions. */
@Tag("release")
@Tag("nodes")
@SuppressWarnings("NullAway.Init") // Each test starts its own node.
class RaftProjectionTest {
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  @TempDir private Path directory = Path.of("");

  private final MemoryOffsets store = new MemoryOffsets();
  private final List<String> written = new ArrayList<>();
  private volatile boolean broken;
  private RealCluster cluster;
  private RealCluster.Running at;
  private ClusterPartitions partitions;

  private void up(String... settings) {
    cluster = new RealCluster(directory, "a");
    at =
        cluster.up(
            "a", "raft-actors.reshaping.give-up-after = 10m\n" + String.join("\n", settings));
    cluster.awaitReady();
    partitions = at.node().cluster().partitions();
  }

  @AfterEach
  void down() {
    cluster.close();
  }

  private RaftProjection<String, String, String, List<String>> projection(
      RaftClient<String, String, String> client) {
    return RaftProjection.of(
        "audit",
        client,
        store,
        (lines, entries) -> {
          entries.forEach(entry -> lines.addAll(entry.commands()));
          if (broken) {
            throw new IOException("the handler fails");
          }
        });
  }

  private RaftProjection.Running start() {
    return projection(at.client()).withBatchSize(3).start(at.system());
  }

  private String keyOf(PartitionId partition) {
    return IntStream.range(0, 999)
        .mapToObj(number -> "k" + number)
        .filter(key -> at.node().partitionFor(key).equals(partition))
        .findFirst()
        .orElseThrow();
  }

  private void write(RaftClient<String, String, String> client, String key, int times) {
    try (RaftSession<String, String> session = client.renewingSession()) {
      for (int i = 0; i < times; i++) {
        written.add(key + "=" + written.size());
        Tally.committed(session.propose(key, written.get(written.size() - 1), LONG));
      }
    }
  }

  private void write(String key, int times) {
    write(at.client(), key, times);
  }

  private void carryOut(Supplier<CompletionStage<PartitionChange>> change) {
    assertThat(done(partitions.whenDone(granted(change)))).isInstanceOf(PartitionChange.Done.class);
  }

  private void awaitAllInOrder() {
    await().atMost(LONG).until(() -> store.data().size() >= written.size());
    assertThat(store.data()).isEqualTo(written);
  }

  @Test
  void runner_holdsAllLogs_untilItHasLoadedItsOffset() {
    up();
    String key = keyOf(P2);
    write(key, 3);
    store.down = true;
    RaftProjection.Running runner = start();
    await().atMost(LONG).until(() -> runner.lastFailure().isPresent());
    PartitionChange merge = granted(() -> partitions.merge(P1, P2));
    await().atMost(LONG).until(() -> at.node().partitionFor(key).equals(P1));
    write(key, 3);
    assertThat(cluster.status("a", P2).readersBehind()).isTrue();

    store.down = false;
    awaitAllInOrder();
    assertThat(done(partitions.whenDone(merge))).isInstanceOf(PartitionChange.Done.class);
  }

  @Test
  void laggingProjection_getsAllOfAChildThatIsMergedAway_acrossARestart() {
    up();
    String key = keyOf(P1);
    write(key, 1);
    RaftProjection.Running first = start();
    awaitAllInOrder();
    broken = true;
    write(key, 4);
    await().atMost(LONG).until(() -> first.lastFailure().isPresent());

    carryOut(() -> partitions.splitAt(key));
    PartitionId child = at.node().partitionFor(key);
    write(key, 10);
    PartitionChange merge = granted(() -> partitions.merge(P2, child));
    await().atMost(LONG).until(() -> at.node().partitionFor(key).equals(P2));
    write(key, 4);
    assertThat(cluster.status("a", child).readersBehind()).isTrue();
    assertThat(first.lastFailure().orElseThrow()).hasMessage("the handler fails");
    done(first.stop());

    broken = false;
    RaftProjection.Running second = start();
    awaitAllInOrder();
    assertThat(done(partitions.whenDone(merge))).isInstanceOf(PartitionChange.Done.class);
    write(key, 1);
    awaitAllInOrder();
    assertThat(store.offset()).doesNotContain(" " + child.value() + ".");
    assertThat(second.lastFailure()).isEmpty();
  }

  @Test
  void commands_areHandledOnce_despiteARivalAndAFailingStore() {
    up();
    store.faults.addAll(
        List.of(Fault.LOAD, Fault.BEFORE_COMMIT, Fault.AFTER_COMMIT, Fault.AFTER_COMMIT));
    var projection = projection(at.client()).withBatchSize(3);
    RaftProjection.Running first = projection.start(at.system());
    write("k", 5);
    awaitAllInOrder();
    assertThat(store.faults).isEmpty();

    projection.start(at.system());
    await()
        .atMost(LONG)
        .until(
            () -> {
              write("k", 1);
              return store.conflicts.get() > 1;
            });
    done(first.stop());
    write("k", 1);
    awaitAllInOrder();
  }

  @Test
  void runner_warnsOfARival_unlessItsOffsetWasDeleted() {
    Logger logger = (Logger) LoggerFactory.getLogger(Runner.class);
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    var log =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    log.start();
    logger.addAppender(log);
    try {
      up();
      start();
      write("k", 1);
      awaitAllInOrder();
      String earlier = store.offset();

      store.overwrite("");
      write("k", 1);
      await().atMost(LONG).until(() -> store.data().contains("k=1"));
      assertThat(lines).noneMatch(line -> line.contains("another runner"));

      store.overwrite(earlier);
      write("k", 1);
      await().atMost(LONG).until(() -> store.data().contains("k=2"));
      assertThat(lines).anyMatch(line -> line.contains("another runner"));
    } finally {
      logger.detachAppender(log);
    }
  }

  @Test
  void compactedLog_endsTheRunner_unlessItCanRebuild() {
    up("raft-actors.partition { log-kept-entries = 1, log-kept-bytes = 1 }");
    String key = keyOf(P1);
    await()
        .atMost(LONG)
        .until(
            () -> {
              write(key, 1);
              done(at.node().takeSnapshot(P1, LONG));
              return cluster.status("a", P1).snapshots().baseIndex() > 0;
            });
    assertThatThrownBy(() -> done(start().whenEnded()))
        .hasCauseInstanceOf(ProjectionGapException.class)
        .hasRootCauseInstanceOf(LogCompactedException.class)
        .cause()
        .extracting(LogText::redact)
        .asString()
        .contains("withRebuild");
    assertThat(store.data()).isEmpty();

    projection(at.client())
        .withRebuild(
            key,
            new RaftProjection.Rebuild<>() {
              @Override
              public void clear(List<String> lines) {
                lines.add("cleared");
              }

              @Override
              public void load(List<String> lines, String state) {
                lines.add(state);
              }
            })
        .start(at.system());
    String state = String.valueOf(written.size() - 1);
    written.clear();
    written.addAll(List.of("cleared", state, "(none)"));
    awaitAllInOrder();
    write(key, 2);
    awaitAllInOrder();

    store.overwrite("v1 9 9?2"); // No map of this cluster will ever have that partition.
    write(key, 1);
    await().atMost(LONG).until(() -> store.data().lastIndexOf("cleared") > 0);
  }

  @Test
  void runner_endsWithoutSkipping_ifALogWasMergedAwayUnread() {
    up();
    String key = keyOf(P2);
    write(key, 1);
    carryOut(() -> partitions.merge(P1, P2));
    write(key, 1);
    assertThatThrownBy(() -> done(start().whenEnded()))
        .hasCauseInstanceOf(ProjectionGapException.class)
        .hasRootCauseInstanceOf(PartitionGoneException.class);
    assertThat(store.data()).isEmpty();

    store.overwrite("1.1.2.7");
    assertThatThrownBy(() -> done(start().whenEnded()))
        .hasMessageContaining("\"1.1.2.7\" is not an offset");
  }

  @Test
  void projection_followsOnlyTheApplicationOfItsClient() {
    cluster = new RealCluster(directory, "a");
    at = cluster.up("a", NamedApplication.of("jobs", 2, Register.APPLICATION));
    start();
    RaftClient<String, String, String> main = at.node().client(Register.APPLICATION);
    MemoryOffsets ofMain = new MemoryOffsets();
    RaftProjection.of("main", main, ofMain, (lines, all) -> lines.addAll(all.get(0).commands()))
        .withBatchSize(1)
        .start(at.system());
    write("job", 2);
    Tally.committed(main.propose("k", "k=main", LONG));
    write("job", 2);
    // P1 or P2 has only the entry of its election. Its token must pass that entry, too.
    await()
        .atMost(LONG)
        .until(() -> ofMain.offset().matches("v1 \\d+ \\S+( \\d\\.1\\.[1-9]\\S+){2}"));

    awaitAllInOrder();
    await().atMost(LONG).until(() -> !ofMain.data().isEmpty());
    assertThat(ofMain.data()).containsExactly("k=main");
  }

  @Test
  void partitionByName_isFollowedFromItsCreationToItsRemoval() {
    up();
    RaftProjection.Running running = start();
    write("k", 1);
    awaitAllInOrder();
    done(partitions.whenDone(done(partitions.create("jobs"))));
    PartitionId jobs = new PartitionId(3);
    write(at.client().forPartition(jobs), "k", 3);
    carryOut(() -> partitions.remove("jobs"));
    awaitAllInOrder();
    await().atMost(LONG).until(() -> !store.offset().contains(" 3."));
    write("k", 1);
    awaitAllInOrder();

    cluster.down("a");
    assertThat(done(running.whenEnded())).isNotNull();
  }
}
