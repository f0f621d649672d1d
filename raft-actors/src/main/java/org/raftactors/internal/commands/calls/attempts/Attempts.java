package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * The runners of an actor system, which its node and its groups share. Kinds with the same name and
 * limits have one runner. It has no thread and no timer until a call is made. Thread-safe.
 */
public final class Attempts implements Extension {

  /** Divides the rate of a kind among the nodes of a cluster. */
  public interface Shares {
    /**
     * Returns the part of the rate that this node may use.
     *
     * @param led the keys that it leads, where a partition with all keys counts as 1
     * @param partitions those that have had a replica with a handler of the kind here
     */
    double of(double led, Set<Long> partitions);
  }

  private static final ExtensionId<Attempts> ID =
      new ExtensionId<>() {
        @Override
        public Attempts createExtension(ActorSystem<?> system) {
          var environment = new ProcessCalls(ProcessEnvironment.of(system), TestClock.of(system));
          Attempts made = new Attempts(environment, Tracing.get(system));
          var unused = Stages.plain(system.getWhenTerminated()).thenRun(made::close);
          return made;
        }
      };

  /** A stopping node waits so long for its attempts. */
  static final Duration TIME_TO_END = Duration.ofSeconds(3);

  private static final long LOOK_EVERY = Duration.ofMillis(20).toNanos();

  final CallEnvironment environment;
  final Tracing tracing;

  private final Map<CallRunner.Limits, CallRunner> runners = new LinkedHashMap<>();
  private volatile BooleanSupplier holdsNode = () -> true;
  private volatile Predicate<String> isPaused = kind -> false;
  private final Map<String, Set<Long>> partitionsOfKinds = new ConcurrentHashMap<>();
  private volatile Shares shares = (led, partitions) -> led;
  private volatile boolean nodeStops;
  private volatile boolean nodeHasStopped;
  private boolean isClosed;

  public Attempts(CallEnvironment environment) {
    this(environment, new Tracing(environment::nanos));
  }

  private Attempts(CallEnvironment environment, Tracing tracing) {
    this.environment = environment;
    this.tracing = tracing;
  }

  public static Attempts get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Lists some kinds in the {@link #status} even before they have calls. */
  public void register(List<CallKind> kinds) {
    kinds.forEach(kind -> runnerOf(CallRunner.Limits.of(kind)));
  }

  /** Notes that a partition of the node has some kinds, which decides who shares their rates. */
  public void notePartition(List<CallKind> kinds, long partition) {
    for (CallKind kind : kinds) {
      if (kind.spacingNanos() > 0) {
        partitionsOfKinds
            .computeIfAbsent(kind.name(), any -> ConcurrentHashMap.newKeySet())
            .add(partition);
      }
    }
  }

  synchronized CallRunner runnerOf(CallRunner.Limits limits) {
    CallRunner runner = runners.computeIfAbsent(limits, any -> new CallRunner(limits, this));
    if (isClosed) {
      runner.close();
    }
    return runner;
  }

  private synchronized List<CallRunner> runners() {
    return List.copyOf(runners.values());
  }

  /**
   * Lets the node's replicas make attempts whenever a condition is false. Until then, they make
   * none. The condition is asked on any thread, before each attempt and once a second.
   */
  public void holdNodeWhile(BooleanSupplier condition) {
    holdsNode = condition;
  }

  /**
   * Tells the attempts what the node knows of its cluster. Both arguments are asked on any thread
   * and under a lock, before each attempt and once a second, so they must be quick.
   *
   * @param isKindPaused holds back the node's replicas, but no groups
   */
  public void followCluster(Predicate<String> isKindPaused, Shares ofRates) {
    isPaused = isKindPaused;
    shares = ofRates;
  }

  boolean isPaused(String kind) {
    return isPaused.test(kind);
  }

  double shareOfNode(String kind, double led) {
    return led == 0 ? 0 : shares.of(led, partitionsOfKinds.getOrDefault(kind, Set.of()));
  }

  boolean holdsNode() {
    return holdsNode.getAsBoolean();
  }

  boolean nodeStops() {
    return nodeStops;
  }

  boolean nodeHasStopped() {
    return nodeHasStopped;
  }

  /**
   * Lets the node's replicas start no more attempts. The stage completes when the running attempts
   * have sent their outcomes, or when they are interrupted after three seconds. No outcome counts
   * from then on, because a handler may take the interruption for the provider's refusal.
   */
  public CompletionStage<Done> stopNode() {
    nodeStops = true;
    CompletableFuture<Done> ended = new CompletableFuture<>();
    awaitAttempts(environment.nanos(), ended);
    return ended;
  }

  private void awaitAttempts(long since, CompletableFuture<Done> ended) {
    Predicate<Job> ofNode = job -> job.queue.sweep.isOfNode();
    if (environment.nanos() - since < TIME_TO_END.toNanos()
        && runners().stream().anyMatch(runner -> runner.isBusyWith(ofNode))) {
      var unused = environment.after(LOOK_EVERY, () -> awaitAttempts(since, ended));
    } else {
      nodeHasStopped = true;
      runners().forEach(runner -> runner.interrupt(ofNode, job -> "its node stops"));
      ended.complete(Done.getInstance());
    }
  }

  /** Interrupts all attempts, and ends the threads and the timers. */
  public synchronized void close() {
    isClosed = true;
    runners.values().forEach(CallRunner::close);
  }

  /** Lists the kinds that have a handler or have had calls here, by their names. */
  public List<KindStatus> status() {
    Map<String, KindStatus> byName = new TreeMap<>();
    runners().stream()
        .map(CallRunner::status)
        .forEach(status -> byName.merge(status.kind(), status, Attempts::sum));
    return List.copyOf(byName.values());
  }

  private static KindStatus sum(KindStatus one, KindStatus other) {
    return new KindStatus(
        one.kind(),
        one.hasHandler() || other.hasHandler(),
        one.succeeded() + other.succeeded(),
        one.failed() + other.failed(),
        one.timedOut() + other.timedOut(),
        one.running() + other.running(),
        one.isPaused() && other.isPaused(),
        one.onlyFails() || other.onlyFails(),
        Stream.concat(one.waiting().stream(), other.waiting().stream()).toList());
  }
}
