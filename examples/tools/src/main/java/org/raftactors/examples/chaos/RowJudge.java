package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.raftactors.examples.process.Reply;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Checks that ended replicas have left nothing in the state stores. It stops each node in order and
 * reads the database itself, so it does not depend on the bookkeeping that it judges.
 *
 * <p>The rows are a cache, so a node whose folder {@code state} is damaged must rebuild every
 * replica. Only {@code damage} and {@code full} excuse a replica's restart after a {@code
 * StorageFailure}.
 *
 * <p>This check follows a restart, so it misses rows that each start deletes. It does not count the
 * rows of a node with a failed replica.
 */
final class RowJudge {

  /** A node that has just started may still be deleting a replica whose end it had missed. */
  private static final int LOOKS = 3;

  private static final long PAUSE_MILLIS = 15_000;

  /**
   * The first byte of the name of a replica's record, which "cluster|partition|replica" follows.
   */
  private static final byte RECORD = 1;

  /** The first byte of a row's name. The next four bits are zero in a row of the application. */
  private static final byte ROW = 2;

  /** The name of the row with a key's value, which is the end of the row's name in the database. */
  private static final byte VALUE = 'v';

  /**
   * The replicas that a node runs.
   *
   * @param partitions their partitions
   * @param keys the sum of their keys, or empty if a failed replica cannot count its keys
   */
  record Running(Set<Long> partitions, OptionalLong keys) {}

  /**
   * The contents of a state store.
   *
   * @param records the partition of each record
   * @param values the number of rows with a value
   */
  record Stored(List<Long> records, long values) {}

  private final ChaosCluster cluster;
  private final Waiting waiting;
  private final Findings findings;

  RowJudge(ChaosCluster cluster, Waiting waiting, Findings findings) {
    this.cluster = cluster;
    this.waiting = waiting;
    this.findings = findings;
  }

  /** Judges all nodes, which run again afterwards, and returns the number of their values. */
  long judge() throws IOException, InterruptedException {
    long values = 0;
    for (ChaosNode node : cluster.expected()) {
      try {
        values += judge(node);
      } catch (RocksDBException e) {
        // Damage can hide in rows that are deleted, and that the node therefore never reads.
        findings.doubt("the state store of " + node + " cannot be read: " + e.getMessage());
      }
    }
    return values;
  }

  private long judge(ChaosNode node) throws IOException, InterruptedException, RocksDBException {
    for (int look = 1; ; look++) {
      Optional<Running> running = waiting.value("the digests of " + node, () -> running(node));
      if (running.isEmpty()) {
        findings.doubt(node + " does not count its keys");
        return 0;
      }
      Stored stored = stopAndRead(node);
      List<String> problems = compare(running.get(), stored);
      if (problems.isEmpty() || look == LOOKS) {
        findings.violations("the state store of " + node + " does not fit its replicas", problems);
        return stored.values();
      }
      waiting.pass(PAUSE_MILLIS);
    }
  }

  private Optional<Running> running(ChaosNode node) {
    Optional<JsonNode> statuses = cluster.partitions(node);
    Set<Long> partitions = new TreeSet<>();
    long keys = 0;
    boolean hasFailed = false;
    for (JsonNode status : statuses.orElse(NullNode.instance)) {
      partitions.add(status.get("id").asLong());
      if (node.isDamaged() && status.get("state").asText().equals("failed")) {
        hasFailed = true;
      } else {
        Reply digest = cluster.digest(node, status.get("id").asInt());
        if (digest.status() != 200) {
          return Optional.empty();
        }
        keys += digest.json().get("keys").asLong();
      }
    }
    OptionalLong counted = hasFailed ? OptionalLong.empty() : OptionalLong.of(keys);
    return statuses.map(any -> new Running(partitions, counted));
  }

  private Stored stopAndRead(ChaosNode node)
      throws IOException, InterruptedException, RocksDBException {
    var unused = node.terminate();
    try {
      return read(node.stateDatabase());
    } finally {
      node.mayRun();
      if (!waiting.until("all nodes to be ready", cluster::allReady)) {
        findings.violation("not all nodes are ready after a clean restart of " + node);
      }
    }
  }

  private static Stored read(Path database) throws RocksDBException {
    List<Long> records = new ArrayList<>();
    long values = 0;
    if (Files.isDirectory(database)) {
      try (RocksDB rocks = RocksDB.openReadOnly(database.toString());
          RocksIterator entries = rocks.newIterator()) {
        for (entries.seekToFirst(); entries.isValid(); entries.next()) {
          byte[] name = entries.key();
          if (name[0] == RECORD) {
            String replica = new String(name, StandardCharsets.UTF_8);
            records.add(Long.parseLong(replica.split("\\|", -1)[1]));
          } else if (name[0] == ROW && name[1] >> 4 == 0 && name[name.length - 1] == VALUE) {
            values++;
          }
        }
        entries.status();
      }
    }
    return new Stored(records, values);
  }

  static List<String> compare(Running running, Stored stored) {
    List<String> problems = new ArrayList<>();
    Set<Long> unclaimed = new TreeSet<>(running.partitions());
    for (long partition : stored.records()) {
      if (!unclaimed.remove(partition)) {
        problems.add("it has the record of an ended replica of partition " + partition);
      }
    }
    long keys = running.keys().orElse(stored.values());
    if (keys != stored.values()) {
      problems.add("it has %d values, but the replicas have %d".formatted(stored.values(), keys));
    }
    return problems;
  }
}
