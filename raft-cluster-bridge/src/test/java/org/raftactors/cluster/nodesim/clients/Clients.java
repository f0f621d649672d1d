package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.SessionExpiredException;
import org.raftactors.cluster.UpgradeRequiredException;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.Linearizability;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.testkit.linearizability.History;

/** The applications' requests through the real clients of the nodes, recorded for the judges. */
public final class Clients {

  public static final List<String> KEYS = IntStream.range(0, 16).mapToObj(i -> "k" + i).toList();

  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** The last acknowledged write of a key. */
  private record Written(Token token, String value) {}

  private final Site site;
  private final World world;
  private final Chronicle chronicle;
  private final Linearizability linearizability;
  private final RandomGenerator random;
  private final Map<String, RaftSession<String, String>> sessions = new HashMap<>();
  private final Map<String, Written> written = new HashMap<>();
  private final boolean hosted;
  private int entries;
  private boolean loading;

  public Clients(Site site, Chronicle chronicle, Linearizability linearizability) {
    this.site = site;
    this.world = site.world();
    this.chronicle = chronicle;
    this.linearizability = linearizability;
    this.random = world.random("clients");
    this.hosted = random.nextInt(3) > 0; // Other clusters stay at the first format level.
    next();
  }

  /** Starts or stops the random requests. */
  public void load(boolean on) {
    loading = on;
  }

  /** Mostly short pauses, and now and then a pause in which the partitions fall asleep. */
  private void next() {
    long millis = random.nextInt(100) == 0 ? random.nextInt(2_000, 5_000) : random.nextInt(150);
    world.after(Duration.ofMillis(millis), this::next);
    List<Machine> serving = site.serving();
    if (loading && !serving.isEmpty()) {
      request(serving.get(random.nextInt(serving.size())).process());
    }
  }

  private void request(NodeProcess at) {
    String key = KEYS.get(random.nextInt(KEYS.size()));
    var unused =
        switch (random.nextInt(hosted ? 9 : 6)) {
          case 0, 1 -> write(at, key);
          case 2 -> read(at, key, ReadLevel.LINEARIZABLE);
          case 3 -> read(at, key, ReadLevel.LEASE);
          case 4 -> read(at, key, ReadLevel.stale(Duration.ofSeconds(2)));
          case 5 -> readOwnWrite(at, key);
          case 6, 7 -> write(at, key, command -> session(at).propose(key, command));
          default -> writeWithId(at, key);
        };
  }

  /** Makes a plain write, and tells whether it was acknowledged. */
  public CompletableFuture<Boolean> write(NodeProcess at, String key) {
    return write(at, key, command -> at.client().propose(key, command, DEADLINE));
  }

  private CompletableFuture<Boolean> write(
      NodeProcess at, String key, Function<String, CompletionStage<ProposalResult<String>>> send) {
    String entry = "a" + ++entries;
    var call = linearizability.invoke(new Request(key, entry));
    return call(at, entry, () -> send.apply(key + " " + entry))
        .thenApply(
            result -> {
              if (result instanceof ProposalResult.Rejected<String>) {
                call.fail();
                chronicle.rejected(entry, result);
              }
              return completes(call, key, entry, result);
            });
  }

  /** Sends one request twice, the second time later and through any node. */
  private CompletableFuture<Boolean> writeWithId(NodeProcess at, String key) {
    String entry = "a" + ++entries;
    var call = linearizability.invoke(new Request(key, entry));
    Function<NodeProcess, CompletableFuture<ProposalResult<String>>> send =
        node ->
            call(
                node,
                entry,
                () -> node.client().propose(key, key + " " + entry, RequestId.of(entry)));
    world.after(
        Duration.ofMillis(random.nextInt(8_000)),
        () -> {
          List<Machine> serving = site.serving();
          if (!serving.isEmpty()) {
            var unused =
                send.apply(serving.get(random.nextInt(serving.size())).process())
                    .thenAccept(
                        again -> {
                          if (again instanceof ProposalResult.Committed<String> committed) {
                            chronicle.acknowledged(entry, committed.result());
                          }
                        });
          }
        });
    return send.apply(at).thenApply(result -> completes(call, key, entry, result));
  }

  private boolean completes(
      History.Call<Request, String> call, String key, String entry, ProposalResult<String> result) {
    if (result instanceof ProposalResult.Committed<String> committed) {
      call.complete(world.now(), committed.result());
      chronicle.acknowledged(entry, committed.result());
      written.put(key, new Written(committed.token(), committed.result()));
      return true;
    }
    return false;
  }

  private RaftSession<String, String> session(NodeProcess at) {
    return sessions.compute(
        at.process().name(),
        (name, known) -> known == null || known.isExpired() ? at.client().session() : known);
  }

  /** Reads a key, and tells whether the read was answered. */
  public CompletableFuture<Boolean> read(NodeProcess at, String key, ReadLevel level) {
    var call =
        level instanceof ReadLevel.Linearizable
            ? linearizability.invoke(new Request(key, null))
            : null;
    return call(at, "read of " + key, () -> at.client().read(key, key, level, DEADLINE))
        .thenApply(
            result -> {
              if (result instanceof ReadResult.Answered<String> answer) {
                chronicle.seen("a read through " + at.process(), key, answer.result());
                if (call != null) {
                  call.complete(world.now(), answer.result());
                }
              }
              return result instanceof ReadResult.Answered<String>;
            });
  }

  private CompletableFuture<?> readOwnWrite(NodeProcess at, String key) {
    Written last = written.get(key);
    if (last == null) {
      return write(at, key);
    }
    return call(
            at, "read of " + key, () -> at.client().read(key, key, ReadLevel.atLeast(last.token)))
        .thenAccept(
            result -> {
              if (result instanceof ReadResult.Answered<String> answer
                  && !answer.result().startsWith(last.value)) {
                world.fail(
                    "linearizability", answer + " through " + at.process() + " lacks " + last);
              }
            });
  }

  /** Calls a client in its process. The result is null after an exception that the API names. */
  private <T> CompletableFuture<T> call(
      NodeProcess at, String what, Supplier<CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(request, at.process())
        .thenCompose(stage -> stage)
        .handle(
            (result, failure) -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (cause != null && !isDocumented(cause)) {
                world.fail("answers", what + " through " + at.process() + " failed with " + cause);
              }
              String outcome = (cause == null ? result : cause).getClass().getSimpleName();
              world.count("request " + outcome);
              world.trace().mix(outcome.hashCode());
              if (world.trace().isDetailed()) {
                world
                    .trace()
                    .remark(at.process().name(), what + ": " + (cause == null ? result : cause));
              }
              return result;
            });
  }

  private static boolean isDocumented(Throwable failure) {
    return failure instanceof SessionExpiredException
        || failure instanceof UpgradeRequiredException;
  }
}
