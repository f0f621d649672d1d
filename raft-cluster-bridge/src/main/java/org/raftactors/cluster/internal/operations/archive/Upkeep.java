package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.SteadyClock;
import org.raftactors.snapshot.SnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archiver's second thread. It stores the bases that the archiver wants, one at a time. Once an
 * hour it lists the store, and prunes. Nothing is durable: a base that no line names is pruned
 * later.
 */
final class Upkeep {

  private static final Duration IDLE = Duration.ofMillis(500);
  private static final int MANY_REFUSALS = 100;
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

  private final ThrottledLog log = new ThrottledLog(LOG);
  private final Surroundings node;
  private final ProcessEnvironment process;
  private final Archive archive;
  private final Tenure tenure;
  private final EndedLines ended = new EndedLines();
  private final AtomicReference<@Nullable PartitionId> endedLoss = new AtomicReference<>();
  private volatile List<WantedBase> wanted = List.of();
  private volatile @Nullable Table newest;
  private volatile boolean storeWorks;
  private volatile boolean mayPrune;
  private volatile String pruningProblem = "";
  private volatile int failedPrunings;
  private long deleted;
  private long undeleted;
  private long deletedUpToMillis;

  Upkeep(Surroundings node, Archive archive, Tenure tenure) {
    this.node = node;
    this.process = node.process();
    this.archive = archive;
    this.tenure = tenure;
  }

  /** Takes the archiver's requests, and the newest table that it has stored. */
  void want(List<WantedBase> bases, @Nullable Table stored) {
    wanted = bases;
    Table before = newest;
    if (before != null && stored != null && !before.name().equals(stored.name())) {
      ended.note(before, stored);
    }
    newest = stored;
  }

  /** No snapshots are taken for a store that fails. */
  void storeWorks(boolean works) {
    storeWorks = works;
  }

  /** Nothing is deleted from an archive that may belong to another history of the cluster. */
  void mayPrune(boolean may) {
    mayPrune = may;
  }

  Optional<Table> newest() {
    return Optional.ofNullable(newest);
  }

  /** Returns a partition that has ended, and whose base the store has lost. */
  Optional<PartitionId> takeEndedLoss() {
    return Optional.ofNullable(endedLoss.getAndSet(null));
  }

  /** Deleted data would stay in the archive unnoticed. */
  Optional<String> overduePruning() {
    return Optional.of("pruning keeps failing: " + pruningProblem)
        .filter(any -> failedPrunings > 1 && storeWorks);
  }

  void run() throws InterruptedException {
    long every = node.settings().upkeepEvery().toNanos();
    // The first pruning comes early, so that frequent changes of the leader cannot prevent all.
    long pruneAt = process.nanoTime() + every / 10;
    while (!tenure.isOver()) {
      long now = process.nanoTime();
      WantedBase next = wanted.stream().filter(each -> isOpen(each, now)).findFirst().orElse(null);
      if (now - pruneAt >= 0 && mayPrune) {
        prune();
        pruneAt = process.nanoTime() + (failedPrunings == 1 ? every / 10 : every);
      } else if (next != null && storeWorks) {
        fetch(next);
      } else {
        tenure.sleep(IDLE);
      }
    }
  }

  private static boolean isOpen(WantedBase request, long now) {
    return request.stored == null && !request.isDropped && now - request.notBefore.orElse(now) >= 0;
  }

