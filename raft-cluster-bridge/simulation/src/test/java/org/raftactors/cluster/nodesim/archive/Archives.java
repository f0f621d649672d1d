package org.raftactors.cluster.nodesim.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.nodesim.clients.Backup;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The log archive of a run, and what its judges demand in the calms and at the end. */
public final class Archives {

  public static final String JUDGE = "archive";

  private static final Duration LOOK_EVERY = Duration.ofMillis(250);
  private static final Duration BEYOND_A_HOLD = Duration.ofSeconds(35);
  private static final int MOST_SNAPSHOTS = 5;
  private static final String SNAPSHOT_AFTER = "raft-actors.partition.snapshot-after-entries";

  final Pauses pauses;
  final Places places;

  private final Site site;
  private final World world;
  private final Clusters clusters;
  private final FaultyStore store;
  final Points points;
  private final Restores restores;
  private final Alarms alarms;

  private Archives(Site site) {
    this.site = site;
    this.world = site.world();
    this.clusters = site.part(Clusters.class);
    this.store = FaultyStore.addTo(site);
    this.pauses = new Pauses(site);
    this.places = new Places(site, store);
    Past past = new Past(site);
    this.points = new Points(site, store, past, pauses);
    var unused = new Points(site, places.other, past, pauses);
    this.restores = new Restores(site, store, points, past);
    this.alarms = new Alarms(site);
  }

  /** Adds the archive to a site without machines, if its shape has one. */
  public static void addTo(Site site) {
    if (site.shape().settings().containsKey(WithArchive.SETTING)) {
      site.addPart(Archives.class, new Archives(site));
    }
  }

  public static Optional<Archives> of(Site site) {
    return Optional.ofNullable(site.part(Archives.class));
  }

  /** Tells whether the current cluster has stored a point. */
  public boolean hasAPoint() {
    return points.chain(clusters.current()).anyMatch(points::isComplete);
  }

  /** Returns the last point of a lost cluster as a backup, which a new machine has written. */
  public Optional<Backup> restoreOn(Machine machine, ClusterHistory lost, ClusterHistory next)
      throws IOException {
    return restores.continueOn(machine, lost, next);
  }

  /** Judges the offered points, and demands a new point and true findings if nothing is amiss. */
  public void judgeACalm() {
    sample();
    if (places.mistaken().isEmpty() && isWell()) {
      if (awaitAPoint()) {
        boolean areAllUp = site.serving().containsAll(site.machines());
        world.count("archive: point in a calm" + (areAllUp ? "" : " while a node is down"));
        demandTrueAlarms(false);
      } else if (isWell()) {
        failWithoutAPoint("although the running nodes and the store are well");
      }
    } else if (isWell()) {
      demandThatMistakesAreNamed();
    } else if (!store.isSound()) {
      world.count("archive: calm with a bad store");
    }
  }

  /** Compares the archive with the replicas, and sometimes drills. The cluster must have healed. */
  public void finish() {
    if (!places.mistaken().isEmpty()) {
      return; // The step that switches the archive on has been dropped.
    }
    demandAPoint();
    switch (world.random("drill of the archive").nextInt(12)) {
      case 0 -> outliveADeadStore();
      case 1, 2 -> loseAnIdleBase();
      default -> {}
    }
    Backup ofReplicas = clusters.clients().demandBackup();
    demandAPoint();
    try {
      restores.compare(clusters.current(), ofReplicas);
    } catch (IOException e) {
      fail("the last point cannot be checked or restored: " + e);
    }
    sample();
    demandTrueAlarms(false);
    world.trace().lines().stream()
        .filter(line -> line.contains("the archiver has failed"))
        .forEach(this::fail);
  }

  private void sample() {
    try {
      restores.sample(clusters.current());
    } catch (IOException e) {
      fail("a point that status offers cannot be restored: " + e);
    }
  }

  /** Demands a complete point whose instant is after this call. */
  public void demandAPoint() {
    if (!awaitAPoint()) {
      failWithoutAPoint("although everything has healed");
    }
  }

  private boolean awaitAPoint() {
    List<StoredTable> tables = points.tablesOf(clusters.current());
    // The upload after the next belongs to a round that begins later, unless it is a retry.
    int known = tables.size() + 1;
    return comesTrue(
        () ->
            points
                .chain(clusters.current())
                .limit(1)
                .anyMatch(
                    last ->
                        tables.stream()
                                .skip(known)
                                .anyMatch(each -> each.name().equals(last.name()))
                            && points.isComplete(last)),
        Progress.PATIENCE);
  }

  private boolean comesTrue(BooleanSupplier condition, Duration within) {
    for (long end = world.now() + within.toNanos();
        world.now() < end && !condition.getAsBoolean(); ) {
      world.runFor(LOOK_EVERY);
    }
    return condition.getAsBoolean();
  }

  private void failWithoutAPoint(String although) {
    fail("there is no restore point within a minute, " + although + ", after " + pauses.lastNews());
  }

  /** Tells whether each node is either down or without a fault, and all majorities work. */
  private boolean isWell() {
    List<Machine> running =
        site.machines().stream()
            .filter(each -> each.process() != null && each.process().process().isRunning())
            .toList();
    return store.isSound()
        && !site.hasLostData()
        && running.stream().allMatch(each -> isWell(each, running))
        && Quorums.areWorking(site);
  }

