package org.raftactors.cluster.nodesim.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/**
 * A node loses data that it had promised to keep, and is started again as if nothing had happened.
 * A run has only one such loss, which never takes a majority of the voters of a partition.
 */
public enum DataLoss implements Action {
  /** The node starts on an empty disk with its usual settings. It is replaced later. */
  WIPED_DISK(DataLoss::wipe),
  /** The node starts on an older copy of its disk. It is replaced later. */
  OLDER_DISK(DataLoss::putBack),
  /** The replicas of a node lose their snapshots, and keep their logs. */
  LOST_SNAPSHOTS(DataLoss::deleteSnapshots);

  private static final Duration LOOK_EVERY = Duration.ofMillis(200);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Predicate<Occasion> loss;

  DataLoss(Predicate<Occasion> loss) {
    this.loss = loss;
  }

  @Override
  public boolean perform(Occasion on) {
    return !on.site().hasRiskedCopies()
        && on.site().part(Losses.class).hasLostNothing()
        && loss.test(on);
  }

  @Override
  public boolean isPossibleAt(Trigger trigger) {
    return !trigger.followsARecovery(); // Its machine has the only copy of a partition.
  }

  private static boolean wipe(Occasion on) {
    Site site = on.site();
    Machine first = site.machines().get(0);
    Machine machine = foundsAlone(site, first) && on.random().nextInt(4) > 0 ? first : on.target();
    // scaling.md: a joiner without data joins whichever cluster answers at an address in its list.
    boolean mayStray =
        site.marks(machine).contains(Mark.JOINER) && site.anyHas(Mark.LENDS_ITS_ADDRESS);
    if (mayStray || !mayLose(site, machine)) {
      return false;
    }
    on.say("wipe the disk of " + machine);
    machine.wipe();
    // known-limits.md, "A cluster that began with one node": if no other node reaches such a
    // founder in time, it creates a second cluster.
    startAndReplace(on, machine, () -> !foundsAlone(site, machine) || isGreeted(site, machine));
    return true;
  }

  private static boolean foundsAlone(Site site, Machine machine) {
    return !site.marks(machine).contains(Mark.JOINER)
        && ((List<?>) machine.settings().get("raft-actors.node.initial-nodes")).size() == 1;
  }

  private static boolean isGreeted(Site site, Machine machine) {
    return !site.marks(machine).contains(Mark.DISMISSED)
        && (machine.process() == null || machine.process().process().isRunning())
        && site.serving().stream()
            .anyMatch(
                other ->
                    other != machine && site.network().hasHealed(other.name(), machine.name()));
  }

  private static boolean putBack(Occasion on) {
    Site site = on.site();
    Machine machine = on.target();
    OldCopies.Outdated old = site.part(OldCopies.class).of(machine).orElse(null);
    // known-limits.md, "An older copy of a disk": the only node with voters does not ask.
    if (old == null || site.fewestVoters() < 2 || !mayLose(site, machine)) {
      return false;
    }
    on.say("put an older copy of its disk into " + machine);
    machine.putBack(old.copy());
    // The same section: a node that is killed may forget writes, and a new node has no records.
    old.witnesses().forEach(witness -> witness.process().onEnd(() -> retireSoon(site, machine)));
    site.onNewMachine(any -> machine.retire());
    startAndReplace(on, machine, () -> true);
    return true;
  }

  private static void retireSoon(Site site, Machine machine) {
    site.world().after(Duration.ZERO, machine::retire);
  }

  private static boolean mayLose(Site site, Machine machine) {
    return !machine.isRetired()
        && !site.marks(machine).contains(Mark.DISMISSED)
        && site.machines().stream()
            .filter(each -> each == machine || !site.marks(each).contains(Mark.JOINER))
            .allMatch(site.logs()::hasHadLogs)
        && Copies.canSpare(site, machine);
  }

  /** Starts the node, which must not serve as long as the manual promises that it is detected. */
  private static void startAndReplace(Occasion on, Machine machine, BooleanSupplier isDetectable) {
    on.site().marks(machine).add(Mark.LOST_DISK);
    machine.start();
    watch(on.site().world(), machine, isDetectable);
    Losses losses = on.site().part(Losses.class);
    losses.replaceAtTheEnd(machine);
    on.endsWith(machine + " is given up", () -> losses.replaceNow(machine));
  }

  private static void watch(World world, Machine machine, BooleanSupplier isDetectable) {
    if (machine.process() != null && machine.process().isStarted()) {
      world.fail("durability", machine + " has started, although it has lost its disk");
    } else if (!isDetectable.getAsBoolean()) {
      machine.retire();
    } else if (!machine.isRetired()) {
      world.after(LOOK_EVERY, () -> watch(world, machine, isDetectable));
    }
  }

  private static boolean deleteSnapshots(Occasion on) {
    Machine machine = on.target();
    List<String> files =
        machine.disk().files(machine.room().snapshotDirectory()).stream()
            .filter(file -> file.contains("/snapshots/c-"))
            .toList();
    if (files.isEmpty() || on.site().fewestVoters() < 3 || !mayLose(on.site(), machine)) {
      return false;
    }
    on.say("delete the snapshots of " + machine);
    if (machine.isWanted()) {
      on.endsWith("start " + machine, machine::start);
    }
    machine.kill();
    on.site().marks(machine).add(Mark.LOST_SNAPSHOTS);
    try {
      for (String file : files) {
        Files.delete(machine.disk().path(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return true;
  }
}
