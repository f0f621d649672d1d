package org.raftactors.journal.nodesim;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition.Loss;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.nodesim.Points.Copy;

/**
 * Takes backups, and replaces a lost cluster as the manual says. What the new cluster has is judged
 * first, and then becomes the beginning of each history, so that all other judges go on.
 *
 * <p>Any run recovers its cluster if it must, so every run ends with its final checks. After a
 * restore, each projection resumes from the last offset that it had stored before the point's
 * instant or the backup's beginning. After a recovery that may lose writes, it is rebuilt. Each
 * backup, and up to six points of each storm, are also judged without a cluster.
 */
final class Disasters {

  /** The steps of a schedule that concern this class. */
  enum Step implements Action {
    BACKUP,
    LOSE_ALL;

    @Override
    public boolean perform(Occasion on) {
      Disasters disasters = on.site().part(Disasters.class);
      return switch (this) {
        case BACKUP -> disasters.takeBackup(on);
        case LOSE_ALL ->
            (disasters.backup != null || disasters.points.hasAny())
                && on.site().part(Losses.class).loseAllMachines(on);
      };
    }
  }

  private static final String SEED_NODES = "pekko.cluster.seed-nodes";
  private static final int[] RESTORED_NODES = {1, 2, 3, 3};
  private static final Duration BACKUP_WITHIN = Duration.ofSeconds(20);

  private final Site site;
  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final Projections projections;
  private final Points points;
  private final RandomGenerator random;
  private @Nullable Copy backup;
  private @Nullable RecoveryPlan plan;
  private Audit promise = lossy("an empty cluster");
  private List<String> seedNodes = List.of();

  Disasters(Site site, Hosts hosts, Entities entities, Projections projections, Points points) {
    this.site = site;
    this.world = site.world();
    this.hosts = hosts;
    this.entities = entities;
    this.projections = projections;
    this.points = points;
    this.random = world.random("disasters");
    site.addPart(Disasters.class, this);
    site.onNewMachine(this::giveSeedNodes);
  }

