package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.reshape.Attachment;

/**
 * The table that the next segment will have, and the bases that it still wants. It belongs to the
 * archiver's thread, and does no I/O. A new archiver continues from the newest stored table.
 */
final class Lines {

  private static final Duration DAY = Duration.ofDays(1);

  private final SortedMap<PartitionId, Line> lines = new TreeMap<>();
  private final Map<PartitionId, WantedBase> wanted = new TreeMap<>();
  private final Map<NodeId, Set<PartitionId>> failed = new HashMap<>();
  private final Set<PartitionId> demanded = new TreeSet<>();
  private long namedBases;
  private String gap = "";
  private long gapMillis;

  Lines(@Nullable Table stored) {
    if (stored != null) {
      lines.putAll(stored.lines());
      namedBases = stored.namedBases();
      gap = stored.gap();
      gapMillis = stored.gapMillis();
    }
  }

  Line get(PartitionId partition) {
    return Objects.requireNonNull(lines.get(partition));
  }

  Optional<Line> find(Predicate<Line> test) {
    return lines.values().stream().filter(test).findFirst();
  }

  void put(Line line) {
    lines.put(line.id(), line);
  }

  /** Takes over a layout that is not older than any before. */
  void follow(Layout layout) {
    Map<PartitionId, Line> ended = new HashMap<>(lines);
    for (Layout.Place place : layout.places()) {
      Line line = ended.remove(place.id());
      if (line == null) {
        put(Line.first(place));
      } else if (!line.place().equals(place)) {
        put(new Line(place, line.end(), line.start(), line.previous(), line.writes()));
      }
    }
    for (PartitionId partition : ended.keySet()) {
      lines.remove(partition);
      demanded.remove(partition);
      drop(partition);
    }
  }

  /**
   * Notes the partitions whose replicas have failed on a node, and makes a new base due after each
   * new failure. The replica may have been outvoted, and its wrong state may be in the present base
   * or in a running upload. The points go on meanwhile.
   *
   * @param dueMillis the present time minus {@code base-every}; a base of that age is due
   */
  void noteFailures(NodeId node, Set<PartitionId> partitions, long segment, long dueMillis) {
    Set<PartitionId> before = failed.getOrDefault(node, Set.of());
    failed.put(node, Set.copyOf(partitions));
    for (PartitionId partition : partitions) {
      Line line = lines.get(partition);
      if (line == null || before.contains(partition)) {
        continue;
      }
      if (line.start().base() != null) {
        Start due = line.start().backdated(segment, dueMillis);
        put(line.with(due, line.previous()));
      }
      WantedBase request = wanted.get(partition);
      if (request != null) {
        request.isDoubted = true;
      }
    }
  }

  private void drop(PartitionId partition) {
    WantedBase request = wanted.remove(partition);
    if (request != null) {
      request.isDropped = true;
    }
  }

  /**
   * Notes entries that go into a segment. No replay can cross a merge, so that needs a new base.
   */
  void copied(
      PartitionId partition, List<LogEntry> entries, SnapshotBase end, long segment, long millis) {
    for (LogEntry entry : entries) {
      if (Attachment.of(entry) instanceof Attachment.Absorb) {
        breakAt(partition, entry.index(), end);
      }
    }
    Line line = get(partition);
    put(
        new Line(
            line.place(), end, line.start().continuedIn(segment, millis), line.previous(), null));
    WantedBase request = wanted.get(partition);
    if (request != null) {
      request.log = request.log.continuedIn(segment, millis);
    }
  }

  /** No replica has the next entry, so the log goes on at a later position. */
  void skip(PartitionId partition, SnapshotBase to, long millis) {
    Line line = get(partition);
    if (line.lastIndex() > 0 && !line.start().isMissing()) {
      lose(
          "no replica of %s had the entries after %s any more"
              .formatted(partition, line.end().position()),
          millis);
    }
    breakAt(partition, to.position().index(), to);
  }

  private void breakAt(PartitionId partition, long index, SnapshotBase end) {
    put(new Line(get(partition).place(), end, Start.MISSING, Start.MISSING, null));
    WantedBase request = wanted.get(partition);
    if (request != null) {
      request.floor = index;
      request.log = Start.MISSING;
    }
  }

  void lose(String what, long millis) {
    gap = what;
    gapMillis = millis;
  }

