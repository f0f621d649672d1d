package org.raftactors.cluster.nodesim.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Judges each restore point that a node uploads to one store, and each deletion there. */
final class Points implements FaultyStore.Observer {

  private static final long MILLI = 1_000_000;

  private final Site site;
  private final World world;
  private final FaultyStore store;
  private final Past past;
  private final Pauses pauses;
  private final List<Machine> machines = new ArrayList<>();
  private final Map<ClusterHistory, List<StoredTable>> tables = new HashMap<>();
  private final Map<String, ClusterHistory> histories = new HashMap<>();
  private final Map<String, Upload> uploads = new HashMap<>();

  /** The instant is the beginning of its millisecond, by a clock that may have jumped. */
  private record Upload(int bytes, long instant, Set<String> needs) {}

  Points(Site site, FaultyStore store, Past past, Pauses pauses) {
    this.site = site;
    this.world = site.world();
    this.store = store;
    this.past = past;
    this.pauses = pauses;
    store.observe(this);
    site.onNewMachine(machines::add);
  }

  @Override
  public void puts(Machine by, String name, byte[] content) {
    ClusterHistory history = site.part(Clusters.class).of(by.name());
    if (history.chronicle().money().calls().isHeld()) {
      world.fail("hold", by + " stores " + name + ", although nobody has resumed its cluster");
    }
    if (!name.contains(".segment.")) {
      world.count(FaultyStore.isPointer(name) ? "archive: pointer" : "archive: base");
      return;
    }
    try {
      StoredTable table = StoredTable.read(name, content, tablesOf(history));
      if (histories.computeIfAbsent(table.cluster(), any -> history) != history) {
        fail(table, "has the id of another cluster");
      }
      tablesOf(history).add(table);
      long instant = (world.now() / MILLI - (by.clock().millis() - table.millis())) * MILLI;
      uploads.put(
          name, new Upload(content.length, instant, table.isPoint() ? table.needs() : Set.of()));
      world.trace().remark(by.name(), "uploads " + name);
      world.count(table.isPoint() ? "archive: point" : "archive: segment without a point");
      if (table.hasHole()) {
        world.count("archive: hole in a log");
      }
      if (table.isPoint()) {
        judgeOwners(table, by);
        judgeInstant(
            table, history, hasJumped(by) ? OptionalLong.empty() : OptionalLong.of(instant));
      }
    } catch (IOException | RuntimeException e) {
      world.unexpected(e);
    }
  }

  /** Returns the judge of a point that is demanded now. It passes a point in another store. */
  Consumer<Instant> demanded(boolean newBases) {
    long asked = world.now();
    Set<String> old = Set.copyOf(store.intact().objects.keySet());
    return time ->
        tables.values().stream()
            .flatMap(List::stream)
            .filter(point -> point.isPoint() && point.millis() == time.toEpochMilli())
            .forEach(
                point -> {
                  world.count("archive: demanded point");
                  if (!hasAClockJumped() && uploads.get(point.name()).instant + MILLI < asked) {
                    fail(point, "answers a demand that came after its instant");
                  } else if (newBases
                      && point.lines().values().stream()
                          .map(StoredTable.Line::base)
                          .anyMatch(old::contains)) {
                    fail(point, "answers a demand for new bases with an old base");
                  }
                });
  }

  private boolean hasJumped(Machine machine) {
    return site.marks(machine).contains(Site.Mark.CLOCK_JUMPED);
  }

  private void judgeOwners(StoredTable point, Machine archiver) {
    for (StoredTable.Line line : point.lines().values()) {
      if (line.fence().sealed() || line.fence().generation() != line.member().generation()) {
        fail(point, "gives keys to an owner whose log has given them up or has others: " + line);
      } else if (line.lacksBase()) {
        fail(point, "has no base for " + line);
      }
    }
    for (String key : Clients.KEYS) {
      if (point.ownersOf(key).size() != 1) {
        fail(point, "has for " + key + " the owners " + point.ownersOf(key));
      }
    }
    pauses.mapAt(archiver, point.millis()).filter(any -> !hasJumped(archiver)).stream()
        .flatMap(map -> map.partitions().all().stream())
        .filter(each -> !each.isRetired() && !point.lines().containsKey(each.id()))
        .forEach(each -> fail(point, "lacks " + each.id() + ", which existed at its instant"));
  }

