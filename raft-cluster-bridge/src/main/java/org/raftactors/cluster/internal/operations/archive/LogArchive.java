package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.StateMachineFactory;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.offline.replay.Replay;
import org.raftactors.internal.offline.replay.ReplayException;
import org.raftactors.snapshot.SnapshotStore;

/**
 * The archive of one cluster, for the tools that list, restore and check it. It reads only the
 * store, and changes nothing there. All methods block, and use the {@link ProcessEnvironment} of
 * their caller.
 *
 * <p>A restore compares the requested time with the clock of the node that stored a point. If a
 * state machine does not report its writes, a check proves only that all entries are there and can
 * be applied.
 */
public final class LogArchive {

  /** A point stands for the time up to this long after it. */
  static final Duration REACH = Duration.ofMinutes(1);

  /** Restore points of which none is more than a minute after the one before. */
  public record Period(Instant first, Instant last, long points) {}

  /**
   * What a replay needs.
   *
   * @param applications gives the main application for an empty name, and the named applications
   * @param scratch an empty directory for temporary files, which the caller deletes with its
   *     folders
   * @param rows replays the records of all other applications; null if the tool has no rows
   */
  public record Means(
      Function<Optional<String>, Optional<RaftApplication<?, ?, ?>>> applications,
      Path scratch,
      @Nullable StateMachineFactory<Object, Object, Object> rows) {

    public Means(Function<Optional<String>, Optional<RaftApplication<?, ?, ?>>> all, Path scratch) {
      this(all, scratch, null);
    }
  }

  /**
   * The outcome of replaying partitions from their previous base to their newest base.
   *
   * @param replayed the number of partitions for which the archive allows that
   * @param withWrites the number of those whose writes could be compared, too
   */
  public record Comparison(int replayed, int withWrites, List<String> differences) {}

  private final Progress progress;
  private final Omissions omissions;
  private Listing listing;
  private boolean hasToldOmissions;

  private LogArchive(Omissions omissions, Progress progress) {
    this.omissions = omissions;
    this.listing = omissions.listing();
    this.progress = progress;
  }

  /**
   * Lists a store, and returns the archives in it by the ids of their clusters.
   *
   * @param progress is told every few seconds what a long call is doing, and gets the warnings
   */
  public static SortedMap<String, LogArchive> in(
      BackupStore store, Predicate<String> clusters, Consumer<String> progress) throws IOException {
    List<String> names = store.list();
    Progress told = new Progress(progress);
    Set<String> listed = new TreeSet<>();
    Set<String> named = new TreeSet<>();
    try {
      Pointer.lastCluster(store).ifPresent(named::add);
    } catch (IOException | RuntimeException e) {
      told.warn("the name of the newest cluster cannot be read: " + Problems.describe(e));
    }
    for (String name : names) {
      String cluster = name.substring(0, Math.max(0, name.indexOf(".segment.")));
      // File managers and copy programs leave files whose names contain the name of a segment.
      if (!listed.contains(cluster)
          && StoreProvider.isName(cluster)
          && SegmentName.parse(name.substring(cluster.length() + 1)).isPresent()) {
        listed.add(cluster);
        named.add(cluster);
      } else if (name.indexOf(".newest.") > 0 && StoreProvider.isName(name)) {
        named.add(name.substring(0, name.indexOf(".newest.")));
      }
    }
    SortedMap<String, LogArchive> archives = new TreeMap<>();
    for (String cluster : named.stream().filter(clusters).toList()) {
      var found = Omissions.of(Listing.of(new Archive(store, cluster), names), told);
      if (listed.contains(cluster) || found.pointer().isPresent()) {
        archives.put(cluster, new LogArchive(found, new Progress(progress)));
      }
    }
    return archives;
  }

  /** Describes the damaged and lost segments that it has met. Fails if the listing is too short. */
  public Set<String> damage() throws IOException {
    return omissions.damage(true);
  }

  /**
   * Returns the times of the points for which the store has all objects, in the order of the chain.
   */
  public List<Instant> points() throws IOException {
    return Restorable.points(listing, progress).stream().map(SegmentName::time).toList();
  }

