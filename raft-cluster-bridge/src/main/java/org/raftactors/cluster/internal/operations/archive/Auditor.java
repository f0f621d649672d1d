package org.raftactors.cluster.internal.operations.archive;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.backup.SizedListing;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.BackOff;
import org.raftactors.snapshot.SnapshotStore;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the store still has what the newest table needs. An audit lists these objects,
 * which shows all that are lost, empty or rewritten. It reads the rewritten objects, and some
 * others in turn. One audit runs at a time, and nothing is durable.
 *
 * <p>Of the objects that were not rewritten since the last audit that needed them, an audit reads
 * only 64 segments and 64 bases, and each new archiver begins again with the newest segments.
 * Beyond 4 MiB of each kind, it reads only their beginnings. Audits are rarer if they list more
 * than 48,000 names, or keep finding losses.
 *
 * <p>The archiver also looks every hour for the bases of the partitions that it has seen end within
 * half of {@code keep}. The finding {@code log-archive-gap} misses the loss of any other object,
 * although older points may need that object.
 */
final class Auditor {

  private static final Duration EVERY = Duration.ofMinutes(2);
  private static final int ROUNDS = 12;

  /** Audits are rarer if their listings are long. */
  private static final long NANOS_PER_NAME = 2_500_000;

  /** An audit reads this many segments, and as many bases. */
  private static final int READS = 64;

  /** After this many bytes of either kind, it reads only the beginnings of the objects. */
  private static final long WHOLE_BYTES = 4 << 20;

  /** An object counts as lost after so many failures in a row, while another can be read. */
  private static final int ATTEMPTS = 10;

  /**
   * What the store lacks of a table that was stored before the audit.
   *
   * @param unbrokenFrom a number from which on no segment is missing. It is the lowest such number
   *     if the table needs an earlier segment
   * @param hasFullSegment false if the tables after it cannot be completed any more
   */
  record Audit(Set<BaseName> lostBases, long unbrokenFrom, boolean hasFullSegment) {

    /** Goes by the names alone, and shows each needed segment to a visitor, the newest first. */
    static Audit of(Inventory inventory, Table stored, Consumer<SegmentName> needed)
        throws IOException {
      Set<BaseName> lost = stored.bases().keySet();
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
      long firstNeeded = stored.firstNeeded();
      boolean hasFull = false;
      each = each != null && each.stamp().equals(stamp) ? each : null;
      while (each != null) {
        needed.accept(each);
        hasFull |= each.isFull();
        unbrokenFrom = each.number();
        each = hasFull && unbrokenFrom <= firstNeeded ? null : chain.before(each);
      }
      return new Audit(lost, unbrokenFrom, hasFull);
    }