  /** Restores some of the points of a period, and judges them without a cluster. */
  void judgePoints(long from, long to) {
    try {
      for (Copy point : points.someBetween(from, to)) {
        judge(point);
        world.count("point judged");
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private void judge(Copy copy) throws IOException {
    boolean isAlone = JournalSchedules.isAlone(site.shape());
    var all = entities.histories().values();
    copy.audit().judge(world, BackedUpJournal.read(copy.bytes(), isAlone, all));
  }

  private boolean takeBackup(Occasion on) {
    if (site.serving().isEmpty()) {
      return false;
    }
    NodeProcess at = on.oneOf(site.serving()).process();
    long from = world.now();
    on.say("a backup through " + at.process());
    var taken = at.process().callBlocking(() -> download(at)).thenAccept(it -> keep(it, from));
    var unused = Hosts.watched(world, taken);
    return true;
  }

  private static byte[] download(NodeProcess at) {
    try (InputStream stream = at.node().backup(BACKUP_WITHIN)) {
      return stream.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void keep(byte[] bytes, long from) {
    Copy copy = new Copy(bytes, new Audit("a backup", from, world.now(), false));
    try {
      judge(copy);
      backup = copy;
      world.count("backup finished");
    } catch (IOException e) {
      if (!String.valueOf(e.getMessage()).contains("it was given up")) {
        world.fail("restores", "a backup is damaged: " + e);
      }
    }
  }

  /**
   * Recovers a new cluster from the usable disks, or else restores it. All nodes must be stopped.
   */
  void rebuild(List<Machine> usable) {
    hosts.killClients(); // restore.md: restart all members.
    try {
      if (usable.stream().anyMatch(site.logs()::hasHadLogs)) {
        recover(usable);
      } else {
        restore();
      }
    } catch (IOException e) {
      fail(e);
    }
    backup = null;
    points.forget();
    String address = "pekko://simulated@%s:" + Machine.PORT;
    seedNodes = site.machines().stream().limit(3).map(it -> address.formatted(it.host())).toList();
    site.machines().forEach(this::giveSeedNodes);
  }

  private void giveSeedNodes(Machine machine) {
    if (!seedNodes.isEmpty()) {
      machine.settings().replace(SEED_NODES, seedNodes);
    }
  }

  private void recover(List<Machine> usable) throws IOException {
    Recovering operator = new Recovering(site, usable, random);
    plan = operator.recover();
    boolean keepsAll =
        !plan.partitions().isEmpty()
            && plan.partitions().get(0).partition() == 0
            && plan.partitions().stream().allMatch(each -> each.loss() == Loss.NONE);
    promise = keepsAll ? lossless() : lossy("a recovery");
    world.count(keepsAll ? "recovery without a loss" : "recovery that may lose writes");
    keepOnly(operator.survivors());
    site.noteRecovery();
    site.machines().forEach(each -> site.marks(each).remove(Mark.LOST_WRITE));
  }

  /** Without a backup or a point, the new cluster is empty. */
  private void restore() throws IOException {
    Optional<Copy> copy = backup != null ? Optional.of(backup) : points.afterALoss();
    plan = null;
    promise = copy.map(Copy::audit).orElse(lossy("an empty cluster"));
    keepOnly(List.of());
    int nodes = RESTORED_NODES[random.nextInt(RESTORED_NODES.length)];
    for (int i = 0; i < nodes; i++) {
      site.addMachine();
    }
    List<String> roster = site.machines().stream().map(Machine::rosterEntry).toList();
    site.machines().forEach(it -> it.settings().put("raft-actors.node.initial-nodes", roster));
    site.allowVoters(nodes);
    if (copy.isPresent()) {
      world.count(promise.isOneInstant() ? "cluster from a point" : "cluster from a backup");
      site.machines().forEach(each -> site.marks(each).add(Mark.RESTORED));
      Restoring.fromFile(site.machines(), copy.get().bytes(), random);
    }
  }

  private void keepOnly(List<Machine> survivors) {
    List<Machine> lost = new ArrayList<>(site.machines());
    lost.removeAll(survivors);
    lost.forEach(Machine::retire);
    site.machines().removeAll(lost);
  }

  /**
   * Reads all ids from the new cluster, which nobody has written to yet, and judges them. Also
   * resumes that cluster.
   *
   * @return false if a request has failed
   */
  boolean beginAgain(Caller at) {
    Map<History, CompletableFuture<Remains>> reads = new LinkedHashMap<>();
    for (History each : entities.histories().values()) {
      reads.put(
          each,
          Hosts.in(at, () -> Remains.read(each, Connection.of(at.system()).requests()::read)));
    }
    var all = CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new));
    if (!world.runUntil(all::isDone, Duration.ofSeconds(30))
        || all.isCompletedExceptionally()
        || !resume(at)) {
      return false;
    }
    Map<History, Remains> found = new LinkedHashMap<>();
    reads.forEach((history, read) -> found.put(history, read.join()));
    promise.judge(world, found);
    for (Map.Entry<History, Remains> each : found.entrySet()) {
      if (!promise.isFaithful() && losesNothingOf(at, each.getKey())) {
        lossless().judge(world, Map.ofEntries(each));
      } else if (each.getValue().highest() < each.getKey().highest()) {
        world.count("history that has lost its end");
      }
      each.getKey().beginAgain(each.getValue(), promise);
      promise.witness(each.getKey(), each.getValue());
    }
    projections.rollBackTo(promise.from());
    if (plan != null && random.nextBoolean()) {
      NodeCall.join(site, null);
    }
    return true;
  }

  private boolean resume(Caller at) {
    var change = Hosts.in(at, () -> RaftNode.get(at.system()).cluster().resume());
    return world.runUntil(change::isDone, Duration.ofSeconds(30))
        && !change.isCompletedExceptionally()
        && change.join() instanceof ClusterChange.Accepted;
  }

  private boolean losesNothingOf(Caller at, History history) {
    Optional<PartitionId> owner = Connection.of(at.system()).cluster().partitionOf(history.id);
    return plan != null
        && plan.partitions().stream()
            .filter(each -> each.loss() == Loss.NONE)
            .anyMatch(each -> owner.equals(Optional.of(new PartitionId(each.partition()))));
  }

  private Audit lossless() {
    return new Audit("a recovery that reports no loss", world.now(), world.now(), false);
  }

  private static Audit lossy(String what) {
    return new Audit(what, Rise.ALWAYS, Rise.NEVER - 1, false);
  }

  private void fail(IOException cause) {
    world.fail("restores", "a step of the manual fails without a fault: " + cause);
    world.runFor(Duration.ZERO);
  }
}