  private void prune() {
    // A store that fails altogether has its own alarm.
    int failures = storeWorks ? failedPrunings + 1 : 1;
    deleted = 0;
    undeleted = 0;
    try (var heap = MemoryPlan.share(node.system(), HeapUse.ARCHIVE_NAMES).hold()) {
      Inventory inventory = Inventory.ofNode(archive, heap);
      long nowMillis = SteadyClock.of(process).millis();
      // This audit comes first, because it must choose its bases before the store is listed.
      ended.audit(inventory, node.settings().keep(), nowMillis).ifPresent(endedLoss::set);
      Pruning.forEachUnneeded(inventory, node.settings(), nowMillis, this::delete);
      failedPrunings = undeleted == 0 ? 0 : failures;
    } catch (IOException | RuntimeException e) {
      pruningProblem = Problems.describe(e);
      failedPrunings = failures;
    }
    if (deleted > 0) {
      LOG.info(
          "pruning has deleted {} objects of the log archive in {}{}, because {}.keep is {} s",
          deleted,
          archive.store(),
          deletedUpToMillis == 0
              ? ""
              : ", with the restore points up to " + Instant.ofEpochMilli(deletedUpToMillis),
          ArchiveSettings.PATH,
          node.settings().keep().toSeconds());
    }
    if (failedPrunings > 0) {
      log.warn("the log archive in {} cannot be pruned: {}", archive.store(), pruningProblem);
    }
  }

  /** Goes on after an object that cannot be deleted, unless the whole store fails. */
  private void delete(Object name) throws IOException {
    try {
      if (!tenure.isOver()) {
        archive.delete(name);
        deleted++;
        deletedUpToMillis =
            Math.max(deletedUpToMillis, name instanceof SegmentName it ? it.millis() : 0);
      }
    } catch (IOException | RuntimeException e) {
      pruningProblem =
          "%d objects cannot be deleted, such as %s: %s"
              .formatted(++undeleted, name, Problems.describe(e));
      // Thousands of refusals take their time, and the points must not wait for them.
      if (undeleted >= MANY_REFUSALS
          && (!storeWorks
              || wanted.stream().anyMatch(it -> it.isMissing && isOpen(it, process.nanoTime())))) {
        throw e;
      }
    }
  }

  private void fetch(WantedBase request) throws InterruptedException {
    BooleanSupplier cancelled = () -> tenure.isOver() || request.isDropped;
    try (SnapshotStore.Content snapshot =
        node.join(node.snapshots().get().search(request.partition, cancelled, cancelled))) {
      long index =
          ForeignSnapshot.open("for the log archive", snapshot).header().base().position().index();
      BaseName name =
          new BaseName(request.partition, request.stamp, index, process.secureRandom().nextInt());
      request.uploads++;
      upload(name, snapshot, cancelled);
      Monitor.get(node.system()).count(Counter.ARCHIVE_BYTES, snapshot.size());
      request.problem = "";
      request.stored = new Start(name, snapshot.size(), 0, 0);
    } catch (IOException | RuntimeException e) {
      // Each attempt writes a snapshot, which is worth a quick retry only if somebody waits for it.
      Duration longest = node.settings().upkeepEvery();
      Duration quick = node.settings().every().multipliedBy(Math.max(1, request.uploads));
      Duration pause =
          request.isMissing || request.isDemanded
              ? Collections.min(List.of(quick, longest))
              : longest;
      request.notBefore = OptionalLong.of(process.nanoTime() + pause.toNanos());
      request.problem = Problems.describe(e);
      if (!cancelled.getAsBoolean()) {
        log.warn("the log archive gets no base of {}: {}", request.partition, request.problem);
      }
    }
  }

  private void upload(BaseName name, SnapshotStore.Content snapshot, BooleanSupplier cancelled)
      throws IOException {
    try {
      archive.put(name, streamOf(snapshot, cancelled), snapshot.size());
      try (SnapshotStore.Content copy = archive.base(name, snapshot.size())) {
        archive.open(name, copy).verify();
      }
    } catch (IOException | RuntimeException e) {
      try {
        archive.delete(name); // No line names it, and it may be large.
      } catch (IOException | RuntimeException again) {
        e.addSuppressed(again);
      }
      throw e;
    }
  }

  private static InputStream streamOf(SnapshotStore.Content snapshot, BooleanSupplier cancelled) {
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        if (cancelled.getAsBoolean()) {
          throw new IOException("the base is not wanted any more");
        }
        int read = length == 0 ? 0 : snapshot.read(position, ByteBuffer.wrap(into, offset, length));
        position += Math.max(0, read);
        return read;
      }
    };
  }
}