  /** Some instant must follow all entries in the point, and precede all writes outside it. */
  private void judgeInstant(StoredTable point, ClusterHistory history, OptionalLong instant) {
    long earliest = instant.orElse(0);
    long latest = instant.isPresent() ? earliest + MILLI : Long.MAX_VALUE;
    String reason = "its instant";
    for (StoredTable.Line line : point.lines().values()) {
      PartitionId id = line.member().partition();
      long written = past.firstDurable(point.cluster(), id, line.end());
      String entry = "%s of %s, first written at %s".formatted(line.end(), id, time(written));
      if (written > latest) {
        fail(point, "has a later write: " + entry + ", after the instant " + time(latest - MILLI));
      } else if (written > earliest) {
        earliest = written;
        reason = entry;
      }
    }
    for (var key : past.writesOf(history).entrySet()) {
      List<StoredTable.Line> owners = point.ownersOf(key.getKey());
      List<Past.Write> writes = key.getValue();
      for (int i = writes.size() - 1;
          i >= 0 && owners.stream().noneMatch(writes.get(i)::isIn);
          i--) {
        if (writes.get(i).at() < earliest) {
          fail(
              point,
              "lacks an earlier write: %s of %s was applied at %s, before %s (%s), but the owners are %s"
                  .formatted(
                      writes.get(i),
                      key.getKey(),
                      time(writes.get(i).at()),
                      reason,
                      time(earliest),
                      owners));
        }
      }
    }
  }

  private static String time(long nanos) {
    return String.format(Locale.ROOT, "%.6f", nanos / 1e9);
  }

  @Override
  public void deletes(Machine by, String name) {
    if (FaultyStore.isPointer(name)) {
      return;
    }
    world.count(name.contains(".base.") ? "archive: base deleted" : "archive: segment deleted");
    world.trace().remark(by.name(), "deletes " + name);
    ClusterHistory history = site.part(Clusters.class).of(by.name());
    for (StoredTable point : kept(history)) {
      if (uploads.get(point.name()).needs.contains(name) && isComplete(point)) {
        fail(point, "is within keep, but " + by + " prunes its " + name);
      }
    }
  }

  /** Returns all tables that the nodes of a cluster have tried to store, in that order. */
  List<StoredTable> tablesOf(ClusterHistory history) {
    return tables.computeIfAbsent(history, any -> new ArrayList<>());
  }

  /** Returns the whole segment with the highest term and number, and its predecessors. */
  Stream<StoredTable> chain(ClusterHistory history) {
    return tablesOf(history).stream()
        .filter(this::isWhole)
        .max(Comparator.comparing(StoredTable::name))
        .stream()
        .flatMap(StoredTable::chain);
  }

  /** Returns the points that pruning must spare. After a jump of a clock, that is the newest. */
  List<StoredTable> kept(ClusterHistory history) {
    long oldest = world.now() - WithArchive.KEEP.toNanos() + 2 * MILLI;
    List<StoredTable> kept = new ArrayList<>();
    boolean hasJumped = hasAClockJumped();
    for (StoredTable each : chain(history).filter(StoredTable::isPoint).toList()) {
      if (kept.isEmpty() || (!hasJumped && uploads.get(each.name()).instant > oldest)) {
        kept.add(each);
      }
    }
    return kept;
  }

  /** Includes the machines that have left the site. */
  boolean hasAClockJumped() {
    return machines.stream().anyMatch(this::hasJumped);
  }

  private boolean isWhole(StoredTable table) {
    byte[] stored = store.intact().objects.get(table.name());
    return stored != null && stored.length == uploads.get(table.name()).bytes;
  }

  /** Tells whether a table is a point for which the store has all objects. */
  boolean isComplete(StoredTable table) {
    return table.isPoint()
        && isWhole(table)
        && store.intact().objects.keySet().containsAll(uploads.get(table.name()).needs);
  }

  private void fail(StoredTable point, String problem) {
    world.fail(Archives.JUDGE, "the point " + point + " " + problem);
  }
}
