package org.raftactors.cluster.nodesim.judges;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.store.Batch;
import org.raftactors.cluster.nodesim.store.Stored;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.StoredFormats;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The committed writes that one replica, or one copy of a merge's source, has on a disk. They are
 * read from the files and the store of the simulation, without any code of the recovery.
 */
final class HeldLog {

  private static final Pattern JOURNAL = Pattern.compile("([^|]+)\\|(\\d+)\\|(\\d+)");
  private static final Pattern SNAPSHOT = Pattern.compile(".*/c-([^/]+)/(\\d+)/(\\d+)/[^/]+");

  record Bytes(ByteBuffer all) implements SnapshotStore.Content {
    @Override
    public long size() {
      return all.limit();
    }

    @Override
    public int read(long position, ByteBuffer into) {
      int length = (int) Math.min(into.remaining(), size() - position);
      into.put(all.slice((int) position, length));
      return length == 0 ? -1 : length;
    }

    @Override
    public void close() {}
  }

  private final String name;
  private final ClusterHistory cluster;
  private final PartitionId partition;
  private final Map<String, String> values = new TreeMap<>();
  private long snapshotIndex;
  private long snapshotGeneration = 1;
  private @Nullable KeyRange snapshotRange;

  private HeldLog(String name, ClusterHistory cluster, PartitionId partition) {
    this.name = name;
    this.cluster = cluster;
    this.partition = partition;
  }

  /** Reads all that a stopped machine has of a cluster, and of the clusters before a recovery. */
  static List<HeldLog> on(Site site, Machine machine, ClusterHistory history) {
    Map<String, HeldLog> logs = new TreeMap<>();
    try {
      for (String file : machine.disk().files("/")) {
        if (file.endsWith(".snapshot")) {
          readSnapshot(machine, file, history, logs);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Batch last =
        site.stores()
            .lastBatch(machine.disk().readOnlyPath(NodeConfiguration.DIRECTORY))
            .orElseThrow();
    for (String journal : last.contents().journals("")) {
      Matcher id = JOURNAL.matcher(journal);
      if (id.matches() && !id.group(2).equals("0") && history.knows(id.group(1))) {
        PartitionId partition = new PartitionId(Long.parseLong(id.group(2)));
        logs.computeIfAbsent(
                journal,
                any -> new HeldLog(journal + " on " + machine, history.of(id.group(1)), partition))
            .readEntries(last.contents().events(journal), initialRange(site, partition));
      }
    }
    return new ArrayList<>(logs.values());
  }

  private static void readSnapshot(
      Machine machine, String file, ClusterHistory history, Map<String, HeldLog> logs)
      throws IOException {
    Bytes bytes = new Bytes(ByteBuffer.wrap(machine.disk().read(file)));
    ForeignSnapshot snapshot = ForeignSnapshot.open(file, bytes);
    PartitionId partition = snapshot.header().partition();
    String cluster = snapshot.header().clusterId();
    if (partition.equals(Majorities.SYSTEM) || !history.knows(cluster)) {
      return;
    }
    Matcher path = SNAPSHOT.matcher(file);
    String id = path.matches() ? cluster + "|" + path.group(2) + "|" + path.group(3) : file;
    HeldLog log =
        logs.computeIfAbsent(
            id, any -> new HeldLog(id + " on " + machine, history.of(cluster), partition));
    long index = snapshot.header().base().position().index();
    if (index > log.snapshotIndex) {
      log.snapshotIndex = index;
      log.snapshotGeneration = snapshot.header().base().configuration().fence().generation();
      log.snapshotRange = snapshot.exactlyOnceState(0).range().map(KeyRange::of).orElse(null);
      log.values.clear();
      log.values.putAll(Ledger.read(ForeignSnapshot.open(file, bytes).state()));
    }
  }

  private void readEntries(List<Stored> events, Predicate<String> initialRange) {
    NavigableMap<Long, LogEntry> entries = new TreeMap<>();
    for (Stored stored : events) {
      Written event = StoredFormats.event(stored.payload().bytes());
      if (event.ended()) { // The replica has left its partition, and is being deleted.
        values.clear();
        return;
      }
      entries.tailMap(event.previous().index(), false).clear();
      entries.headMap(event.base().position().index(), true).clear();
      event.entries().forEach(entry -> entries.put(entry.index(), entry));
    }
    Predicate<String> range = snapshotRange == null ? initialRange : snapshotRange::contains;
    long generation = snapshotGeneration;
    for (long index = snapshotIndex + 1; entries.containsKey(index); index++) {
      LogEntry entry = entries.get(index);
      if (Attachment.of(entry) instanceof Attachment.Absorb) {
        return; // RangeChoice: without a later snapshot, a log ends before its merge.
      } else if (Attachment.of(entry) instanceof Attachment.Split split) {
        range = KeyRange.of(split.kept())::contains;
      }
      if (entry.kind() == EntryKind.CONFIGURATION) {
        generation = entry.configuration().fence().generation();
      }
      for (var write : cluster.valuesAt(generation, index, entry.term()).entrySet()) {
        String key = write.getKey();
        if (SecondLedger.has(key) ? cluster.isNamedOwner(partition, key) : range.test(key)) {
          values.put(write.getKey(), write.getValue());
        }
      }
    }
  }

  private static Predicate<String> initialRange(Site site, PartitionId partition) {
    KeySpace space = new KeySpace((int) site.shape().settings().get("raft-actors.node.partitions"));
    return key -> space.initialPartition(space.position(key)).equals(partition);
  }

  PartitionId partition() {
    return partition;
  }

  String value(String key) {
    return values.getOrDefault(key, "");
  }

  /**
   * Tells whether this log is a later state of another log's partition, and has given a key away in
   * a way that cannot be undone: before its snapshot, or in an earlier recovery.
   */
  boolean hasGivenAway(String key, HeldLog other) {
    if (!partition.equals(other.partition) || cluster.recoveries() < other.cluster.recoveries()) {
      return false;
    }
    KeyRange recovered = cluster.recoveredRanges().get(partition);
    return (recovered != null && !recovered.contains(key))
        || (snapshotRange != null
            && !snapshotRange.contains(key)
            && (cluster != other.cluster || snapshotIndex > other.snapshotIndex));
  }

  @Override
  public String toString() {
    return name;
  }
}