  private boolean isWell(Machine machine, List<Machine> running) {
    if (!site.serving().contains(machine)) {
      return false;
    }
    // backups.md: a split or merge stops the points.
    return !site.marks(machine).contains(Site.Mark.BAD_DISK)
        && machine.room().isEnoughForTheStore()
        && machine.room().isEnoughForSnapshots()
        && running.stream().allMatch(other -> site.network().isSound(machine.name(), other.name()))
        && machine.process().partitions().stream()
            .flatMap(each -> each.plan().stream())
            .allMatch(plan -> plan.kind() == PartitionPlan.Kind.MOVE);
  }

  /** While the points flow, only a gap may be reported, and only if something is really lost. */
  private void demandTrueAlarms(boolean hasLostANeededObject) {
    ClusterHistory history = clusters.current();
    List<StoredTable> tables = points.tablesOf(history);
    BooleanSupplier mayHaveAGap =
        () ->
            tables.stream().anyMatch(StoredTable::hasHole)
                || store.lost().stream().anyMatch(each -> each.startsWith(tables.get(0).cluster()));
    // A clock that jumps by a day makes a gap look too old.
    BooleanSupplier hasAGap =
        () ->
            !points.hasAClockJumped()
                && (hasLostANeededObject || points.chain(history).anyMatch(StoredTable::hasHole));
    alarms.demand(
        () -> hasAGap.getAsBoolean() ? List.of(Alarms.GAP) : List.of(),
        each -> each.equals(Alarms.GAP) && mayHaveAGap.getAsBoolean(),
        this::isWell);
  }

  /** A node notices its mistake when it hears from an archiver that has the right settings. */
  private void demandThatMistakesAreNamed() {
    if (places.other.intact().objects.isEmpty()
        && !site.serving().stream().allMatch(places.mistaken()::contains)) {
      List<StoredTable> tables = points.tablesOf(clusters.current());
      BooleanSupplier isArchiving =
          () -> {
            int known = tables.size();
            return comesTrue(() -> tables.size() > known, Duration.ofSeconds(2))
                && isWell()
                && places.other.intact().objects.isEmpty();
          };
      alarms.demand(
          () ->
              site.serving().stream()
                  .filter(places.mistaken()::contains)
                  .map(Alarms::unreadableAt)
                  .toList(),
          each ->
              places.mistaken().stream().map(Alarms::unreadableAt).anyMatch(each::equals)
                  || !each.startsWith(Alarms.UNREADABLE)
                  || !store.lost().isEmpty(),
          isArchiving);
    }
  }

  /** Writes must be served, logs must be compacted, and the alarms must come in their time. */
  public void outliveADeadStore() {
    demandTrueAlarms(false);
    var death = new FaultyStore.Trouble(null, 1, 0, Duration.ZERO);
    store.add(death);
    world.trace().add("schedule", "the store dies");
    world.count("archive: drill with a dead store");
    world.runFor(BEYOND_A_HOLD);
    demandCompaction();
    if (!points.hasAClockJumped() && alarms.ask().containsKey(Alarms.BEHIND)) {
      fail("explain reports " + Alarms.BEHIND + " in the first minutes without a point");
    }
    world.runFor(ArchiveWatch.BEHIND.minus(BEYOND_A_HOLD));
    alarms.demand(
        () ->
            Stream.concat(
                    Stream.of(Alarms.BEHIND), site.serving().stream().map(Alarms::unreadableAt))
                .toList(),
        each -> true,
        () -> true);
    store.remove(death);
    world.trace().add("schedule", "the store is back");
    demandAPoint();
  }

  /** Each log must pass its present end within a few snapshots, of which two are kept. */
  private void demandCompaction() {
    int after = (int) site.shape().settings().getOrDefault(SNAPSHOT_AFTER, 0);
    String key = Clients.KEYS.get(0);
    NodeProcess at = site.serving().get(0).process();
    PartitionId owner =
        at.partitions().stream()
            .filter(each -> SecondLedger.holds(each, key))
            .findAny()
            .orElseThrow()
            .id();
    DiskLogs.Partition logs = site.logs().of(at.clusterId(), owner);
    long end = logs.logs().values().stream().mapToLong(DiskLogs.Log::lastIndex).max().orElseThrow();
    BooleanSupplier isCompacted =
        () ->
            logs.configurations().stream()
                .flatMap(each -> logs.machinesOf(each.voters()).stream())
                .allMatch(each -> logs.baseIndexOn(each) > end);
    int failed = 0;
    for (int series = 0; series == 0 || (after > 0 && !isCompacted.getAsBoolean()); series++) {
      if (series == MOST_SNAPSHOTS) {
        fail("a log of %s is held at %d or before, while the store is dead".formatted(owner, end));
      }
      for (int left = after + 5; left > 0; left--) {
        CompletableFuture<Boolean> write = clusters.clients().write(at, key);
        world.runUntil(write::isDone, Duration.ofSeconds(10));
        if (!write.getNow(false) && ++failed > 3) {
          fail("writes of " + key + " fail while the store is dead");
        }
      }
      world.runFor(Duration.ofSeconds(6)); // Projections advance their own holds every 5 s.
    }
    world.count("archive: " + (after > 0 ? "logs compacted" : "writes") + " beside a dead store");
  }

  /** No new base is due for an idle partition, so only the audit can replace this one. */
  private void loseAnIdleBase() {
    for (StoredTable.Line line : points.kept(clusters.current()).get(0).lines().values()) {
      if (!line.base().isEmpty() && line.since() == 0) {
        world.trace().add("schedule", "the store loses " + line.base());
        world.count("archive: drill with a lost base");
        store.lose(line.base());
        demandAPoint();
        demandTrueAlarms(true);
        return;
      }
    }
  }

  private void fail(String message) {
    world.fail(JUDGE, message);
    world.runFor(Duration.ZERO);
  }
}
