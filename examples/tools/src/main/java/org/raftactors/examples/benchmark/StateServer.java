package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.kv.EmbeddedKv;
import org.raftactors.internal.support.monitoring.Monitor;

/** One node of the scenario {@code state}. A failed request fails the whole measurement. */
final class StateServer {

  private static final PartitionId FIRST = new PartitionId(1);
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long POLL_MILLIS = 200;
  private static final int STARTS_IN_FLIGHT = 256;

  private final ActorSystem<Void> system;
  private final EmbeddedKv store;
  private final KvLoad load;
  private final RaftNode node;
  private final ClusterPartitions partitions;

  private StateServer(ActorSystem<Void> system) {
    this.system = system;
    store = new EmbeddedKv(system);
    load = new KvLoad(store);
    node = RaftNode.get(system);
    partitions = node.cluster().partitions();
  }

  /**
   * Runs one node.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if the node cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    StateServer server =
        new StateServer(
            ActorSystem.create(
                Behaviors.empty(), "benchmark", BenchmarkServer.configuration(arguments)));
    sayings.say("ready");
    sayings.obey(
        words -> sayings.inBackground(same -> sayings.say("done " + server.obey(same)), words));
  }

  private synchronized ObjectNode obey(List<String> words) throws Exception {
    int[] n = words.stream().skip(1).mapToInt(Integer::parseInt).toArray();
    return switch (words.get(0)) {
      case "fill" -> load.fill(n[0], n[1], n[2]);
      case "write" -> load.write(n[0], n[1], n[2], n[3]);
      case "read" -> load.read(n[0], n[1], n[2], n[3]);
      case "quiet" -> load.waits(later(n[1] * 1_000L), n[0], key -> true);
      case "split" -> split(n[0]);
      case "merge" -> merge();
      case "answer" -> answer();
      case "sleep" -> sleep();
      case "heap" -> heap();
      case "stop" -> stop();
      default -> throw Sayings.unknown(words);
    };
  }

  /** Writes until a second after the split, because keys may still wait at its end. */
  private ObjectNode split(int rate) {
    CompletableFuture<?> end =
        CompletableFuture.runAsync(() -> change(partitions, () -> partitions.split(FIRST)))
            .thenCompose(done -> later(1_000));
    return load.waits(end, rate, key -> node.partitionFor(key).equals(FIRST));
  }

  private ObjectNode merge() {
    PartitionId child = partitions.list().get(1).id();
    change(partitions, () -> partitions.merge(FIRST, child));
    return figures();
  }

  /** Asks again while an earlier change is being finished. */
  static void change(
      ClusterPartitions partitions, Supplier<CompletionStage<PartitionChange>> request) {
    long start = System.nanoTime();
    while (true) {
      PartitionChange end =
          request.get().thenCompose(partitions::whenDone).toCompletableFuture().join();
      if (end instanceof PartitionChange.Done) {
        return;
      }
      pause(start, end.toString());
    }
  }

  /** Returns when every partition has answered a read. */
  private ObjectNode answer() {
    List<String> keys = keyOfEachPartition();
    return Callers.withoutRetries(
        STARTS_IN_FLIGHT, i -> i < keys.size(), i -> store.get(keys.get((int) i)));
  }

  /** Writes a key of each partition, and returns when all partitions sleep. */
  private ObjectNode sleep() {
    List<String> keys = keyOfEachPartition();
    ObjectNode figures =
        Callers.withoutRetries(
            STARTS_IN_FLIGHT,
            i -> i < keys.size(),
            i -> store.put(keys.get((int) i), new byte[16]));
    Monitor monitor = Monitor.get(system);
    BooleanSupplier allSleep =
        () ->
            node.partitionIds().stream()
                .allMatch(id -> monitor.replica(id).filter(it -> it.status().asleep()).isPresent());
    long start = System.nanoTime();
    while (!allSleep.getAsBoolean()) {
      pause(start, "not all partitions sleep");
    }
    return figures;
  }

  private List<String> keyOfEachPartition() {
    Map<PartitionId, String> keys = new HashMap<>();
    int count = node.partitionIds().size();
    for (long i = 0; keys.size() < count; i++) {
      keys.putIfAbsent(node.partitionFor(KvLoad.key(i)), KvLoad.key(i));
    }
    return List.copyOf(keys.values());
  }

  private static ObjectNode heap() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    double mebibytes = memory.getHeapMemoryUsage().getUsed() / (double) (1 << 20);
    return figures().put("live_heap_mb", Results.thousandths(mebibytes));
  }

  private ObjectNode stop() {
    var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
    system.getWhenTerminated().toCompletableFuture().join();
    return figures();
  }

  private static void pause(long start, String problem) {
    if (System.nanoTime() - start > PATIENCE_NANOS) {
      throw new IllegalStateException(problem);
    }
    later(POLL_MILLIS).join();
  }

  private static ObjectNode figures() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static CompletableFuture<Boolean> later(long millis) {
    return new CompletableFuture<Boolean>().completeOnTimeout(true, millis, TimeUnit.MILLISECONDS);
  }
}
