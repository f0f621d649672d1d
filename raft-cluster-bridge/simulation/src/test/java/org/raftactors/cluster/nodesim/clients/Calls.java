package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.Linearizability;
import org.raftactors.cluster.nodesim.judges.StaleReads;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * What all kinds of clients share: the judges, the names of entries, and the way to call a node.
 */
final class Calls {

  static final Duration DEADLINE = Duration.ofSeconds(5);

  final World world;
  final Chronicle chronicle;
  final Linearizability linearizability;
  final RandomGenerator random;
  final Remotes remotes;
  final StaleReads staleReads;

  /** The virtual time of each process's last rejection as {@code clock-leapt}, by its name. */
  final Map<String, Long> rejectedForALeapAt = new HashMap<>();

  private final Supplier<List<Machine>> nodes;
  private int entries;

  Calls(
      Site site,
      Chronicle chronicle,
      Linearizability linearizability,
      Supplier<List<Machine>> nodes) {
    this.nodes = nodes;
    this.world = site.world();
    this.chronicle = chronicle;
    this.linearizability = linearizability;
    this.random = world.random("clients of " + chronicle.cluster());
    this.remotes = new Remotes(site, chronicle.cluster(), nodes);
    this.staleReads = StaleReads.of(site);
  }

  /** Returns an entry that no command has had yet. */
  String newEntry() {
    return chronicle.cluster() + ++entries;
  }

  /** Returns the machines whose nodes serve. */
  List<Machine> nodes() {
    return nodes.get();
  }

  /** Draws one of the nodes that serve, or returns null if no node serves. */
  @Nullable NodeProcess anyNode() {
    return anyNode(random);
  }

  @Nullable NodeProcess anyNode(RandomGenerator by) {
    List<Machine> serving = nodes.get();
    return serving.isEmpty() ? null : serving.get(by.nextInt(serving.size())).process();
  }

  /** Draws a node that serves, or as often a client without a replica. It is null without both. */
  @Nullable Caller anyCaller() {
    return anyCaller(random);
  }

  @Nullable Caller anyCaller(RandomGenerator by) {
    List<RemoteProcess> up = remotes.up();
    return up.isEmpty() || by.nextBoolean() ? anyNode(by) : up.get(by.nextInt(up.size()));
  }

  /** Does something through any caller after a random time, unless none serves then. */
  void later(Duration atMost, Consumer<Caller> action) {
    world.after(
        random.nextLong(atMost.toNanos()),
        () -> {
          Caller at = anyCaller();
          if (at != null) {
            action.accept(at);
          }
        });
  }

  /**
   * Calls a client in its process. The result is null after an exception that the API names, and
   * never comes if the process ends first.
   */
  <T> CompletableFuture<T> call(Caller at, String what, Supplier<CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(request, at.process())
        .thenCompose(stage -> stage)
        .handle(
            (result, failure) -> {
              Throwable cause = causeOf(failure);
              if (cause != null) {
                world.fail("answers", what + " through " + at.process() + " failed with " + cause);
              }
              if (result instanceof Rejection no && no.cause().equals(RejectCause.CLOCK_LEAPT)) {
                rejectedForALeapAt.put(at.process().name(), world.now());
              }
              Object answer = cause == null ? result : cause;
              String outcome = answer == null ? "not sent" : answer.getClass().getSimpleName();
              world.count((at instanceof RemoteProcess ? "remote request " : "request ") + outcome);
              world.trace().mix(outcome.hashCode());
              if (world.trace().isDetailed()) {
                world.trace().remark(at.process().name(), what + ": " + answer);
              }
              return result;
            });
  }

  /** Judges the answer to an exactly-once request. No run exceeds the budget for results. */
  void demandKeptResult(String entry, @Nullable ProposalResult<?> result) {
    if (result instanceof ProposalResult.Unknown<?> unknown
        && unknown.reason() == UnknownReason.RESULT_LOST) {
      world.fail("exactly once", "the result of " + entry + " is lost");
    }
  }

  /** Passes a result to a judge. */
  <T> void judge(CompletableFuture<T> result, Consumer<T> judge) {
    watch(result.thenAccept(judge));
  }

  /** Fails the run if a future fails, since its exception would otherwise be lost. */
  void watch(CompletableFuture<?> future) {
    var unused =
        future.exceptionally(
            failure -> {
              world.unexpected(failure);
              return null;
            });
  }

  /** Runs the simulation until a condition holds that is too costly to check after each task. */
  boolean await(BooleanSupplier condition, Duration within) {
    long end = world.now() + within.toNanos();
    while (!condition.getAsBoolean() && world.now() < end) {
      world.runFor(Duration.ofMillis(200));
    }
    return condition.getAsBoolean();
  }

  static @Nullable Throwable causeOf(@Nullable Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }
}
