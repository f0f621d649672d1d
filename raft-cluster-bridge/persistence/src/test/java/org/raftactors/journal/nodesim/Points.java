package org.raftactors.journal.nodesim;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.LogArchive;
import org.raftactors.cluster.internal.operations.archive.Verification;
import org.raftactors.cluster.nodesim.archive.FaultyStore;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.state.DiskLedger;
import org.raftactors.journal.internal.connection.Modes;
import org.raftactors.journal.internal.lease.LeaseMachine;
import org.raftactors.journal.internal.machine.JournalMachine;

/** The log archive of a run. It knows the instant of each restore point, and restores points. */
final class Points implements FaultyStore.Observer {

  static final Duration EVERY = Duration.ofSeconds(2);

  /** A backup file, and the promise that its contents must keep. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Copy(byte[] bytes, Audit audit) {}

  /** The times of the world between which the instant of a point lies. */
  private record Bounds(long from, long to) {
    Bounds and(Bounds other) {
      return new Bounds(Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  /** The last upload of a segment by a machine. */
  private record Upload(long millis, Bounds round) {}

  private static final Pattern SEGMENT =
      Pattern.compile("(.+)\\.segment\\.\\d+\\.\\d+\\.(-?\\d+)\\.\\w+\\.\\w+\\.[fc]([pn])");
  private static final long MILLI = 1_000_000;
  private static final int JUDGED_IN_A_CALM = 6;

  private final Site site;
  private final World world;
  private final RandomGenerator random;
  private final LongConsumer onPoint;
  private final FaultyStore store;
  private final Map<Machine, Upload> uploads = new HashMap<>();
  private final Machine operator;
  private final Map<Instant, Bounds> bounds = new HashMap<>();
  private String cluster = "";
  private long newestFrom = Rise.ALWAYS;

  /**
   * Gives the store to each machine that is added from now on.
   *
   * @param onPoint is told the instant of each new point, if that instant is known exactly
   */
  Points(Site site, LongConsumer onPoint) {
    this.site = site;
    this.world = site.world();
    this.random = world.random("points");
    this.onPoint = onPoint;
    this.operator = new Machine(site.network(), site.stores(), "operator", "10.2.0.1", null);
    this.store = FaultyStore.addTo(site);
    store.observe(this);
  }

  /** Tells whether the current cluster has sent a point to the store. */
  boolean hasAny() {
    return !bounds.isEmpty();
  }

  /** Forgets the points of a cluster that has been replaced. */
  void forget() {
    bounds.clear();
  }

  /** Demands a point whose instant lies after this call. The cluster must be without faults. */
  void demandANewPoint() {
    long now = world.now();
    world.count("point demanded");
    if (!world.runUntil(() -> newestFrom > now, Progress.PATIENCE)) {
      world.fail("progress", "no restore point follows within " + Progress.PATIENCE + " of calm");
    }
  }

  /** Restores some of the points that the archive offers from a period. */
  List<Copy> someBetween(long from, long to) throws IOException {
    return restore(
        offered -> {
          List<Instant> chosen = new ArrayList<>(offered);
          chosen.removeIf(each -> bounds.get(each).to < from || bounds.get(each).from > to);
          while (chosen.size() > JUDGED_IN_A_CALM) {
            chosen.remove(random.nextInt(chosen.size()));
          }
          return chosen;
        });
  }

  /** Restores the newest point, or in half of the cases any point. */
  Optional<Copy> afterALoss() throws IOException {
    boolean isNewest = random.nextBoolean();
    world.count(isNewest ? "restore of the newest point" : "restore of an earlier point");
    UnaryOperator<List<Instant>> choice =
        all -> List.of(all.get(isNewest ? all.size() - 1 : random.nextInt(all.size())));
    return restore(all -> all.isEmpty() ? all : choice.apply(all)).stream().findAny();
  }

  private List<Copy> restore(UnaryOperator<List<Instant>> choice) throws IOException {
    return !hasAny()
        ? List.of()
        : Tool.run(
            operator,
            "log-archive restore",
            files -> {
              LogArchive archive =
                  LogArchive.in(store.intact(), cluster::equals, any -> {}).get(cluster);
              List<Copy> copies = new ArrayList<>();
              for (Instant point : choice.apply(archive == null ? List.of() : archive.points())) {
                copies.add(restore(archive, point, files));
              }
              return copies;
            });
  }

  private Copy restore(LogArchive archive, Instant point, FileSystem files) throws IOException {
    var journal = Modes.forReplay(BackedUpJournal.temporaryMachines(new JournalMachine()));
    var ledger = new DiskLedger(new PartitionId(1), null, false); // It gets no command.
    RaftApplication<?, ?, ?> main =
        JournalSchedules.isAlone(site.shape())
            ? journal.application()
            : RaftApplication.of(Ledger.CODECS, BackedUpJournal.temporaryMachines(ledger));
    Map<Optional<String>, RaftApplication<?, ?, ?>> all = new HashMap<>();
    all.put(Optional.empty(), main);
    for (NamedApplication<?, ?, ?> each : List.of(journal, LeaseMachine.APPLICATION)) {
      all.put(Optional.of(each.name()), each.application());
    }
    Path scratch = Files.createDirectories(files.getPath("/scratch"));
    Path file = files.getPath("/backup");
    var means = new LogArchive.Means(name -> Optional.ofNullable(all.get(name)), scratch);
    archive.restore(Optional.of(point), false, means, file, new Verification(false));
    byte[] bytes = Files.readAllBytes(file);
    Files.delete(file);
    Bounds instant = bounds.get(point);
    return new Copy(bytes, new Audit("the point of " + point, instant.from, instant.to, true));
  }

  /** A segment's name has the wall clock of the machine that stores it. */
  @Override
  public void puts(Machine by, String name, byte[] content) {
    Matcher segment = SEGMENT.matcher(name);
    if (!segment.matches()) {
      return;
    }
    long millis = Long.parseLong(segment.group(2));
    Upload last = uploads.getOrDefault(by, new Upload(0, new Bounds(0, 0)));
    var round = new Bounds(millis == last.millis ? last.round.from : last.round.to, world.now());
    uploads.put(by, new Upload(millis, round));
    if (segment.group(3).equals("p")) {
      Bounds instant = round;
      // If the clock has jumped, only the machine's uploads tell when the round took place.
      if (!site.marks(by).contains(Mark.CLOCK_JUMPED)) {
        long from = (world.now() / MILLI - (by.clock().millis() - millis)) * MILLI;
        instant = new Bounds(from, from + MILLI);
        onPoint.accept(from);
      }
      cluster = segment.group(1);
      bounds.merge(Instant.ofEpochMilli(millis), instant, Bounds::and);
      newestFrom = Math.max(newestFrom, instant.from);
    }
  }

  @Override
  public void deletes(Machine by, String name) {
    if (!FaultyStore.isPointer(name)) {
      world.count("object of the archive pruned");
    }
  }
}