  /**
   * Gives up the bases that the store has lost, or whose later segments it has lost.
   *
   * @param unbrokenFrom the number from which on no segment is missing
   * @return true if it has given up any base
   */
  boolean audit(Set<BaseName> lostBases, long unbrokenFrom, long millis) {
    boolean hasLost = false;
    for (Line line : List.copyOf(lines.values())) {
      if (!line.start().isStored(base -> !lostBases.contains(base), unbrokenFrom)) {
        lose("the store has lost a base or a segment that " + line.id() + " needs", millis);
        drop(line.id());
        breakAt(line.id(), line.lastIndex(), line.end());
        hasLost = true;
      }
    }
    return hasLost;
  }

  /**
   * Names each stored base up to whose index the log is archived.
   *
   * @param dueMillis as for {@link #noteFailures}
   */
  void nameBases(long segment, long dueMillis) {
    for (WantedBase request : List.copyOf(wanted.values())) {
      Start base = request.stored;
      Line line = get(request.partition);
      if (base == null || base.index() > line.lastIndex()) {
        continue;
      }
      drop(line.id());
      if (base.index() >= request.floor) {
        Start start =
            base.index() == line.lastIndex()
                ? base
                : base.continuedIn(request.log.since(), request.log.sinceMillis());
        start = request.isDoubted ? start.backdated(segment, dueMillis) : start;
        // A demand usually follows a change of rules, which no replay can cross.
        Start previous = demanded.remove(line.id()) ? Start.MISSING : line.start();
        put(line.with(start, previous));
        namedBases++;
      }
    }
  }

  /**
   * Asks for the bases that are missing or due, and returns all requests, the missing ones first.
   */
  List<WantedBase> askForBases(Stamp next, Duration baseEvery, long millis) {
    for (Line line : lines.values()) {
      boolean isDemanded = demanded.contains(line.id());
      if (isDemanded || line.start().isMissing() || line.start().isOlderThan(baseEvery, millis)) {
        WantedBase request =
            wanted.computeIfAbsent(line.id(), id -> new WantedBase(id, next, line.lastIndex()));
        request.isMissing = line.start().isMissing();
        request.isDemanded = isDemanded;
      }
    }
    return wanted.values().stream().sorted(Comparator.comparing(each -> !each.isMissing)).toList();
  }

  /** Wants a base of each partition from a snapshot that is taken after this call. */
  void demandBases() {
    demanded.addAll(lines.keySet());
    demanded.forEach(this::drop);
  }

  /** Describes a partition whose demanded base is not named yet, if there is one. */
  Optional<String> demandedBase() {
    return describe(
        line -> demanded.contains(line.id()),
        demanded.size() + " partitions still need their new base, such as %s");
  }

  /** Describes a partition that cannot be replayed, if there is one. */
  Optional<String> missingBase() {
    return describe(line -> line.start().isMissing(), "%s has no base yet");
  }

  /** Describes a partition whose base is a day overdue, if there is one. */
  Optional<String> overdueBase(Duration baseEvery, long millis) {
    return describe(
        line -> line.start().isOlderThan(baseEvery.plus(DAY), millis),
        "the base of %s is more than a day overdue");
  }

  private Optional<String> describe(Predicate<Line> test, String text) {
    return find(test)
        .map(
            line -> {
              WantedBase request = wanted.get(line.id());
              String why = request == null ? "" : request.problem;
              return text.replace("%s", line.id().toString()) + (why.isEmpty() ? "" : ": " + why);
            });
  }

  /** Describes the last loss if it was within a day, and is empty otherwise. */
  String recentGap(long millis) {
    return gap.isEmpty() || Math.abs(millis - gapMillis) > DAY.toMillis()
        ? ""
        : "at " + Instant.ofEpochMilli(gapMillis) + ", " + gap;
  }

  /** Tells whether a stored table has a line that has ended, which only a full table can say. */
  boolean lacksLineOf(Table stored) {
    return !lines.keySet().containsAll(stored.lines().keySet());
  }

  boolean differsFrom(@Nullable Table stored) {
    return stored == null || !lines.equals(stored.lines()) || gapMillis != stored.gapMillis();
  }

  Table table(SegmentName name, ClusterMap map) {
    return new Table(
        name,
        map.level(),
        map.initialPartitions(),
        map.lastPartition(),
        namedBases,
        gap,
        gapMillis,
        new TreeMap<>(lines),
        false);
  }
}