    boolean showsLoss(Table stored) {
      return !lostBases.isEmpty() || !hasFullSegment || unbrokenFrom > stored.firstNeeded();
    }
  }

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Auditor.class));
  private final ProcessEnvironment process;
  private final Archive archive;
  private final HeapShare heap;
  private final Tenure tenure;
  private final List<SegmentName> toRead = new ArrayList<>();
  private final Set<String> changed = new HashSet<>();
  private final Set<SegmentName> rewritten = new LinkedHashSet<>();
  private @Nullable Table audited;
  private long auditedMillis = Long.MAX_VALUE;
  private long listedMillis;
  private BackOff pause;
  private String listAfter = "";
  private long readBelow = Long.MAX_VALUE;
  private long newestFull;
  private int turnOfBases;
  private long names;
  private long bytesLeft;
  private int attempts;
  private volatile long dueAt;
  private volatile long expectedAt;
  private volatile String problem = "";
  private volatile @Nullable Audit result;

  Auditor(Archive archive, Tenure tenure, ArchiveSettings settings, HeapShare heap) {
    this.heap = heap;
    this.process = tenure.process();
    this.archive = archive;
    this.tenure = tenure;
    Duration longest = settings.upkeepEvery();
    this.pause =
        BackOff.of(
            Collections.min(List.of(EVERY, settings.every().multipliedBy(ROUNDS), longest)),
            longest);
    this.dueAt = process.nanoTime() + pause.duration().toNanos();
    this.expectedAt = dueAt;
  }

  boolean isDue() {
    return result == null && process.nanoTime() - dueAt >= 0;
  }

  Optional<Audit> take() {
    Optional<Audit> taken = Optional.ofNullable(result);
    taken.ifPresent(any -> result = null);
    return taken;
  }

  /** Describes why the audits keep failing, if they do. */
  Optional<String> overdue() {
    return Optional.of("its objects cannot be checked: " + problem)
        .filter(
            any ->
                !problem.isEmpty()
                    && process.nanoTime() - expectedAt > ArchiveWatch.BEHIND.toNanos());
  }

  /** Uses the listing with which a new archiver begins. */
  void begin(Inventory inventory, Table stored) throws IOException {
    result = Audit.of(inventory, stored, any -> {});
  }

  void run(Table stored) throws InterruptedException {
    if (problem.isEmpty()) {
      expectedAt = process.nanoTime();
      problem = "the store is too slow";
    }
    try {
      Audit listed = list(stored, listAfter);
      // A loss costs new bases, so a listing of all segments must confirm it.
      listed = listed.showsLoss(stored) ? list(stored, "") : listed;
      if (listed.unbrokenFrom() > stored.name().number()) {
        var unused = new Pointer(stored.name(), 0).loss(archive); // Throws if the listing is wrong.
      }
      Audit audit = read(listed, stored);
      // A store that keeps losing objects must not get all bases again every few minutes.
      pause = audit.showsLoss(stored) ? pause.doubled() : pause.reset();
      problem = "";
      audited = stored;
      auditedMillis = listedMillis;
      result = audit;
    } catch (IOException | RuntimeException e) {
      problem = Problems.describe(e);
      if (!tenure.isOver()) {
        log.warn("the log archive in {} cannot be checked: {}", archive.store(), problem);
      }
    }
    dueAt = process.nanoTime() + Math.max(pause.duration().toNanos(), names * NANOS_PER_NAME);
  }

  private Audit list(Table stored, String after) throws IOException {
    String prefix = archive.cluster() + ".";
    Map<String, Long> sizes = new HashMap<>();
    stored.bases().forEach((base, size) -> sizes.put(prefix + base, size));
    Inventory.Source source =
        action -> {
          SizedListing.Visitor unlessShort =
              (name, size, millis) -> {
                names++;
                listedMillis = Math.max(listedMillis, millis);
                if (millis > auditedMillis && changed.size() < READS * READS) {
                  changed.add(name);
                }
                if (size >= sizes.getOrDefault(name, 1L)) {
                  action.accept(name);
                }
              };
          if (archive.store() instanceof SizedListing store) {
            store.forEachSize(prefix + "base.", "", unlessShort);
            store.forEachSize(prefix + "segment.", after, unlessShort);
          } else {
            archive.store().forEachName(name -> unlessShort.accept(name, Long.MAX_VALUE, 0));
          }
        };
    names = 0;
    listedMillis = 0;
    toRead.clear();
    changed.clear();
    rewritten.clear();
    try (var held = heap.hold()) {
      return Audit.of(Inventory.ofNode(archive, held).listedBy(source), stored, this::needs);
    }
  }

  private void needs(SegmentName segment) {
    String name = archive.cluster() + "." + segment;
    listAfter = name.substring(0, name.length() - 1);
    newestFull = Math.max(newestFull, segment.isFull() ? segment.number() : 0);
    if (audited != null && segment.number() <= audited.name().number() && changed.contains(name)) {
      rewritten.add(segment);
    } else if (segment.number() < readBelow && toRead.size() < READS) {
      toRead.add(segment);
    }
  }

  private Audit read(Audit listed, Table stored) throws IOException, InterruptedException {
    attempts = ATTEMPTS;
    bytesLeft = WHOLE_BYTES;
    long unbrokenFrom = listed.unbrokenFrom();
    for (SegmentName name : Stream.concat(rewritten.stream(), toRead.stream()).toList()) {
      if (name.number() >= unbrokenFrom && !canRead(() -> read(name), stored)) {
        unbrokenFrom = name.number() + 1;
      }
    }
    bytesLeft = WHOLE_BYTES;
    Set<BaseName> lost = new HashSet<>(listed.lostBases());
    Map<BaseName, Long> known = audited == null ? Map.of() : audited.bases();
    int place = 0;
    for (var base : stored.bases().entrySet()) {
      BaseName name = base.getKey();
      boolean whole = known.containsKey(name) && changed.contains(archive.cluster() + "." + name);
      boolean isDue = (place++ / READS == turnOfBases || whole) && !lost.contains(name);
      if (isDue && !canRead(() -> read(name, base.getValue(), whole), stored)) {
        lost.add(name);
      }
    }
    readBelow = toRead.size() < READS ? Long.MAX_VALUE : toRead.get(READS - 1).number();
    turnOfBases = (turnOfBases + 1) * READS < place ? turnOfBases + 1 : 0;
    return new Audit(lost, unbrokenFrom, listed.hasFullSegment() && newestFull >= unbrokenFrom);
  }

  private void read(SegmentName name) throws IOException {
    if (bytesLeft > 0 || rewritten.contains(name)) {
      archive.segment(name).pages().forEach(page -> bytesLeft -= page.bytes().length);
    } else {
      var unused = archive.table(name);
    }
  }

  private void read(BaseName name, long size, boolean whole) throws IOException {
    try (SnapshotStore.Content content = archive.base(name, size)) {
      ForeignSnapshot base = archive.open(name, content);
      if (size <= bytesLeft || whole) {
        base.verify();
        bytesLeft -= size;
      }
    }
  }

  /** Throws if the whole store fails, which is no loss. */
  private boolean canRead(Archiver.StoreCall read, Table stored)
      throws IOException, InterruptedException {
    for (int attempt = 1; !tenure.isOver(); attempt++) {
      try {
        read.run();
        break;
      } catch (IOException | RuntimeException e) {
        if (!(e instanceof DamagedObjectException
            || e instanceof EOFException
            || e instanceof UnusableSnapshotException)) {
          var unused = archive.table(stored.name());
          if (attempt < attempts) {
            tenure.sleep(Duration.ofSeconds(2));
            continue;
          }
          attempts = 1; // Further objects probably fail for the same reason.
        }
        log.warn("the log archive gives up an object: {}", Problems.describe(e));
        return false;
      }
    }
    return true;
  }
}
