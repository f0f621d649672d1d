package org.raftactors.cluster.nodesim.archive;

import static org.raftactors.cluster.nodesim.machine.Ledger.UNOBSERVED;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.nodesim.clients.Backup;
import org.raftactors.cluster.nodesim.judges.Applications;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.mail.Mailroom;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.Books;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.cluster.nodesim.state.OpenBatches;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.backup.BackupFile;
import org.raftactors.internal.commands.backup.BackupSnapshots;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.snapshot.SnapshotStore;
import org.raftactors.state.internal.simulation.SimulatedStore;

/** Runs the commands {@code status}, {@code restore} and {@code check}, and judges the results. */
final class Restores {

  /** What a snapshot holds beside the application's state. The ids include tickets and timers. */
  private record Hosted(
      LogPosition position, OptionalLong digest, WriteDigest writes, List<String> ids) {}

  private final Site site;
  private final World world;
  private final FaultyStore store;
  private final Points points;
  private final Past past;
  private final RandomGenerator random;

  /** The clusters that have not begun with an uneven state, such as that of a backup. */
  private final Set<ClusterHistory> even = new HashSet<>();

  Restores(Site site, FaultyStore store, Points points, Past past) {
    this.site = site;
    this.world = site.world();
    this.store = store;
    this.points = points;
    this.past = past;
    this.random = world.random("samples of the archive");
    even.add(site.part(Clusters.class).current());
  }

  private Optional<LogArchive> archiveOf(ClusterHistory history) throws IOException {
    Optional<String> id = points.chain(history).findFirst().map(StoredTable::cluster);
    return LogArchive.in(store.intact(), each -> id.equals(Optional.of(each)), progress -> {})
        .values()
        .stream()
        .findFirst();
  }

  /** Returns the points that {@code status} offers, and judges that list. */
  private List<StoredTable> offered(ClusterHistory history) throws IOException {
    LogArchive archive = archiveOf(history).orElse(null);
    Map<Long, StoredTable> complete = new HashMap<>();
    points.tablesOf(history).stream()
        .filter(points::isComplete)
        .forEach(each -> complete.put(each.millis(), each));
    List<Long> times =
        archive == null ? List.of() : archive.points().stream().map(Instant::toEpochMilli).toList();
    for (long time : times) {
      demand(
          complete.containsKey(time), "status offers " + time + ", whose objects the store lacks");
    }
    for (StoredTable point :
        store.lost().isEmpty() ? points.kept(history) : List.<StoredTable>of()) {
      demand(times.contains(point.millis()), "status does not offer " + point);
    }
    return times.stream().map(complete::get).toList();
  }

  /** Restores the oldest offered point, which pruning concerns most, or any other point. */
  void sample(ClusterHistory history) throws IOException {
    List<StoredTable> offered = offered(history);
    if (!offered.isEmpty()) {
      StoredTable point = offered.get(random.nextBoolean() ? 0 : random.nextInt(offered.size()));
      var unused =
          judge(history, point, restore(archiveOf(history).orElseThrow(), point, scratch()));
    }
  }

  /** Restores the last offered point in a process on a machine, to begin the next cluster. */
  Optional<Backup> continueOn(Machine machine, ClusterHistory lost, ClusterHistory next)
      throws IOException {
    List<StoredTable> offered = offered(lost);
    if (offered.isEmpty()) {
      return Optional.empty();
    }
    StoredTable point = offered.get(offered.size() - 1);
    byte[] bytes =
        Tool.run(
            machine,
            "log-archive restore",
            files -> restore(archiveOf(lost).orElseThrow(), point, files.getPath("/work")));
    world.count("archive: cluster restored");
    if (even.contains(lost)) {
      even.add(next);
      next.chronicle().money().expectEvenRestore();
      next.chronicle().mail().forbidRepairs();
    }
    return Optional.of(judge(lost, point, bytes));
  }

