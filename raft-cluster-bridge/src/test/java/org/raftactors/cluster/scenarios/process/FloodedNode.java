package org.raftactors.cluster.scenarios.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.raftactors.PlainCodecs.BYTES;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.KilledNode;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.internal.store.UnrecordedRows;

/** The program of {@link FullHeapTest}. Each line on stdin names a load, and gets one answer. */
final class FloodedNode implements DiskMachine<String, String, byte[]> {

  private static final int PAYLOAD = 100 << 10;
  private static final String PADDING = "x".repeat(PAYLOAD);
  private static final Duration SHORT = Duration.ofSeconds(2);

  private final ActorSystem<Void> system;
  private final transient RaftClient<String, String, byte[]> client;
  private final transient Map<String, Long> figures = new ConcurrentSkipListMap<>();
  private final transient AtomicLong committed = new AtomicLong();
  private transient volatile CompletableFuture<Boolean> gate =
      CompletableFuture.completedFuture(true);

  private FloodedNode(ActorSystem<Void> system) {
    this.system = system;
    var application =
        RaftApplication.of(new Codecs<>(TEXT, TEXT, BYTES), UnrecordedRows.factory(system, this));
    RaftNode.get(system).start(application).toCompletableFuture().join();
    client = RaftNode.get(system).client(application);
    Duration often = Duration.ofMillis(20);
    system
        .scheduler()
        .scheduleWithFixedDelay(often, often, this::notePeaks, system.executionContext());
  }

  /** Arguments: id, directory, roster. */
  public static void main(String[] arguments) throws Exception {
    var config =
        NodeConfigs.of(
            arguments[0],
            List.of(arguments[2].split(",")),
            Path.of(arguments[1]),
            "raft-actors.node.partitions = 12");
    var node = new FloodedNode(ActorSystem.create(Behaviors.empty(), "node-test", config));
    var out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
    out.println(KilledNode.MARK + "started");
    var in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String load = in.readLine(); load != null; load = in.readLine()) {
      node.run(load);
      node.notePeaks();
      out.println(KilledNode.MARK + load + node.figures);
    }
    Runtime.getRuntime().halt(0);
  }

  /** A request has a verb, a key, the size of its result, and perhaps some padding. */
  @Override
  public byte[] apply(ApplyContext context, String command, DiskState state) {
    gate.join();
    String[] words = command.split(" ", 4);
    if (words[0].equals("write")) {
      for (int i = 0; i < 1000; i++) {
        state.of(words[1]).put("row" + i, BYTES, new byte[800]);
      }
      state.of(words[1]).send("to" + words[1], "answer - 0 " + PADDING.substring(0, 30_000));
    }
    return query(command, state);
  }

  @Override
  public byte[] query(String query, DiskState state) {
    String[] words = query.split(" ", 4);
    for (int i = 0; i < 1000 && words[0].equals("read"); i++) {
      var unused = state.of(words[1]).get("row" + i, BYTES);
    }
    return new byte[Integer.parseInt(words[2])];
  }

  private void run(String load) {
    committed.set(0);
    Instant later = Instant.now().plus(Duration.ofDays(1));
    switch (load) {
      case "cache" ->
          until(
              () -> percent(HeapUse.ROW_CACHE) >= 74,
              4,
              key -> client.propose(key, "read " + key + " 0"));
      case "results" ->
          until(
              () -> percent(HeapUse.KEPT_RESULTS) >= 95,
              16,
              key -> client.proposeOnce(key, "answer - " + PAYLOAD, RequestId.of(key, "")));
      case "tables" ->
          until(
              () -> percent(HeapUse.TABLES) >= 89,
              16,
              key -> client.setTimer(key, "timer", later, PADDING));
      case "sample" -> {}
      case "hang" -> gate = new CompletableFuture<>();
      case "backlog" ->
          until(
              () -> committed.get() > 4 * requestsIn(HeapUse.BACKLOG),
              requestsIn(HeapUse.CLIENT),
              key -> client.propose(key, "answer - 0 " + PADDING, SHORT));
      case "storm" -> {
        gate.complete(true);
        for (int i = 0; i < 2; i++) {
          wave(3 * requestsIn(HeapUse.CLIENT), this::anyRequest);
        }
      }
      case "largest" ->
          until(
              () -> committed.get() > 2,
              1,
              key -> client.propose(key, "answer - " + (16 << 20) + " " + PADDING.repeat(15)));
      default -> throw new IllegalArgumentException(load);
    }
  }

  private CompletionStage<?> anyRequest(String key) {
    return switch (Math.floorMod(key.hashCode(), 16)) {
      case 0 -> client.propose(key, "write " + key + " 0", SHORT);
      case 1 -> client.propose(key, "answer - " + (1 << 20) + " " + PADDING.repeat(10), SHORT);
      case 2 -> client.read(key, "answer - " + (1 << 20), ReadLevel.LINEARIZABLE, SHORT);
      case 3, 4, 5, 6 -> client.read(key, "answer - " + 2 * PAYLOAD, ReadLevel.LINEARIZABLE, SHORT);
      default -> client.propose(key, "answer - " + 2 * PAYLOAD + " " + PADDING, SHORT);
    };
  }

  private void until(
      BooleanSupplier isDone, long width, Function<String, CompletionStage<?>> request) {
    while (!isDone.getAsBoolean()) {
      wave(width, request);
    }
  }

  private void wave(long width, Function<String, CompletionStage<?>> request) {
    Stream.generate(() -> UUID.randomUUID().toString())
        .limit(width)
        .map(key -> request.apply(key).thenAccept(this::count).toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private void count(Object outcome) {
    committed.addAndGet(outcome instanceof ProposalResult.Committed<?> ? 1 : 0);
    figures.merge("rejected", outcome instanceof ProposalResult.Rejected<?> ? 1L : 0, Long::sum);
  }

  private long requestsIn(HeapUse use) {
    return MemoryPlan.share(system, use).size() / PAYLOAD;
  }

  private long percent(HeapUse use) {
    HeapShare share = MemoryPlan.share(system, use);
    return 100 * share.used() / share.size();
  }

  private void notePeaks() {
    long used = 0;
    long planned = 0;
    for (HeapUse use : HeapUse.values()) {
      figures.merge(use.name(), percent(use), Math::max);
      used += MemoryPlan.share(system, use).used();
      planned += MemoryPlan.share(system, use).size();
    }
    figures.merge("all", 100 * used / planned, Math::max);
  }
}
