package org.raftactors.cluster.internal.operations.reshape;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.hosting.HostingRules;
import org.raftactors.cluster.internal.runtime.hosting.MergeWatch;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * A node's side of the open plans: reports on its replicas, stages the source of each merge whose
 * survivor is here, and deletes the copies that nobody needs. It goes by the map and the files, so
 * a crash loses nothing. Without merges and copies it has no timer.
 */
final class PlanAgent extends AbstractBehavior<PlanAgent.Event> {

  /** The name of the actor below {@code /system}, the same on every node. */
  static final String NAME = "raft-plans";

  /** Message to the agent. */
  interface Event {}

  /** The plans have changed or time has passed, or the node has stopped. */
  enum Signal implements Event {
    LOOK,
    STOP
  }

  /** A survivor has answered. */
  record Judged(MergeSource source, MergeWatch.Verdict verdict, String reason) implements Event {}

  private record Worked(Staging staging, Optional<SnapshotHeader> found, Optional<String> failure)
      implements Event {}

  private record Described(PlanMessage.Inquiry inquiry, List<PartitionStatus> replicas)
      implements Event {}

  private record Swept(boolean anyLeft) implements Event {}

  private static final Duration STAGING_PAUSE = Duration.ofMillis(100);
  private static final Duration SWEEPING_PAUSE = Duration.ofSeconds(1);
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  private final ThrottledLog repeated = new ThrottledLog(LoggerFactory.getLogger(PlanAgent.class));
  private final TimerScheduler<Event> timers;
  private final StagingParts parts;
  private final PlanRoom room;
  private final Map<Long, Staging> stagings = new HashMap<>();
  private boolean mayHaveSpareFiles = true;
  private boolean sweeping;

  private PlanAgent(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      StagingParts parts,
      PlanRoom room) {
    super(context);
    this.timers = timers;
    this.parts = parts;
    this.room = room;
    context.pipeToSelf(parts.state().stopped(), (done, failure) -> Signal.STOP);
    lookLater();
  }

