package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;

/**
 * Counts the work of a node's process since its start. Unlike times, these counts hardly depend on
 * the machine. A thread that has ended keeps the counts of its last reading.
 */
final class Costs {
  private static final Path PROCESS = Path.of("/proc/self");

  private final ActorSystem<?> system;
  private final Map<Long, Long> bytes = new HashMap<>();
  private final Map<Path, Long> wakeUps = new HashMap<>();

  Costs(ActorSystem<?> system) {
    this.system = system;
  }

  synchronized ObjectNode read() throws IOException {
    Monitor monitor = Monitor.get(system);
    RocksDbCounters store = RocksDbStores.get(system).open().counters();
    ObjectNode counts = JsonNodeFactory.instance.objectNode();
    counts
        .put("bytes", allocatedBytes())
        .put("client_messages", monitor.total(Counter.CLIENT_MESSAGES))
        .put("peer_messages", monitor.total(Counter.PEER_MESSAGES))
        .put("own_messages", monitor.total(Counter.INTERNAL_MESSAGES))
        .put("events", store.records())
        .put("syncs", store.syncs());
    if (Files.exists(PROCESS)) {
      counts
          .put("wake_ups", wakeUps())
          .put("read_calls", Machine.number(PROCESS.resolve("io"), "syscr:"))
          .put("write_calls", Machine.number(PROCESS.resolve("io"), "syscw:"));
    }
    return counts;
  }

  private long allocatedBytes() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (long id : threads.getAllThreadIds()) {
      bytes.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
    }
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  private long wakeUps() throws IOException {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROCESS.resolve("task"))) {
      for (Path thread : threads) {
        wakeUps.merge(thread, wakeUpsOf(thread), Math::max);
      }
    }
    return wakeUps.values().stream().mapToLong(Long::longValue).sum();
  }

  private static long wakeUpsOf(Path thread) {
    try {
      return Machine.number(thread.resolve("status"), "voluntary_ctxt_switches:");
    } catch (IOException ended) {
      return 0;
    }
  }
}
