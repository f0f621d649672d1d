package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.Rejection;
import org.raftactors.cluster.nodesim.clients.Remotes;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Makes the calls of a tour through a healed cluster, one after the other. A tour consists of
 * <em>stops</em>, each of which checks some promises with data of its own.
 *
 * <p>A wrong answer fails the run at once. An answer that proves nothing, such as a rejection or an
 * unknown outcome, ends only the attempt, since even a healed cluster may move a leader or restart
 * a node. The run fails if no attempt of a stop reaches its end.
 */
public final class Visit {

  public static final String JUDGE = "tour";
  public static final Duration WITHIN = Duration.ofSeconds(30);

  /** The bound of the tour's client without a replica, which a short burst can exceed. */
  static final int MOST_IN_FLIGHT = 16;

  private static final int ATTEMPTS = 4;
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  /** Ends an attempt that has proved nothing. */
  public static final class Inconclusive extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Inconclusive(String what) {
      super(what, null, false, false);
    }
  }

  private final Site site;
  private final World world;
  private final RandomGenerator random;
  private final boolean usesRemote;
  private @Nullable RemoteProcess remote;
  private String stop = "";
  private int names;

  public Visit(Site site) {
    this.site = site;
    this.world = site.world();
    this.random = world.random(JUDGE);
    this.usesRemote = random.nextBoolean();
  }

  /** Returns the name of the counter that shows that a stop has reached its end. */
  public static String counterOf(String stop) {
    return "tour: " + stop;
  }

  public void stopAt(String name, Runnable checks) {
    List<String> endings = tryAt(name, checks);
    expect(endings.size() < ATTEMPTS, "no attempt reaches its end: " + endings);
  }

  /** Makes a stop at which only a wrong answer fails the run, and returns why attempts ended. */
  List<String> tryAt(String name, Runnable checks) {
    stop = name;
    List<String> endings = new ArrayList<>();
    while (endings.size() < ATTEMPTS) {
      try {
        world.trace().add(JUDGE, name);
        checks.run();
        world.count(counterOf(name));
        return endings;
      } catch (Inconclusive e) {
        endings.add(e.getMessage());
        world.trace().add(JUDGE, "inconclusive: " + e.getMessage());
        world.count(counterOf(name) + " is tried again");
        world.runFor(Duration.ofSeconds(15));
      }
    }
    return endings;
  }

  public Site site() {
    return site;
  }

  public World world() {
    return world;
  }

  /** Returns a number that this tour has not had yet. */
  public int newNumber() {
    return ++names;
  }

  public boolean inOneOf(int runs) {
    return random.nextInt(runs) == 0;
  }

  public <T> T oneOf(List<T> choices) {
    need(!choices.isEmpty(), "there is nothing to choose from");
    return choices.get(random.nextInt(choices.size()));
  }

  public List<NodeProcess> nodes() {
    return site.serving().stream().map(Machine::process).toList();
  }

  public NodeProcess node() {
    return oneOf(nodes());
  }

  /** Draws a node, or in half of the tours as often the client without a replica. */
  public Caller caller() {
    return usesRemote && random.nextBoolean() ? remote() : node();
  }

  /** Returns the tour's own client without a replica, which the first call starts. */
  public RemoteProcess remote() {
    if (remote == null || !remote.isUp()) {
      remote = start(Map.of("raft-actors.node.client.max-in-flight", MOST_IN_FLIGHT));
    }
    return remote;
  }

  private RemoteProcess start(Map<String, Object> own) {
    Map<String, Object> settings = new TreeMap<>(site.shape().settings());
    settings.put("raft-actors.remote.cluster-id", node().clusterId());
    settings.put(
        "raft-actors.remote.nodes", site.serving().stream().map(Remotes::entryOf).toList());
    settings.putAll(own);
    int number = newNumber();
    var started =
        new RemoteProcess(
            site.network(),
            "tourist#" + number,
            "10.2.%d.%d".formatted(number / 256, number % 256),
            settings);
    need(world.runUntil(started::isUp, PATIENCE), "the client does not start");
    return started;
  }

  /** Runs checks with a further client without a replica, which has some settings of its own. */
  void withRemote(Map<String, Object> settings, Consumer<RemoteProcess> checks) {
    RemoteProcess started = start(settings);
    try {
      checks.accept(started);
    } finally {
      started.process().kill();
    }
  }

  /** Returns faults of the traffic between a client and all machines, one for each direction. */
  List<Network.Fault> between(RemoteProcess client, double loss, Duration delay) {
    Set<String> one = Set.of(client.host());
    Set<String> all = new TreeSet<>();
    site.machines().forEach(each -> all.add(each.name()));
    Set<Network.Port> ports = Set.of(Network.Port.values());
    return List.of(
        new Network.Fault(one, all, ports, loss, delay.toNanos()),
        new Network.Fault(all, one, ports, loss, delay.toNanos()));
  }

  /** Cuts a machine from all other machines, and returns the code that ends the cut. */
  Runnable cutOff(Machine machine) {
    Set<String> one = Set.of(machine.name());
    Set<String> others = new TreeSet<>();
    site.machines().forEach(each -> others.add(each.name()));
    others.removeAll(one);
    var cuts = List.of(Network.Fault.cut(others, one), Network.Fault.cut(one, others));
    cuts.forEach(site.network()::add);
    return () -> cuts.forEach(site.network()::remove);
  }

  /** Makes a call in a process. An exception of the call fails the result. */
  public <T> CompletableFuture<T> send(Caller at, Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    var unused =
        CompletableFuture.supplyAsync(call, at.process())
            .thenAccept(
                // The executor is named because a future from Scala would choose the common pool.
                stage ->
                    stage.handleAsync(
                        (value, failure) ->
                            failure == null
                                ? result.complete(value)
                                : result.completeExceptionally(failure),
                        Runnable::run))
            .whenComplete(
                (sent, thrown) -> {
                  if (thrown != null) {
                    result.completeExceptionally(thrown);
                  }
                });
    return result;
  }

  /** Waits for the result of a call, which must not fail. */
  public <T> T answer(Caller at, CompletableFuture<T> call) {
    Throwable failure = failure(at, call);
    need(failure == null, "a call through " + at.process() + " fails with " + failure);
    return call.join();
  }

  private @Nullable Throwable failure(Caller at, CompletableFuture<?> call) {
    world.runUntil(() -> call.isDone() || !at.process().isAlive(), PATIENCE);
    need(call.isDone() && !at.isStopping(), "a call through " + at.process() + " has no answer");
    Throwable failure = call.handle((value, thrown) -> thrown).join();
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  public <T> T ask(Caller at, Supplier<CompletionStage<T>> call) {
    return answer(at, send(at, call));
  }

  /** Makes a call that returns at once. */
  public <T> T get(Caller at, Supplier<T> call) {
    return ask(at, () -> CompletableFuture.completedFuture(call.get()));
  }

  /** Begins to collect the elements of a stream. */
  public <T> CompletableFuture<List<T>> run(Caller at, Supplier<Source<T, ?>> stream) {
    return send(at, () -> stream.get().runWith(Sink.seq(), at.system()));
  }

  public <T> List<T> all(Caller at, Supplier<Source<T, ?>> stream) {
    return answer(at, run(at, stream));
  }

  /** Demands that a call throws or fails with an exception of a type. */
  public <T> void expectFailure(
      String what, Class<?> type, Caller at, Supplier<CompletionStage<T>> call) {
    CompletableFuture<T> result = send(at, call);
    Throwable failure = failure(at, result);
    Object outcome = failure == null ? result.join() : failure;
    String text = what + " gives " + outcome + " instead of " + type.getSimpleName();
    expect(
        failure != null
            || outcome instanceof Rejection
            || outcome instanceof ProposalResult.Unknown,
        text);
    need(type.isInstance(failure), text);
  }

  public void expectEqual(String what, @Nullable Object actual, Object expected) {
    expect(expected.equals(actual), what + " is " + actual + " instead of " + expected);
  }

  /** Fails the run unless a promise is kept. */
  public void expect(boolean isKept, String otherwise) {
    if (!isKept) {
      world.fail(JUDGE, stop + ": " + otherwise);
      world.runFor(Duration.ZERO);
    }
  }

  /** Ends the attempt unless a condition holds. */
  public void need(boolean condition, String otherwise) {
    if (!condition) {
      throw new Inconclusive(otherwise);
    }
  }

  /** Runs until a search finds no problem. The search may itself make calls. */
  void awaitNone(String otherwise, Supplier<List<String>> search) {
    long end = world.now() + PATIENCE.toNanos();
    for (List<String> found = search.get(); !found.isEmpty(); found = search.get()) {
      need(world.now() < end, otherwise + ": " + found);
      world.runFor(Duration.ofMillis(250));
    }
  }

  /** Runs until a condition holds, which may itself make calls. */
  public void await(String what, BooleanSupplier condition) {
    long end = world.now() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      need(world.now() < end, "it does not come true that " + what);
      world.runFor(Duration.ofMillis(100));
    }
  }
}
