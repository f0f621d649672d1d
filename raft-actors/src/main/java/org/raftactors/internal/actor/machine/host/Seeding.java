package org.raftactors.internal.actor.machine.host;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.TrackedView;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TakerFailures;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the first snapshot of a child, and tells the node of its birth. Belongs to the parent's
 * host, and works on threads that may block. A crash leaves the seed whole or absent, and the
 * parent's replay comes here again.
 *
 * <p>The child serves only after its seed is durable. Serving earlier would at best halve the wait
 * of its keys, and would not reduce the delays of other partitions during a split.
 */
final class Seeding {

  /**
   * The state that a split has given away.
   *
   * @param machine a guest of the parent's tenancy
   * @param hosted of the same keys
   * @param temporary true if the child must not serve from this state machine
   */
  record Part(StateMachine<?, ?, ?> machine, ExactlyOnceState hosted, boolean temporary) {}

  private static final Logger logger = LoggerFactory.getLogger(Seeding.class);

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final ActorSystem<?> system;
  private final ReplicaBlueprint<?, ?, ?> parent;
  private final Tenancy tenancy;
  private final HostTasks tasks;
  private final BooleanSupplier leads;
  private final SnapshotHeader header;
  private final ReplicaSpec child;
  private final CompletableFuture<Done> done = new CompletableFuture<>();

  Seeding(
      ActorSystem<?> system,
      ReplicaBlueprint<?, ?, ?> parent,
      Tenancy tenancy,
      HostTasks tasks,
      BooleanSupplier leads,
      SnapshotHeader header) {
    this.system = system;
    this.parent = parent;
    this.tenancy = tenancy;
    this.tasks = tasks;
    this.leads = leads;
    this.header = header;
    this.child = ReplicaSpec.ofChild(header.clusterId(), header.partition(), parent.spec().self());
  }

  /**
   * Tries until the child is born, or needs no seed here.
   *
   * @param part null if the seed was written before a restart
   * @return completed on the host's thread, when the part is handed on or closed
   */
  CompletionStage<Done> run(@Nullable Part part) {
    attempt(
        part,
        BackOff.of(parent.settings().restartBackoffMin(), parent.settings().restartBackoffMax()));
    return done;
  }

  private void attempt(@Nullable Part part, BackOff pause) {
    boolean isFounder = header.base().configuration().members().contains(child.self());
    CompletionStage<Boolean> wanted =
        isFounder
            ? parent.reshapeWatch().wantsSeed(child.partition())
            : CompletableFuture.completedStage(false);
    tasks.when(
        wanted
            .thenApplyAsync(
                is -> tenancy.within(Tenancy.Use.VIEW, () -> seed(is, part)),
                parent.limits(system).blocking())
            .handle((none, failure) -> Optional.ofNullable(failure)),
        failure ->
            failure.ifPresentOrElse(
                cause -> retry(part, pause, cause), () -> done.complete(Done.done())));
  }

  private void retry(@Nullable Part part, BackOff pause, Throwable failure) {
    if (tenancy.isLeft()) {
      return;
    }
    ApplicationFailures.rethrowIfOfStorage(failure);
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    repeated.error(
        "{} cannot write the first snapshot of {}, which it splits off; it is tried again in {}",
        parent.label(),
        child.partition(),
        pause.duration(),
        TakerFailures.loggable(cause));
    tasks.after(pause.duration(), () -> attempt(part, pause.doubled()));
  }

  private Done seed(boolean wanted, @Nullable Part part) {
    SnapshotInfo seed = wanted ? store(part) : null;
    Birth.State state = null;
    if (part != null && (seed == null || part.temporary())) {
      tenancy.dismiss(part.machine());
    } else if (part != null) {
      state = new Birth.State(part.machine(), part.hosted(), tenancy.release(part.machine()));
    }
    if (seed != null) {
      parent.reshapeWatch().born(new Birth(child, seed, leads.getAsBoolean(), state));
    }
    return Done.done();
  }

  /** Returns null if a seed from before the restart is lost: the child then asks its leader. */
  private @Nullable SnapshotInfo store(@Nullable Part part) {
    try (Snapshots store = Snapshots.open(system, parent.settings(), child)) {
      if (part == null) {
        return store.list().usable().stream()
            .filter(info -> info.position().equals(Birth.SEED))
            .findAny()
            .orElse(null);
      }
      TrackedView view =
          new TrackedView(
              parent.label(), part.machine().snapshot(), () -> {}, tenancy::storageFailed);
      return store.write(header, part.hosted().addTo(view), tenancy::isLeft);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