  /** Runs {@code check}, and compares the last point with snapshots of the replicas. */
  void compare(ClusterHistory history, Backup ofReplicas) throws IOException {
    LogArchive archive = archiveOf(history).orElseThrow();
    LogArchive.Comparison check =
        archive.compare(
            new LogArchive.Means(this::application, Files.createDirectories(scratch())));
    StoredTable point = points.kept(history).get(0);
    demand(
        check.differences().stream().allMatch(each -> mayFollowAWrongBase(point, each))
            || isBulky(),
        "check reports " + check);
    if (check.replayed() > 0) {
      world.count("archive: check from base to base");
    }
    byte[] bytes = judge(history, point, restore(archive, point, scratch())).bytes();
    Map<PartitionId, Hosted> replicas = hostedIn(ofReplicas.bytes());
    for (var restored : hostedIn(bytes).entrySet()) {
      Hosted theirs = replicas.get(restored.getKey());
      if (theirs != null && theirs.position.equals(restored.getValue().position)) {
        world.count(
            theirs.ids.isEmpty()
                ? "archive: digests compared"
                : "archive: digests and request ids compared");
        demand(
            theirs.equals(restored.getValue())
                || mayBeOfAnotherReplica(restored.getKey(), restored.getValue(), theirs),
            point + " restores " + restored + ", but a replica has " + theirs);
      }
    }
  }

  /** While the replicas differ without a majority, no base can have the writes of all replicas. */
  private boolean mayBeOfAnotherReplica(PartitionId partition, Hosted ours, Hosted theirs) {
    var writes =
        new WriteDigest(ours.writes.origin(), theirs.writes.value(), ours.writes.lastRefused());
    boolean may =
        site.part(Applications.class).stillDiffer(partition)
            && theirs.equals(new Hosted(ours.position, ours.digest, writes, ours.ids));
    if (may) {
      world.count("excused: the replicas of a restored partition differ");
    }
    return may;
  }

  /** known-limits.md: a base may come from a replica that was outvoted later, or still differs. */
  private boolean mayFollowAWrongBase(StoredTable point, String difference) {
    Applications applications = site.part(Applications.class);
    return difference.contains("the commands have written other values")
        && Stream.concat(
                applications.outvoted().stream(),
                point.lines().keySet().stream().filter(applications::stillDiffer))
            .anyMatch(partition -> difference.startsWith(partition + " "));
  }

  /** The replay leaves the costly ballast of bulky commands out, and so writes other rows. */
  private boolean isBulky() {
    return site.shape().settings().containsKey(OpenBatches.SETTING);
  }

  private static Path scratch() {
    return new SimulatedDisk("scratch", () -> 0).path("/work");
  }

  private byte[] restore(LogArchive archive, StoredTable point, Path work) throws IOException {
    Path file = Files.createDirectories(work).resolve("backup");
    var means = new LogArchive.Means(this::application, work);
    Applications applications = site.part(Applications.class);
    boolean mayDiffer = isBulky() || (applications != null && applications.haveChanged());
    var verification = new Verification(mayDiffer);
    archive.restore(
        Optional.of(Instant.ofEpochMilli(point.millis())), false, means, file, verification);
    if (site.shape().settings().containsKey(StateDisk.SETTING)) {
      if (verification.verified() + verification.differing().size() < point.lines().size()) {
        throw new IOException("the writes of " + point + " were not all compared");
      }
      world.count("archive: writes of a point compared");
    }
    return Files.readAllBytes(file);
  }

  private Optional<RaftApplication<?, ?, ?>> application(Optional<String> name) {
    Map<String, Object> settings = site.shape().settings();
    StateMachineFactory<String, String, String> factory = id -> new Ledger(id, UNOBSERVED);
    if (settings.containsKey(StateDisk.SETTING)) {
      var rows =
          new Bank(new DiskLedger(new PartitionId(1), UNOBSERVED, false), (at, booking) -> {});
      factory = new SimulatedStore<>(rows, 0).start(() -> 0);
    } else if (name.isEmpty() && WithOutbox.isIn(settings)) {
      factory = Mailroom.around(factory, UNOBSERVED);
    }
    return Optional.of(RaftApplication.of(Ledger.CODECS, factory));
  }

