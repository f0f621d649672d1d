package org.raftactors.cluster.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.monitoring.Counter;
import org.raftactors.monitoring.Monitor;
import org.raftactors.monitoring.ThrottledLog;
import org.raftactors.process.ProcessEnvironment;
import org.raftactors.snapshot.ForeignSnapshot;
import org.raftactors.snapshot.SnapshotStore;
import org.slf4j.LoggerFactory;

/**
 * The archiver's second thread. It stores the bases that the archiver wants, one at a time. Once an
 * hour it lists the store, looks for lost objects, and prunes. Nothing is durable: a base that no
 * line names is pruned later.
 */
final class Upkeep {

  private static final Duration IDLE = Duration.ofMillis(500);
  private static final Duration DAY = Duration.ofDays(1);

  /**
   * What a listing lacks of a table that was stored before the listing.
   *
   * @param unbrokenFrom a number from which on no segment is missing. It is the lowest such number
   *     if the table needs an earlier segment
   * @param hasFullSegment false if the tables after it cannot be completed any more
   */
  record Audit(Set<BaseName> lostBases, long unbrokenFrom, boolean hasFullSegment) {

    static Audit of(Inventory inventory, Table stored) throws IOException {
      Set<BaseName> lost = new HashSet<>();
      stored.lines().values().stream()
          .flatMap(line -> Stream.ofNullable(line.start().base()))
          .forEach(lost::add);
      inventory.forEach(lost::remove);
      // An upload that seemed to fail may be whole. Until the next segment names its predecessor,
      // the chain may end with that copy, which has the same stamp and the same content.
      Stamp stamp = stored.name().stamp();
      Chain chain = new Chain(inventory);
      SegmentName each = chain.next();
      while (each != null && stamp.isBefore(each.stamp())) {
        each = chain.next();
      }
      long unbrokenFrom = stamp.number() + 1;
      each = each != null && each.stamp().equals(stamp) ? each : null;
      for (; each != null; each = chain.before(each)) {
        if (each.isFull()) {
          return new Audit(lost, chain.backTo(each, stored.firstNeeded()).number(), true);
        }
        unbrokenFrom = each.number();
      }
      return new Audit(lost, unbrokenFrom, false);
    }
  }

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Upkeep.class));
  private final Surroundings node;
  private final ProcessEnvironment process;
  private final Archive archive;
  private final Tenure tenure;
  private final AtomicReference<@Nullable Audit> audit = new AtomicReference<>();
  private final EndedLines ended = new EndedLines();
  private final AtomicReference<@Nullable PartitionId> endedLoss = new AtomicReference<>();
  private volatile List<WantedBase> wanted = List.of();
  private volatile @Nullable Table newest;
  private volatile boolean storeWorks;
  private volatile boolean mayPrune;
  private volatile String pruningProblem = "";
  private volatile long prunedAt;

  Upkeep(Surroundings node, Archive archive, Tenure tenure) {
    this.node = node;
    this.process = node.process();
    this.archive = archive;
    this.tenure = tenure;
    this.prunedAt = process.nanoTime();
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

  Optional<Audit> takeAudit() {
    return Optional.ofNullable(audit.getAndSet(null));
  }

  /** Returns a partition that has ended, and whose base the store has lost. */
  Optional<PartitionId> takeEndedLoss() {
    return Optional.ofNullable(endedLoss.getAndSet(null));
  }

  /** Deleted data would stay in the archive unnoticed. */
  Optional<String> overduePruning() {
    return Optional.of(pruningProblem)
        .filter(problem -> !problem.isEmpty() && process.nanoTime() - prunedAt > DAY.toNanos())
        .map(problem -> "pruning has failed for more than a day: " + problem);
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
        pruneAt = now + every;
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
    try {
      Table stored = newest;
      Inventory inventory = Inventory.ofNode(archive, process);
      // This audit comes first, because it must choose its bases before the store is listed.
      ended
          .audit(inventory, node.settings().keep(), process.currentTimeMillis())
          .ifPresent(endedLoss::set);
      if (stored != null) {
        audit(inventory, stored);
      }
      Pruning.forEachUnneeded(
          inventory,
          node.settings(),
          process.currentTimeMillis(),
          name -> {
            if (!tenure.isOver()) {
              archive.delete(name);
            }
          });
      pruningProblem = "";
      prunedAt = process.nanoTime();
    } catch (IOException | RuntimeException e) {
      pruningProblem = Problems.describe(e);
      log.warn("the log archive in {} cannot be pruned: {}", archive.store(), pruningProblem);
    }
  }

  void audit(Inventory inventory, Table stored) throws IOException {
    audit.set(Audit.of(inventory, stored));
  }

  private void fetch(WantedBase request) throws InterruptedException {
    BooleanSupplier cancelled = () -> tenure.isOver() || request.isDropped;
    try (SnapshotStore.Content snapshot =
        node.join(node.snapshots().get().search(request.partition, cancelled, cancelled))) {
      long index =
          ForeignSnapshot.open("for the log archive", snapshot).header().base().position().index();
      BaseName name =
          new BaseName(request.partition, request.stamp, index, process.secureRandom().nextInt());
      upload(name, snapshot, cancelled);
      Monitor.get(node.system()).count(Counter.ARCHIVE_BYTES, snapshot.size());
      request.problem = "";
      request.stored = new Start(name, snapshot.size(), 0, 0);
    } catch (IOException | RuntimeException e) {
      // Each attempt writes a snapshot, which is worth a quick retry only if the points wait for
      // it.
      Duration every = node.settings().every();
      Duration pause = request.isMissing ? every : node.settings().upkeepEvery();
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