  /** Returns the periods that can be restored, in the order of the chain. */
  public List<Period> periods() throws IOException {
    List<Period> periods = new ArrayList<>();
    for (Instant point : points()) {
      Period last = periods.isEmpty() ? null : periods.get(periods.size() - 1);
      if (last != null && reaches(last.last(), point)) {
        periods.set(periods.size() - 1, new Period(last.first(), point, last.points() + 1));
      } else {
        periods.add(new Period(point, point, 1));
      }
    }
    return periods;
  }

  private static boolean reaches(Instant point, Instant time) {
    return !point.isAfter(time) && !point.plus(REACH).isBefore(time);
  }

  /**
   * Writes a backup of the newest point that is not after a time. Its label has the time of the
   * point.
   *
   * @param at empty for the last point of the chain
   * @param uneven true to continue each log beyond the point, up to a gap or a change of its range
   * @param verification a new one, which gets the outcome of the comparisons
   * @throws IOException also if that point is more than a minute before the time, or the replay has
   *     other writes than the replicas
   */
  public BackupContents restore(
      Optional<Instant> at, boolean uneven, Means means, Path file, Verification verification)
      throws IOException {
    Table point = point(at);
    omissions.tellDistance(point.name(), at, uneven, progress);
    Replays replays = new Replays(listing, point, means, progress, verification);
    return new PointBackup(
            listing.archive().cluster(), point, replays, uneven, verification.acceptsOtherWrites)
        .write(file);
  }

  private Table point(Optional<Instant> at) throws IOException {
    List<SegmentName> chain = listing.chain();
    int place =
        IntStream.range(0, chain.size())
            .filter(i -> chain.get(i).isPoint())
            .filter(i -> at.isEmpty() || reaches(chain.get(i).time(), at.get()))
            .reduce(
                (one, later) ->
                    at.isEmpty() || chain.get(later).millis() >= chain.get(one).millis()
                        ? later
                        : one)
            .orElse(-1);
    Optional<Table> table = wholeTable(place);
    if (!hasToldOmissions) {
      Instant time = at.orElse(Instant.MAX);
      omissions.tell(chain.stream().allMatch(each -> each.time().isBefore(time)), progress);
      hasToldOmissions = true;
    }
    if (table.isEmpty() && place >= 0) {
      // A listing can show a new segment, and miss an object that was stored just before it.
      listing = Listing.of(listing.archive());
      table = wholeTable(listing.chain().indexOf(chain.get(place)));
    }
    if (table.isPresent()) {
      return table.get();
    }
    String problem =
        place >= 0
            ? "the store lacks objects that the restore point of "
                + chain.get(place).time()
                + " needs"
                + lostBases(listing.chain().indexOf(chain.get(place)))
            : "there is no restore point" + at.map(" in the minute up to %s"::formatted).orElse("");
    throw new ReplayException(problem + ". " + nearest(at.orElse(Instant.MAX)), null);
  }

  private String lostBases(int place) throws IOException {
    return listing.tableAt(place).stream()
        .flatMap(table -> table.bases().keySet().stream())
        .filter(base -> !listing.bases().contains(base))
        .map(base -> "; " + base + " is missing")
        .collect(Collectors.joining());
  }

  private Optional<Table> wholeTable(int place) throws IOException {
    if (place < 0) {
      return Optional.empty();
    }
    long unbrokenFrom = listing.unbrokenFrom(place);
    return listing
        .tableAt(place)
        .filter(
            it ->
                it.lines().values().stream()
                    .allMatch(line -> isStored(line.start(), unbrokenFrom)));
  }

  private boolean isStored(Start start, long unbrokenFrom) {
    return !start.isMissing() && start.isStored(listing.bases()::contains, unbrokenFrom);
  }

