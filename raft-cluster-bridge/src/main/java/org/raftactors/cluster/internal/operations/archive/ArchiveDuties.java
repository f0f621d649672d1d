package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * The work of a node whose settings name an archive. While it leads the system partition, it is the
 * archiver. It also checks every five minutes that it can read the newest segment. That finds an
 * unshared directory or wrong credentials before this node leads. Every node warns if the restore
 * points stop, because there may be no archiver that could.
 *
 * <p>Belongs to the {@link ArchiveAgent}. Each of the four threads has one task at a time, so a
 * store that hangs piles up nothing.
 */
final class ArchiveDuties {

  private static final Duration CHECK_EVERY = Duration.ofMinutes(5);
  private static final Duration CHECK_AGAIN = Duration.ofSeconds(15);
  private static final Duration CHECK_PATIENCE = Duration.ofMinutes(1);

  /** A node warns once the points have lacked for this time, and for {@link #MISSED_ROUNDS}. */
  private static final Duration WARN_AFTER = Duration.ofMinutes(1);

  private static final int MISSED_ROUNDS = 4;

  private interface Loop {
    void run() throws InterruptedException;
  }

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(ArchiveDuties.class));
  private final Surroundings node;
  private final ProcessEnvironment process;
  private final BackupStore store;
  private final ArchiveWatch watch;
  private final Executor threads;
  private CompletableFuture<?> rounds = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> bases = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> audit = CompletableFuture.completedFuture(true);
  private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(false);
  private long checkedAt;

  /** True if the last check knew no segment. Such a check also succeeds in a wrong store. */
  private boolean hasOnlyListed;

  /** The time of the node's start or of its last warning. */
  private long quietSince;

  private boolean hasWarned;
  private volatile @Nullable Tenure tenure;
  private @Nullable Archiver archiver;

  /** Makes the store, without contacting it. It is closed when the node stops. */
  ArchiveDuties(Surroundings node) {
    this.node = node;
    this.process = node.process();
    this.threads =
        node.system()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig(ArchiveSettings.PATH + ".blocking-dispatcher"));
    this.store = open(node.system(), node.settings());
    this.watch = ArchiveWatch.get(node.system());
    this.checkedAt = process.nanoTime() - CHECK_EVERY.toNanos();
    this.quietSince = process.nanoTime();
    watch.switchOn(node);
    var unused = node.state().stopped().thenRun(this::close);
  }

  private BackupStore open(ActorSystem<?> system, ArchiveSettings settings) {
    boolean isClass = settings.directory().isEmpty();
    try {
      return isClass
          ? ArchiveSettings.storeOfClass(settings.store(), system.dynamicAccess().classLoader())
          : process.call(() -> NodeEnvironment.of(system).archive(settings.directory()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s.%s: %s"
              .formatted(ArchiveSettings.PATH, isClass ? "store" : "directory", e.getMessage()),
          e);
    }
  }

  private void close() {
    Optional.ofNullable(tenure).ifPresent(Tenure::end);
    try {
      if (store instanceof AutoCloseable closeable) {
        closeable.close();
      }
    } catch (Exception e) {
      log.warn("the store {} of the log archive cannot be closed: {}", store, Problems.describe(e));
    }
  }

  /** Called every second. */
  void tick() {
    NodeState state = node.state();
    if (!state.started().isDone() || state.stopped().isDone()) {
      quietSince = process.nanoTime(); // The wait for the other nodes is no reason to warn.
      return;
    } else if (state.isHeld()) {
      quietSince = process.nanoTime();
      watch.waitsFor("the cluster comes from a restore or a recovery, and is held until `resume`");
      return;
    }
    warnIfPointsLack();
    state.deferred().needAll(); // A replica that has not started has no log end.
    if (!state.map().isCurrent()) {
      return; // A restore point names the level of the map.
    }
    watch.waitsFor("");
    Archive archive = new Archive(store, state.clusterId());
    lead(archive, node.leadingTerm());
    check(archive);
  }

  /** A former archiver answers only the demands that it has met. */
  void answer(ArchiveMessage.Demand demand) {
    tick(); // This node may just have become the leader.
    Tenure present = tenure;
    if (present != null && archiver != null) {
      ArchiveMessage.Receipt receipt = archiver.demands.answer(demand);
      if (!present.isOver() || receipt.pointMillis() != 0) {
        demand.replyTo().tell(receipt);
      }
    }
  }

  private void warnIfPointsLack() {
    Duration age =
        Collections.max(List.of(WARN_AFTER, node.settings().every().multipliedBy(MISSED_ROUNDS)));
    if (process.nanoTime() - quietSince < age.toNanos()) {
      return;
    }
    Optional<String> lack = watch.lackOfPoints(age);
    if (lack.isPresent()) {
      quietSince = process.nanoTime();
      log.warn("{}. Newer writes cannot be restored from the archive. See explain", lack.get());
    } else if (hasWarned) {
      log.info("the log archive stores restore points again");
    }
    hasWarned = lack.isPresent();
  }

  private void lead(Archive archive, long term) {
    Tenure present = tenure;
    if (present != null && present.term() != term) {
      present.end();
    }
    if ((present == null || present.isOver()) && term > 0 && rounds.isDone()) {
      present = new Tenure(process, term, new AtomicBoolean());
      tenure = present;
      archiver = new Archiver(node, archive, present);
      rounds = begin(present, archiver::run);
    }
    if (present == null || present.isOver() || archiver == null) {
      return;
    }
    if (bases.isDone()) {
      bases = begin(present, archiver.upkeep::run);
    }
    Auditor auditor = archiver.auditor;
    Table newest = archiver.upkeep.newest().orElse(null);
    if (newest != null && audit.isDone() && auditor.isDue()) {
      audit = begin(present, () -> auditor.run(newest));
    }
  }

  /** A task that fails ends its tenure. The next tenure begins again from the store. */
  private CompletableFuture<?> begin(Tenure of, Loop loop) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            loop.run();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            of.end();
          } catch (RuntimeException | Error e) {
            if (!of.isOver() && !node.state().stopped().isDone()) {
              log.error("the archiver has failed, and begins again", e);
            }
            of.end();
          }
        },
        threads);
  }

  private void check(Archive archive) {
    Duration passed = Duration.ofNanos(process.nanoTime() - checkedAt);
    SegmentName newest = watch.newestSegment().orElse(null);
    boolean canCheckMore = hasOnlyListed && newest != null;
    if (!check.isDone()) {
      if (passed.compareTo(CHECK_PATIENCE) > 0) {
        watch.checked("the store " + store + " does not answer");
      }
    } else if ((newest != null || watch.hasHeardOfAnObstacle())
        && passed.compareTo(check.join() && !canCheckMore ? CHECK_EVERY : CHECK_AGAIN) >= 0) {
      checkedAt = process.nanoTime();
      hasOnlyListed = newest == null;
      check =
          CompletableFuture.supplyAsync(() -> canRead(archive, newest), threads)
              .exceptionally(error -> false);
    }
  }

  /** An archiver that cannot list the store names no segment, so the node then lists it, too. */
  private boolean canRead(Archive archive, @Nullable SegmentName newest) {
    try {
      if (newest == null) {
        store.forEachName(any -> {});
      } else {
        var unused = archive.table(newest);
      }
      watch.checked("");
      return true;
    } catch (IOException | RuntimeException e) {
      watch.checked(Problems.describe(e));
      log.warn("this node cannot read the log archive in {}: {}", store, Problems.describe(e));
      return false;
    }
  }
}
