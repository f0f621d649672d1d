package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.NotChangedException;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * One request on its way to the system partition: judged by the latest map, checked, and proposed.
 * Its steps run one after the other. Nothing of it is durable: a crash leaves the whole plan in the
 * map, or at most a hold, and a higher replication factor for the survivor of a merge.
 */
public final class PartitionRequest {

  private final ProcessEnvironment process;
  private final NodeState state;
  private final NodePlacement placement;
  private final MapChanges changes;
  private final Preflight preflight;
  private final PlanWatch plans;
  private final long end;

  /** The last attempt; null as long as nothing can have been proposed. */
  private volatile @Nullable Attempt last;

  private record Attempt(ClusterMap map, Wish.Verdict verdict) {}

  /** Makes a request whose time begins now. */
  public PartitionRequest(
      NodeState state,
      NodePlacement placement,
      MapChanges changes,
      Preflight preflight,
      PlanWatch plans,
      Duration within) {
    this.process = preflight.process();
    this.state = state;
    this.placement = placement;
    this.changes = changes;
    this.preflight = preflight;
    this.plans = plans;
    this.end = process.nanoTime() + within.toNanos();
  }

  /** Runs it, once. */
  public CompletionStage<PartitionChange> run(Function<Wishes, Wish> request) {
    return changes
        .latest(left())
        .thenCompose(map -> begin(map, request.apply(new Wishes(map))))
        .exceptionally(this::failed);
  }

  private CompletionStage<PartitionChange> begin(ClusterMap map, Wish wish) {
    Wish.Verdict verdict = wish.judge(map);
    if (!(verdict instanceof Wish.Propose first)) {
      return CompletableFuture.completedStage(((Wish.Answer) verdict).change());
    }
    return preflight
        .check(map, first.command())
        .thenCompose(refusal -> unless(refusal, () -> prepare(wish, first, map)));
  }

  private CompletionStage<PartitionChange> prepare(
      Wish wish, Wish.Propose first, ClusterMap judged) {
    return makeWay(first.command(), new SystemAnswer.Done(judged.version(), 0))
        .thenCompose(
            ready ->
                ready instanceof SystemAnswer.Done
                    ? changes.change(map -> attempt(wish, map), left())
                    : CompletableFuture.completedStage(ready))
        .thenApply(answer -> decided(wish, answer));
  }

  /** Makes the changes that have to come before a move or a merge. */
  private CompletionStage<SystemAnswer> makeWay(SystemCommand command, SystemAnswer ready) {
    if (command instanceof SystemCommand.Assign move) {
      return changes.change(map -> placement.hold(map, move.partition()), left());
    } else if (command instanceof SystemCommand.PlanMerge merge) {
      List<PartitionId> ids = Stream.of(merge.one(), merge.other()).sorted().toList();
      return new SurvivorGrowth(process, state, changes, ids.get(1), ids.get(0)).run(left());
    }
    return CompletableFuture.completedStage(ready);
  }

  private Optional<SystemCommand> attempt(Wish wish, ClusterMap map) {
    Wish.Verdict verdict = wish.judge(map);
    last = new Attempt(map, verdict);
    return verdict instanceof Wish.Propose propose
        ? Optional.of(propose.command())
        : Optional.empty();
  }

  /** Goes by the map just behind the command: this node's own may be older, or far ahead. */
  private PartitionChange decided(Wish wish, SystemAnswer answer) {
    if (answer instanceof SystemAnswer.Refused refused) {
      return Wishes.refusal(refused);
    }
    Attempt attempt = Objects.requireNonNull(last);
    Wish.Verdict verdict = attempt.verdict();
    if (verdict instanceof Wish.Propose made) {
      ClusterMap after = Planner.after(attempt.map(), made.command());
      plans.note(after);
      verdict = wish.judge(after);
    }
    return ((Wish.Answer) verdict).change();
  }

  private static CompletionStage<PartitionChange> unless(
      Optional<PartitionChange> refusal, Supplier<CompletionStage<PartitionChange>> next) {
    return refusal.map(CompletableFuture::completedStage).orElseGet(next);
  }

  private PartitionChange failed(Throwable failure) {
    if (failure.getCause() instanceof NotChangedException certain && certain.lacksRoom()) {
      return new PartitionChange.Refused(Reason.OTHER, Restoration.reason(failure));
    }
    if (failure.getCause() instanceof NotChangedException certain && !certain.lacksLeader()) {
      return new PartitionChange.Refused(Reason.UNAVAILABLE, Restoration.reason(failure));
    }
    String cause =
        failure.getCause() instanceof TimeoutException
            ? "the system partition has not answered this node in time"
            : Restoration.reason(failure);
    return last == null || failure.getCause() instanceof NotChangedException
        ? new PartitionChange.Refused(
            Reason.UNAVAILABLE,
            cause
                + ", and no partition was changed: ask another node, or start those that are down")
        : new PartitionChange.Unknown(
            cause + ", and the change may still be made: list the partitions before you ask again");
  }

  private Duration left() {
    return Duration.ofNanos(end - process.nanoTime());
  }
}
