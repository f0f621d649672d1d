package org.raftactors.cluster.internal.client.views;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.client.projection.Runner;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Claim;
import org.raftactors.cluster.internal.client.views.ViewMessages.Release;
import org.raftactors.cluster.internal.client.views.ViewMessages.Reset;
import org.raftactors.cluster.internal.client.views.ViewMessages.Status;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.internal.support.monitoring.ProjectionDelays;

/**
 * Lets a node run one view whenever it is that node's turn. During a deployment, the nodes differ
 * in their views and functions, so the runner cannot simply live with some leader.
 *
 * <p>The holder of the view's lease renews it once a second. The other nodes count the seconds in
 * which it has not changed, and then claim it. A node whose function agrees with the view waits
 * least. A node whose function differs waits longest, and then empties the view. So a view is
 * rebuilt only when no node with its function is left, and two builds never take turns. Safety does
 * not depend on these times, because the table refuses the writes of an earlier holder.
 *
 * <p>Owned by its own thread. After a crash, the lease is taken over.
 */
final class ViewKeeper {
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int LEASE_TICKS = 3;
  private static final int REBUILD_TICKS = 7;
  private static final int RETRY_TICKS = 300;

  /** A view that nobody runs should not delay merges and purges for long. */
  private static final Duration HOLD = Duration.ofSeconds(30);

  /** One node may run all views, and under many writes they all lag, each with a full buffer. */
  private static final long BACKLOG_BYTES = 1 << 20;

  private record Run(long generation, ViewWriter writer, RaftProjection.Running runner) {}

  private record Failure(long generation, long tick, String reason) {}

  private final Views views;
  private final ViewCheck check;
  private final String name;
  private final String node;
  private final String holder;
  private final ProjectionDelays reports;
  private @Nullable Run run;
  private @Nullable Failure failure;
  private long ticks;
  private long lastBeat = -1;
  private int silentTicks;
  private long wellAt;

  ViewKeeper(Views views, ViewCheck check, String node) {
    this.views = views;
    this.check = check;
    this.name = check.view.name();
    this.node = node;
    this.holder = node + " " + Long.toHexString(views.process.secureRandom().nextLong());
    this.reports = ProjectionDelays.get(views.system);
    this.wellAt = views.process.nanoTime();
  }

  /** Blocks until a future is done, and then gives the lease up. */
  void runUntil(CompletableFuture<Done> stop) {
    for (; !stop.isDone(); ticks++) {
      try {
        Run own = run;
        report(own == null ? watch() : renew(own));
      } catch (RuntimeException e) {
        lastBeat = -1; // The holder may not have reached the table either.
        report(String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), false);
      }
      try {
        var unused = views.process.await(stop, TICK);
      } catch (InterruptedException e) {
        break;
      }
    }
    reports.forget(this);
    if (run != null) {
      end(run);
      var released = views.change(new Release(name, holder, false)).handle((any, e) -> this);
      views.process.join(views.process.completeOnTimeout(released, this, TICK));
    }
  }

  private Status watch() {
    Status status = views.process.join(views.read(new StatusOf(name))).status();
    var unused = check.proceed(status);
    silentTicks = status.lease().beat() == lastBeat ? silentTicks + 1 : 0;
    lastBeat = status.lease().beat();
    String other = status.lease().holder();
    int freeTicks =
        silentTicks - (other.isEmpty() || other.startsWith(node + " ") ? 0 : LEASE_TICKS);
    boolean rebuilds = check.differs(status) && freeTicks >= REBUILD_TICKS;
    boolean continues =
        freeTicks >= (check.agrees(status) ? 0 : 1)
            && check.storedRowsAgree(status)
            && !status.isTooLarge()
            && (failure == null
                || failure.generation() != status.generation()
                || ticks - failure.tick() >= RETRY_TICKS);
    if (status.generation() > 0 && !rebuilds && !continues) {
      return status;
    }
    Answer answer = views.process.join(views.change(new Claim(name, holder, lastBeat, rebuilds)));
    if (answer.done() >= 0) {
      begin(answer.status());
    }
    return answer.status();
  }

  private Status renew(Run own) {
    Status status = views.process.join(views.change(new Claim(name, holder, -1, false))).status();
    var unused = check.proceed(status);
    String reason = own.writer().failure();
    if (!status.lease().holder().equals(holder)) {
      end(own);
    } else if (own.generation() != status.generation()) {
      end(own);
      begin(status);
    } else if (reason != null || check.differs(status) || status.isTooLarge()) {
      end(own);
      failure = reason == null ? null : new Failure(status.generation(), ticks, reason);
      return views.process.join(views.change(new Release(name, holder, reason != null))).status();
    } else if (own.runner().whenEnded().toCompletableFuture().isCompletedExceptionally()) {
      // The runner refuses some offsets of other clusters, but a view can always be built again.
      return views.process.join(views.change(new Reset(name))).status();
    }
    return status;
  }

  private void begin(Status status) {
    var writer = new ViewWriter(views, check.view, holder);
    var projection =
        RaftProjection.ofRows("view." + name, views.source, writer, check.view.prefix(), writer);
    var means = new Runner.Means(new WriterThreads(views.process), BACKLOG_BYTES);
    var runner = projection.withHold(HOLD).startWith(views.system, means);
    run = new Run(status.generation(), writer, runner);
  }

  private void end(Run own) {
    var unused = own.runner().stop();
    run = null;
  }

  /** The runner reports its own delay, and this reports why there is no runner. */
  private void report(Status status) {
    String remedy = ". Correct the cause, and run raft-admin rebuild-view " + name;
    if (status.isTooLarge()) {
      report("the view exceeds 512 MiB" + remedy, true);
    } else if (status.lease().stopped()
        && failure != null
        && failure.generation() == status.generation()) {
      report(failure.reason() + remedy, true);
    } else if (check.differs(status)) {
      report("this node has another function than the nodes that run the view", false);
    } else {
      wellAt = views.process.nanoTime();
      reports.forget(this);
    }
  }

  private void report(String reason, boolean hasEnded) {
    long millis = (views.process.nanoTime() - wellAt) / 1_000_000;
    String address = views.system.address().hostPort();
    reports.note(
        this, new ProjectionDelays.Report("view." + name, address, millis, reason, hasEnded));
  }
}