  static Behavior<Event> create(StagingParts parts, PlanRoom room) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new PlanAgent(context, timers, parts, room)));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Signal.LOOK, this::onLook)
        .onMessageEquals(Signal.STOP, Behaviors::stopped)
        .onMessage(PlanMessage.Inquiry.class, this::onInquiry)
        .onMessage(Described.class, this::onDescribed)
        .onMessage(Worked.class, this::onWorked)
        .onMessage(Judged.class, this::onJudged)
        .onMessage(Swept.class, this::onSwept)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Event> onLook() {
    ClusterMap map = parts.state().map();
    map.plans().stream()
        .filter(plan -> HostingRules.stages(map, parts.self(), plan))
        .forEach(plan -> stagings.computeIfAbsent(plan.id(), id -> new Staging(parts, plan)));
    List.copyOf(stagings.values()).forEach(staging -> advance(staging, map));
    sweep();
    lookLater();
    return this;
  }

  private void lookLater() {
    if (!stagings.isEmpty() || mayHaveSpareFiles) {
      timers.startSingleTimer(Signal.LOOK, stagings.isEmpty() ? SWEEPING_PAUSE : STAGING_PAUSE);
    }
  }

  private void advance(Staging staging, ClusterMap map) {
    long id = staging.copy().plan();
    if (map.plan(id).filter(plan -> HostingRules.stages(map, parts.self(), plan)).isPresent()) {
      staging.advance(map).ifPresent(work -> await(staging, work));
    } else if (!staging.isBusy()) {
      staging.offer(); // a survivor that lags may wait for a copy that came late
      stagings.remove(id);
      mayHaveSpareFiles = true;
    } else if (!HostingRules.keeps(map, parts.self(), staging.copy(), 0)) {
      staging.abort("the merge was given up");
    }
  }

  private void await(Staging staging, CompletionStage<Optional<SnapshotHeader>> work) {
    getContext()
        .pipeToSelf(
            work,
            (found, failure) ->
                failure == null
                    ? new Worked(staging, found, Optional.empty())
                    : new Worked(
                        staging, Optional.empty(), Optional.of(Restoration.reason(failure))));
  }

  /** Goes on at once, but after a failure with the next look. */
  private Behavior<Event> onWorked(Worked event) {
    event.staging().ended(event.found(), event.failure());
    if (event.failure().isEmpty() && stagings.containsValue(event.staging())) {
      advance(event.staging(), parts.state().map());
    }
    return this;
  }

  private Behavior<Event> onJudged(Judged event) {
    stagings.values().stream()
        .filter(staging -> staging.copy().source().equals(event.source()))
        .forEach(staging -> staging.judged(event.verdict(), event.reason()));
    return this;
  }

  private void sweep() {
    if (mayHaveSpareFiles && !sweeping) {
      mayHaveSpareFiles = false;
      sweeping = true;
      Executor blocking = SnapshotLimits.get(getContext().getSystem()).blocking();
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(this::deleteSpareFiles, blocking),
              (anyLeft, failure) -> new Swept(failure != null || anyLeft));
    }
  }

  /** Returns true if any file is left. Runs beside the actor. */
  private boolean deleteSpareFiles() {
    try {
      return parts.files().retain(this::keep);
    } catch (IOException e) {
      repeated.warn(
          "a staged snapshot could not be deleted, and is tried again: {}",
          NodeDirectory.describe(e));
      return true;
    }
  }

  /** Tells whether a copy stays. If not, the survivor drops what it has restored of it. */
  private boolean keep(StagedCopy copy) {
    long saved = parts.savedGeneration().applyAsLong(copy.survivor());
    boolean needed = HostingRules.keeps(parts.state().map(), parts.self(), copy, saved);
    if (!needed) {
      parts.tellSurvivor(copy, false);
    }
    return needed;
  }

  private Behavior<Event> onSwept(Swept event) {
    sweeping = false;
    mayHaveSpareFiles |= event.anyLeft();
    lookLater();
    return this;
  }

  private Behavior<Event> onInquiry(PlanMessage.Inquiry inquiry) {
    if (!inquiry.clusterId().equals(parts.state().clusterId())) {
      return this; // after a recovery, a node of the former cluster may still be there
    }
    List<CompletableFuture<Optional<PartitionStatus>>> asked =
        inquiry.partitions().stream()
            .flatMap(id -> parts.state().replica(id).stream())
            .map(this::describe)
            .toList();
    getContext()
        .pipeToSelf(
            CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(all -> asked),
            (all, failure) ->
                new Described(
                    inquiry, all.stream().flatMap(each -> each.join().stream()).toList()));
    return this;
  }

  private CompletableFuture<Optional<PartitionStatus>> describe(
      ActorRef<RaftPartition.Command> replica) {
    return StatusQuestion.tryAsk(replica, PATIENCE, getContext().getSystem());
  }

  private Behavior<Event> onDescribed(Described event) {
    Staging staging = stagings.get(event.inquiry().plan());
    PlanMessage.Progress progress =
        staging == null
            ? new PlanMessage.Progress(event.replicas(), Optional.empty(), Optional.empty(), false)
            : staging.progress(event.replicas());
    ClusterMap map = parts.state().map();
    SnapshotLimits.get(getContext().getSystem())
        .blocking()
        .execute(() -> answer(map, event.inquiry(), progress));
    return this;
  }

  /**
   * Runs beside the actor. A node without room refuses, which ends a plan that can still be
   * abandoned, and its copy does not count towards the decision of a merge.
   */
  private void answer(ClusterMap map, PlanMessage.Inquiry inquiry, PlanMessage.Progress progress) {
    Optional<String> shortage = room.shortage(map, inquiry, progress.replicas());
    inquiry
        .replyTo()
        .tell(
            shortage.isEmpty()
                ? progress
                : new PlanMessage.Progress(progress.replicas(), Optional.empty(), shortage, true));
  }

  private Behavior<Event> onEnd() {
    stagings.values().forEach(staging -> staging.abort("this node has stopped"));
    return this;
  }
}
