package org.raftactors.cluster.scenarios.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Committed;
import org.raftactors.LogEvent;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftStreams;
import org.raftactors.RangeChange;
import org.raftactors.RangeChangedException;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.internal.commands.backup.BackupFile;

/** A slow consumer follows a key into a child and back. */
@Tag("release")
@Tag("nodes")
class ReshapedStreamsTest {

  @TempDir private Path directory = Path.of("");

  private final List<String> seen = new ArrayList<>();

  /** Takes one element; returns its change, or null after it has noted its commands. */
  private @Nullable RangeChange take(SinkQueueWithCancel<LogEvent<String>> stream) {
    LogEvent<String> event = done(stream.pull()).orElseThrow();
    if (event instanceof Committed<String> entry) {
      seen.addAll(entry.commands());
      return null;
    }
    return ((LogEvent.RangeChanged<String>) event).change();
  }

  private RangeChange untilChange(SinkQueueWithCancel<LogEvent<String>> stream) {
    RangeChange change = null;
    while (change == null) {
      change = take(stream);
    }
    return change;
  }

  @Test
  void streamsBackupsAndLeaderWork_findAChild_afterARestart() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "a")) {
      ClusterPartitions partitions = cluster.up("a").node().cluster().partitions();
      cluster.awaitReady();
      done(partitions.whenDone(granted(() -> partitions.splitAt("k"))));
      Token start = new Token(partitions.ownerOf("k").id(), 2, 1, 1);
      cluster.put("a", "k", "1");
      cluster.down("a");

      RealCluster.Running at = cluster.up("a");
      RaftStreams<String> streams = at.node().streams(Register.APPLICATION);
      var first =
          at.started().thenCompose(any -> streams.after(start).runWith(Sink.head(), at.system()));

      var backup = at.started().thenApply(any -> at.node().backup(LONG));
      Set<PartitionId> working = ConcurrentHashMap.newKeySet();
      at.node()
          .leaders()
          .run(
              "work",
              leadership -> {
                working.add(leadership.partition());
                return Behaviors.empty();
              });
      assertThat(done(first).commands()).containsExactly("k=1");
      try (InputStream stream = done(backup)) {
        assertThat(BackupFile.write(stream, directory.resolve("backup")).parts()).hasSize(3);
      }
      await().atMost(LONG).until(() -> working.size() == 3);
      assertThatThrownBy(() -> done(streams.fromStart(new PartitionId(99)).run(at.system())))
          .hasRootCauseInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void consumer_getsEachCommandOfAKey_acrossASplitAndAMerge() {
    try (RealCluster cluster = new RealCluster(directory, "a")) {
      RealCluster.Running at = cluster.up("a", "raft-actors.reshaping.give-up-after = 10m");
      cluster.awaitReady();
      ClusterPartitions partitions = at.node().cluster().partitions();
      RaftStreams<String> streams = at.node().streams(Register.APPLICATION);
      var oneByOne = Sink.<LogEvent<String>>queue().withAttributes(Attributes.inputBuffer(1, 1));
      PartitionId first = at.node().partitionFor("k");
      var parent = streams.eventsFromStart(first).runWith(oneByOne, at.system());
      cluster.put("a", "k", "0");

      PartitionChange splitting = granted(() -> partitions.splitAt("k"));
      RangeChange split = untilChange(parent);
      assertThat(split.keys().orElseThrow().contains("k")).isTrue();
      Token start = split.childStart().orElseThrow();
      var child = streams.eventsAfter(start).runWith(oneByOne, at.system());
      assertThat(done(partitions.whenDone(splitting))).isInstanceOf(PartitionChange.Done.class);
      for (int i = 1; i <= 6; i++) {
        cluster.put("a", "k", String.valueOf(i));
      }
      assertThat(take(child)).isNull(); // so it holds the log

      PartitionChange merging = granted(() -> partitions.merge(first, start.partition()));
      RangeChange absorbed = untilChange(parent);
      cluster.put("a", "k", "7");
      assertThat(absorbed.follows(start)).isFalse();
      await().atMost(LONG).until(() -> cluster.status("a", start.partition()).readersBehind());
      assertThat(absorbed.follows(untilChange(child).token())).isTrue();
      assertThat(take(parent)).isNull();

      assertThat(seen.stream().distinct())
          .containsExactly("k=0", "k=1", "k=2", "k=3", "k=4", "k=5", "k=6", "k=7");
      assertThat(done(partitions.whenDone(merging))).isInstanceOf(PartitionChange.Done.class);
      assertThatThrownBy(() -> done(child.pull()))
          .hasRootCauseInstanceOf(PartitionGoneException.class);
      assertThatThrownBy(() -> done(streams.after(split.token()).run(at.system())))
          .hasRootCauseInstanceOf(RangeChangedException.class);
    }
  }
}