  private String nearest(Instant time) throws IOException {
    List<Instant> points = points();
    String nearest =
        Stream.of(
                points.stream().filter(each -> !each.isAfter(time)).max(Comparator.naturalOrder()),
                points.stream().filter(time::isBefore).min(Comparator.naturalOrder()))
            .flatMap(Optional::stream)
            .map(Instant::toString)
            .collect(Collectors.joining(" and "));
    if (nearest.isEmpty()) {
      return withoutPoints();
    }
    String place =
        points.stream().allMatch(time::isBefore)
            ? "That time is before the first point, so check its date and zone. "
            : points.stream().allMatch(time::isAfter) && time.isBefore(Instant.MAX)
                ? "That time is after the last point, so check its date and zone. "
                : "";
    return "%sThe nearest points that can be restored are: %s. To restore one, give its time to --at. It has all writes up to that time"
        .formatted(place, nearest);
  }

  /** Says what the store holds instead of a whole point, and what to do. */
  private String withoutPoints() {
    List<SegmentName> chain = listing.chain();
    String holds =
        "No point of cluster %s can be restored. The store holds %d segments of its logs%s"
            .formatted(
                listing.archive().cluster(),
                chain.size(),
                chain.isEmpty()
                    ? ""
                    : ", from %s to %s"
                        .formatted(chain.get(0).time(), chain.get(chain.size() - 1).time()));
    String cause =
        chain.stream().anyMatch(SegmentName::isPoint)
            ? ", but objects that their points need are lost or damaged. If the store is a copy,"
                + " copy all its objects"
            : ", but none of them is a restore point. A point needs a majority of every partition"
                + " that answers in time, and the first snapshots in the store, so a cluster that"
                + " is starting or overloaded may store none. The logs of the nodes and explain"
                + " name the cause. If the cluster still runs, remove that cause, and wait until"
                + " log-archive status shows a point";
    return holds
        + cause
        + ". Otherwise, restore a periodic backup with the command restore, and keep the data"
        + " directories of the nodes until that has worked";
  }

  /**
   * Replays each partition of the last point from its previous base to its newest base, where the
   * archive allows that, and compares the digests with those that the replicas have computed.
   */
  public Comparison compare(Means means) throws IOException {
    Table point = point(Optional.empty());
    long unbrokenFrom = listing.unbrokenFrom(listing.chain().indexOf(point.name()));
    Map<PartitionId, Start> starts = new TreeMap<>();
    for (Line line : point.lines().values()) {
      if (isStored(line.previous(), unbrokenFrom)
          && line.previous().index() < line.start().index()) {
        starts.put(line.id(), line.previous());
      }
    }
    List<String> differences = new ArrayList<>();
    int withWrites = 0;
    Replays replays = new Replays(listing, point, means, progress, new Verification(true));
    replays.fetch(starts, false);
    for (Line line : point.lines().values()) {
      if (starts.containsKey(line.id())
          && replays.replay(
              line,
              line.previous(),
              line.start().index(),
              false,
              replay -> compare(line, replay, differences))) {
        withWrites++;
      }
    }
    return new Comparison(starts.size(), withWrites, differences);
  }

  /** Returns whether the digests of the writes were comparable. */
  private boolean compare(Line line, Replay<?, ?, ?> replay, List<String> differences)
      throws IOException {
    BaseName name = Objects.requireNonNull(line.start().base());
    try (SnapshotStore.Content content = listing.archive().base(name, line.start().bytes())) {
      ForeignSnapshot base = listing.archive().open(name, content);
      OptionalLong entries = base.header().digest();
      WriteDigest writes = base.exactlyOnceState(0).writes();
      boolean comparable = writes.hasBegun() && writes.origin() == replay.writeDigest().origin();
      String where = "%s up to index %d: ".formatted(line.id(), name.index());
      if (entries.isPresent()
          && replay.entryDigest().isPresent()
          && !entries.equals(replay.entryDigest())) {
        differences.add(
            where + "the archived entries are not those that the replicas have applied");
      } else if (comparable && writes.value() != replay.writeDigest().value()) {
        differences.add(
            where
                + "the commands have written other values than on the replicas. This program has"
                + " another version of the state machine, the state machine is not deterministic,"
                + " or a base comes from a replica that was outvoted later");
      }
      return comparable && !replay.hidesWrites();
    }
  }
}