  /** A backup must have exactly the writes of its table, which {@link Points} has judged. */
  private Backup judge(ClusterHistory history, StoredTable point, byte[] bytes) throws IOException {
    world.count("archive: point restored");
    Backup backup =
        new Backup(bytes, new TreeMap<>(), new Books(), BackupFile.look(fileOf(bytes)).isEven());
    BackupFile.read(
        fileOf(bytes),
        (header, state) -> {
          judgeDigest(point, header);
          byte[] all = state.readAllBytes();
          backup.books().add(all);
          for (var each : Ledger.read(new ByteArrayInputStream(all)).entrySet()) {
            demand(
                point.ownersOf(each.getKey()).contains(point.lines().get(header.partition())),
                point
                    + " restores "
                    + each
                    + " in "
                    + header.partition()
                    + ", which is not its owner");
            history.chronicle().seen("the point " + point, each.getKey(), each.getValue());
            backup.values().put(each.getKey(), each.getValue());
          }
        });
    past.writesOf(history).forEach((key, writes) -> judge(point, backup, key, writes));
    List<String> misfits = even.contains(history) ? backup.books().misfits() : List.of();
    demand(misfits.isEmpty(), point + " restores the pairs " + misfits + ", which need a repair");
    return backup;
  }

  private void judge(StoredTable point, Backup backup, String key, List<Past.Write> writes) {
    String found =
        Bank.has(key) ? backup.books().lastBooking(key) : backup.values().getOrDefault(key, "");
    List<StoredTable.Line> owners = point.ownersOf(key);
    long included = writes.stream().filter(write -> owners.stream().anyMatch(write::isIn)).count();
    // Without any write, the key has the value that its cluster began with.
    demand(
        writes.stream().map(Past.Write::value).toList().indexOf(found) == included - 1,
        "%s restores [%s] for %s, but has %d of its writes".formatted(point, found, key, included));
  }

  /** Continues the digest of the base, which a replica has computed, with the entries on disk. */
  private void judgeDigest(StoredTable point, SnapshotHeader restored) throws IOException {
    StoredTable.Line line = point.lines().get(restored.partition());
    demand(
        restored.base().position().equals(line.end()),
        point + " restores " + restored + " for " + line);
    SnapshotHeader base = line.base().isEmpty() ? null : headerOf(line.base());
    AppliedDigest digest = base == null ? AppliedDigest.empty() : AppliedDigest.of(base.digest());
    long after = base == null ? 0 : base.base().position().index();
    List<LogEntry> entries =
        past.entries(point.cluster(), restored.partition(), after, line.end()).orElse(null);
    demand(entries != null, point + " replays entries of " + line + " that were on no disk");
    entries.forEach(digest::add);
    demand(
        digest.value().equals(restored.digest()),
        point + " restores a wrong digest in " + restored);
  }

  private SnapshotHeader headerOf(String base) throws IOException {
    byte[] bytes = store.intact().objects.get(base);
    var content =
        new SnapshotStore.Content() {
          @Override
          public long size() {
            return bytes.length;
          }

          @Override
          public int read(long position, ByteBuffer into) {
            int length = Math.min(into.remaining(), bytes.length - (int) position);
            into.put(bytes, (int) position, length);
            return position == bytes.length ? -1 : length;
          }

          @Override
          public void close() {}
        };
    return ForeignSnapshot.open(base, content).header();
  }

  private Map<PartitionId, Hosted> hostedIn(byte[] backup) throws IOException {
    Map<PartitionId, Hosted> all = new TreeMap<>();
    BackupSnapshots.read(
        fileOf(backup),
        snapshot -> {
          SnapshotHeader header = snapshot.header();
          ExactlyOnceState state = snapshot.exactlyOnceState(Long.MAX_VALUE);
          List<String> ids = new ArrayList<>();
          tableOf(state)
              .image()
              .forRestoredBackup()
              .writeTo(
                  (section, bytes) -> ids.add(section + ":" + HexFormat.of().formatHex(bytes)));
          all.put(
              header.partition(),
              new Hosted(
                  header.base().position(),
                  header.digest(),
                  isBulky() ? WriteDigest.NONE : state.writes(),
                  ids));
        });
    return all;
  }

  private static ExactlyOnceTable tableOf(ExactlyOnceState state) {
    try {
      Field table = ExactlyOnceState.class.getDeclaredField("table");
      table.setAccessible(true);
      return (ExactlyOnceTable) table.get(state);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("ExactlyOnceState has no field for its table", e);
    }
  }

  private static Path fileOf(byte[] backup) throws IOException {
    return Files.write(new SimulatedDisk("scratch", () -> 0).path("/backup"), backup);
  }

  private void demand(boolean holds, String otherwise) {
    if (!holds) {
      world.fail(Archives.JUDGE, otherwise);
      world.runFor(Duration.ZERO);
    }
  }
}
