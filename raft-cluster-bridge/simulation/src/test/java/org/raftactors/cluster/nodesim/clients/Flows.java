package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;

/**
 * The consumer that sends the commands of one queue after another through flows, in any process of
 * one cluster. It resumes a queue with ids from its last acknowledgement, which may be older than
 * its last outcome. It gives up the rest of a queue without ids when the stream ends.
 *
 * <p>A third of the clusters have this consumer. A flow must send a command only after the earlier
 * commands for its key are applied. It may fail only at its deadline or after a final rejection. In
 * a calm without a lasting fault, the running flow must end and a further flow must succeed.
 */
public final class Flows {

  /** Decides whether a cluster has flows, which is otherwise drawn for each cluster. */
  public static final String SETTING = "simulation.flows";

  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration SHORT_DEADLINE = Duration.ofSeconds(2);
  private static final int ALL = Integer.MAX_VALUE;

  private final Calls calls;
  private final RandomGenerator random;
  private final BiFunction<Caller, String, CompletableFuture<Boolean>> plainWrite;
  private final Map<Caller, RaftClient<String, String, String>> clients = new HashMap<>();
  private @Nullable FlowQueue queue;
  private @Nullable FlowRun run;
  private boolean loading;

  Flows(Calls calls, BiFunction<Caller, String, CompletableFuture<Boolean>> plainWrite) {
    this.calls = calls;
    this.plainWrite = plainWrite;
    this.random = calls.world.random("flows of " + calls.chronicle.cluster());
    next();
  }

  void load(boolean on) {
    loading = on;
  }

  private void next() {
    calls.world.after(Duration.ofMillis(random.nextInt(4_000)), this::next);
    Caller at = loading && isIdle() ? calls.anyCaller(random) : null;
    if (at != null) {
      start(
          at,
          random.nextInt(4, 20),
          new FlowRun.Plan(
              random.nextInt(1, 12),
              random.nextBoolean() ? DEADLINE : SHORT_DEADLINE,
              random.nextInt(4) == 0 ? 0 : 1_000,
              random.nextInt(3) == 0 ? random.nextInt(1, 8) : ALL));
    }
  }

  private boolean isIdle() {
    return run == null || run.isOver();
  }

  private void start(Caller at, int commands, FlowRun.Plan plan) {
    if (run != null) {
      int lag = run.emitted() == queue.open().size() ? 0 : random.nextInt(3);
      queue.acknowledge(Math.max(0, run.emitted() - lag));
    }
    if (queue == null || !queue.mayBeResumed()) {
      queue = new FlowQueue(calls, random, commands);
    }
    FlowRun next = new FlowRun(calls, random, at, queue, plan);
    run = next;
    at.process()
        .execute(
            () -> {
              if (!at.isStopping()) { // The actor system may already refuse new streams.
                next.start(clients.computeIfAbsent(at, this::newClient));
              }
            });
  }

  /** A client encodes a command when it is to send the command, which shows that moment. */
  private RaftClient<String, String, String> newClient(Caller at) {
    Codec<String> text = Ledger.CODECS.command();
    Codec<String> watched =
        new Codec<>() {
          @Override
          public byte[] encode(String command) {
            calls.chronicle.order().sentByAFlow(command.split(" ", 2)[1]);
            return text.encode(command);
          }

          @Override
          public String decode(byte[] bytes, int offset, int length) {
            return text.decode(bytes, offset, length);
          }
        };
    var codecs = new Codecs<>(watched, text, text).withKeys(command -> command.split(" ", 2)[0]);
    if (at instanceof NodeProcess node) {
      return node.node().client(RaftApplication.of(codecs, node.application().factory()));
    }
    return ((RemoteProcess) at).remote().mainClient(codecs);
  }

  /**
   * Demands that the running flow ends, and that a flow through a node then gets all its outcomes.
   * No fault may last.
   *
   * @param hasExcuses true if the partitions need not serve, which other judges are concerned with
   */
  void demandProgress(boolean hasExcuses) {
    long end = calls.world.now() + Progress.PATIENCE.multipliedBy(2).toNanos();
    NodeProcess at = null;
    awaitTheEnd();
    while (calls.world.now() < end || at == null) {
      at = calls.anyNode();
      if (at == null) {
        return;
      }
      start(at, 4, new FlowRun.Plan(8, DEADLINE, 0, ALL));
      awaitTheEnd();
      if (run.hasSucceeded()) {
        calls.world.count("flow: serves in a calm");
        return;
      } else if (hasExcuses && !writesAllKeys(at)) {
        calls.world.count("excused: a flow needs a partition that does not serve");
        return;
      }
      calls.world.runFor(Duration.ofSeconds(1));
    }
    calls.world.fail(FlowRun.JUDGE, run + " still fails in a calm: " + run.failure());
  }

  private void awaitTheEnd() {
    if (!calls.await(this::isIdle, Progress.PATIENCE.multipliedBy(2))) {
      calls.world.fail(FlowRun.JUDGE, run + " neither goes on nor fails in a calm");
      calls.world.runFor(Duration.ZERO);
    }
  }

  private boolean writesAllKeys(Caller at) {
    var writes = Clients.KEYS.stream().map(key -> plainWrite.apply(at, key)).toList();
    return calls.await(
        () -> writes.stream().allMatch(write -> write.getNow(false)), Calls.DEADLINE);
  }
}
