package org.raftactors.cluster.scenarios.disks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.fixtures.Chronicle;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.StoppedStore;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;

/** The directory that a real node has left, whole and damaged. */
@Tag("release")
@Tag("nodes")
class NodeDataTest {

  private static final PartitionId FIRST = new PartitionId(1);
  private static final Codec<String> COMMANDS = Register.APPLICATION.codecs().command();

  /** The state of the running replica at each index. */
  private static final Map<Long, String> PAST = new ConcurrentHashMap<>();

  private static final Map<String, Long> INDEXES = new ConcurrentHashMap<>();

  @TempDir static Path source;
  private static String clusterId = "";
  @TempDir Path directory;

  /** Its state depends on all that a replica tells of an entry. */
  private static Chronicle machine(Map<Long, String> past) {
    return new Chronicle(past) {
      @Override
      public synchronized String apply(ApplyContext context, String command) {
        INDEXES.putIfAbsent(command, context.index());
        return super.apply(
            context, command + context.timestamp() + context.term() + context.random().nextLong());
      }
    };
  }

  @BeforeAll
  static void run() {
    try (RealCluster cluster = new RealCluster(source, "n1")) {
      RealCluster.Running node =
          cluster.up(
              "n1",
              RaftApplication.of(Register.APPLICATION.codecs(), partition -> machine(PAST)),
              "raft-actors.node.partitions = 1",
              "raft-actors.partition.log-kept-entries = 1",
              "raft-actors.persistence.rocksdb.store.compression = none");
      cluster.awaitReady();
      clusterId = done(node.started()).clusterId();
      for (int i = 10; i < 50; i++) {
        // A test expects a command at every index, and ids could add entries without one.
        cluster.putWithoutId("n1", "key", "text" + i);
        if (i % 10 == 0) {
          assertThat(done(node.node().takeSnapshot(FIRST, LONG)))
              .isInstanceOf(SnapshotResult.Taken.class);
        }
      }
      // The log is in its final state once the fourth snapshot has replaced the second.
      long second = Objects.requireNonNull(INDEXES.get("key=text20"));
      await()
          .atMost(LONG)
          .until(() -> cluster.status("n1", FIRST).snapshots().baseIndex() > second);
    }
  }

  @BeforeEach
  void copy() throws IOException {
    Path from = source.resolve("n1");
    for (Path file : files(from, "")) {
      Path to = directory.resolve(from.relativize(file));
      Files.createDirectories(to.getParent());
      Files.copy(file, to);
    }
  }

  private static List<Path> files(Path root, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> file.toString().endsWith(suffix))
          .sorted()
          .toList();
    }
  }

  private Map<Path, String> hashes() throws Exception {
    Map<Path, String> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        byte[] bytes = Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file);
        hashes.put(
            file,
            Files.getLastModifiedTime(file)
                + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)));
      }
    }
    return hashes;
  }

  private List<Finding> damage() throws IOException {
    try (NodeData data = NodeData.open(directory)) {
      return data.verify().stream().filter(Finding::isDamage).toList();
    }
  }

  private Path change(String suffix, String text) throws IOException {
    for (Path file : files(directory, suffix)) {
      String content = Files.readString(file, ISO_8859_1);
      if (content.contains(text)) {
        return Files.writeString(
            file, content.replace(text, text.toUpperCase(Locale.ROOT)), ISO_8859_1);
      }
    }
    throw new AssertionError("no file holds " + text);
  }

  @Test
  void everyIndex_givesTheStateOfTheRunningReplica_withoutAChangedByte() throws Exception {
    Files.createFile(files(directory, ".snapshot").get(0).resolveSibling("1.writing_1.draft"));
    Map<Path, String> before = hashes();
    try (NodeData data = NodeData.open(directory)) {
      assertThat(data.verify()).isEmpty();
      assertThat(data.nodeId()).isEqualTo(new NodeId("n1"));
      assertThat(data.clusterId()).isEqualTo(clusterId);
      ReplicaData replica = data.replica(data.partitionOf("key"));
      assertThat(data.placement()).containsEntry(FIRST, Map.of(replica.id(), data.nodeId()));
      assertThat(replica.votedFor()).contains(replica.id());
      assertThat(replica.base().index()).isPositive();
      long earliest = replica.earliestIndex().orElseThrow();
      assertThat(replica.commitIndex() - earliest).isGreaterThan(15);
      for (long index = earliest; index <= replica.last().index(); index++) {
        try (PastState<String, String> state =
            replica.asOfUncommitted(index, COMMANDS, partition -> machine(new HashMap<>()))) {
          assertThat(state.query(Chronicle.SUMMARY)).isEqualTo(PAST.get(index));
        }
      }
    }
    assertThat(hashes()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"key=text35", "key=text48"})
  void damagedRecord_isNamedByFilePartitionAndIndex(String command) throws Exception {
    Path file;
    try (StoppedStore store = new StoppedStore(directory)) {
      file = store.damage(command).segment();
    }

    assertThat(damage())
        .allMatch(each -> each.file().equals(file))
        .filteredOn(each -> each.partition().isPresent())
        .singleElement()
        .asString()
        .startsWith(file + ", partition 1, index " + INDEXES.get(command) + ": ")
        .contains("checksum");
  }

  @Test
  void damagedBlock_isNamedByFileAndPartition() throws IOException {
    Path file = change(".segment", "text45");
    assertThat(damage())
        .allMatch(each -> each.file().equals(file))
        .anyMatch(each -> each.partition().equals(Optional.of(FIRST)) && each.index().isPresent());
  }

  @Test
  void damagedSnapshot_isNamedByFilePartitionAndIndex() throws IOException {
    Path file = change(".snapshot", "text40");
    assertThat(damage())
        .singleElement()
        .asString()
        .startsWith(file + ", partition 1, index " + INDEXES.get("key=text40") + ": ");
  }

  @Test
  void filesElsewhere_areMissed_unlessTheirDirectoriesAreNamed(@TempDir Path other)
      throws IOException {
    Path snapshots = Files.move(directory.resolve("snapshots"), other.resolve("snapshots"));
    Files.move(directory.resolve("HIGH-WATER-MARK"), other.resolve("HIGH-WATER-MARK"));
    assertThat(damage().toString()).contains("high-water mark is missing", "no undamaged snapshot");
    try (NodeData data = NodeData.open(directory, Optional.of(snapshots), Optional.of(other))) {
      assertThat(data.verify()).isEmpty();
    }
  }
}
