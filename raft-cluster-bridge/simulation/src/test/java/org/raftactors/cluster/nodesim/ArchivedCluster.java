package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.MemoryStore;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** An {@link ApplicationCluster} with a log archive, and the tools that read this archive. */
final class ArchivedCluster implements AutoCloseable {

  static final String SETTINGS = "raft-actors.log-archive.";

  static final Ledger.Observer UNOBSERVED =
      new Ledger.Observer() {
        @Override
        public void applied(
            PartitionId partition, ApplyContext context, String key, String value) {}

        @Override
        public void restored(PartitionId partition, String key, String value) {}
      };

  static final RaftApplication<String, String, String> LEDGER =
      RaftApplication.of(Ledger.CODECS, partition -> new Ledger(partition, UNOBSERVED));

  final MemoryStore store = new MemoryStore();
  final ApplicationCluster cluster;
  private final Path scratch;

  /** Prepares three nodes, without starting them. */
  ArchivedCluster(Path scratch, Map<String, Object> settings) {
    Map<String, Object> all =
        new TreeMap<>(Map.of(SETTINGS + "directory", "memory", SETTINGS + "every", "2s"));
    all.putAll(settings);
    this.scratch = scratch;
    this.cluster = new ApplicationCluster(3, all);
    cluster.site.machines().forEach(machine -> machine.useArchive(store));
    cluster.site.onNewMachine(machine -> machine.useArchive(store));
  }

  /** Waits for a point whose round has begun after this call. */
  void awaitPoint() {
    for (int i = 0; i < 2; i++) {
      long before = storedPoints();
      cluster.until("a restore point", () -> storedPoints() > before);
    }
  }

  /** Demands a point through a node that is not the archiver, and waits for it. */
  Instant demandPoint(boolean newBases) {
    NodeProcess at = otherThanTheArchiver().process();
    PointRequest request =
        cluster.call(at, () -> PointRequest.of(at.system(), newBases)).orElseThrow();
    for (int left = 100; left > 0 && cluster.call(at, request::poll).isEmpty(); left--) {
      cluster.pass(1);
    }
    return cluster
        .call(at, request::poll)
        .orElseThrow(() -> new AssertionError(request.obstacle()));
  }

  List<String> logged(String part) {
    return cluster.world.trace().lines().stream().filter(line -> line.contains(part)).toList();
  }

  long storedPoints() {
    return cluster.site.serving().stream()
        .mapToLong(each -> Monitor.get(each.process().system()).total(Counter.ARCHIVE_POINTS))
        .sum();
  }

  Machine archiver() {
    return cluster.site.serving().stream()
        .filter(each -> SystemLeadership.bySample(each.process().system()))
        .findFirst()
        .orElseThrow();
  }

  Machine otherThanTheArchiver() {
    return cluster.site.serving().stream()
        .filter(each -> !each.equals(archiver()))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the findings about the archive, each with its code and its text. */
  List<String> alarms() {
    return cluster.ask(node -> node.cluster().explain()).findings().stream()
        .filter(each -> each.code().startsWith("log-archive"))
        .map(each -> each.code() + ": " + each.text())
        .toList();
  }

  LogArchive archive() throws IOException {
    return LogArchive.in(store, any -> true, progress -> {}).values().iterator().next();
  }

  LogArchive.Means means() {
    return new LogArchive.Means(name -> Optional.of(LEDGER), scratch);
  }

  /** Restores a point, and returns the values of all keys in it. */
  Map<String, String> values(Optional<Instant> at, boolean uneven) throws IOException {
    Path file = scratch.resolve("backup");
    archive().restore(at, uneven, means(), file, new Verification(false));
    Map<String, String> values = new TreeMap<>();
    BackupFile.read(
        file,
        (header, state) ->
            Ledger.read(state)
                .forEach((key, value) -> assertThat(values.put(key, value)).isNull()));
    Files.delete(file);
    try (Stream<Path> left = Files.walk(scratch)) {
      assertThat(left.filter(Files::isRegularFile)).isEmpty();
    }
    return values;
  }

  /** Checks that all keys have one value in the last point. */
  void assertLatest(String value) throws IOException {
    assertThat(values(Optional.empty(), false))
        .containsOnlyKeys(ApplicationCluster.KEYS)
        .allSatisfy((key, found) -> assertThat(found).as(key).isEqualTo(value));
  }

  void write(String entry) {
    cluster.write(cluster.any(), ApplicationCluster.KEYS, entry);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
