package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.fixtures.files.SimulatedDisk;

/**
 * Copies the disks of running nodes, and knows which copies must be detected. That is so when all
 * other nodes have heard of a later start or of later writes.
 */
public final class OldCopies {

  /** The records of other nodes "lag by a few seconds". */
  private static final int SECONDS_UNTIL_RECORDED = 3;

  /** How far a store has come. */
  private record Progress(NodeProcess process, long batch) {}

  /**
   * A copy that the other nodes can tell from the present disk.
   *
   * @param machines all machines at that time, since a later machine has no record
   * @param witnesses the processes that must not end, since they know the writes only in memory
   */
  record Outdated(SimulatedDisk.Copy copy, List<Machine> machines, List<NodeProcess> witnesses) {}

  private record Taken(SimulatedDisk.Copy copy, Progress progress) {}

  private final Site site;
  private final RandomGenerator random;
  private final Map<Machine, Long> batches = new HashMap<>();
  private final Map<Machine, Taken> taken = new HashMap<>();
  private final Map<Machine, Outdated> outdated = new HashMap<>();
  private final Map<Machine, Progress> whenQuietBegan = new LinkedHashMap<>();
  private int quietSeconds;

  /** Watches the machines that are added to a site from now on. */
  public OldCopies(Site site) {
    this.site = site;
    this.random = site.world().random("old copies");
    site.addPart(OldCopies.class, this);
    site.onNewMachine(each -> each.device().onDurable(batch -> batches.put(each, batch.number())));
    site.world().every(Duration.ofSeconds(1), this::look);
  }

  /**
   * Returns a copy of a machine's disk that the other nodes must detect, if there is such a copy.
   */
  Optional<Outdated> of(Machine machine) {
    return Optional.ofNullable(outdated.get(machine))
        .filter(each -> each.machines.equals(site.machines()))
        .filter(each -> each.witnesses.stream().allMatch(node -> node.process().isAlive()));
  }

  private void look() {
    List<Machine> members =
        site.machines().stream()
            .filter(each -> !each.isRetired() && !site.marks(each).contains(Mark.GONE))
            .toList();
    if (!members.stream().allMatch(each -> hearsAndStores(each, members))) {
      quietSeconds = 0;
    } else if (quietSeconds == 0 || !haveKeptRunning(members)) {
      whenQuietBegan.clear();
      members.forEach(each -> whenQuietBegan.put(each, progress(each)));
      members.stream().filter(each -> !taken.containsKey(each)).forEach(this::copy);
      quietSeconds = 1;
    } else if (quietSeconds++ == SECONDS_UNTIL_RECORDED) {
      members.forEach(each -> noteIfOutdated(each, members));
      members.stream().filter(each -> random.nextInt(4) == 0).forEach(this::copy);
      quietSeconds = 0;
    }
  }

  private boolean hearsAndStores(Machine machine, List<Machine> members) {
    return machine.isUp()
        && machine.process().isStarted()
        && machine.room().isEnoughForTheStore()
        && !site.marks(machine).contains(Mark.BAD_DISK)
        && members.stream().allMatch(each -> site.network().hasHealed(machine.name(), each.name()));
  }

  private boolean haveKeptRunning(List<Machine> members) {
    return members.equals(List.copyOf(whenQuietBegan.keySet()))
        && members.stream().allMatch(each -> whenQuietBegan.get(each).process == each.process());
  }

  private Progress progress(Machine machine) {
    return new Progress(machine.process(), batches.getOrDefault(machine, 0L));
  }

  private void copy(Machine machine) {
    taken.put(machine, new Taken(machine.state().addTo(machine.disk().copy()), progress(machine)));
  }

  private void noteIfOutdated(Machine machine, List<Machine> members) {
    Taken old = taken.get(machine);
    Progress recorded = whenQuietBegan.get(machine);
    List<Machine> machines = List.copyOf(site.machines());
    if (recorded.process != old.progress.process) {
      outdated.put(machine, new Outdated(old.copy, machines, List.of()));
    } else if (recorded.batch > old.progress.batch + 2) {
      List<NodeProcess> witnesses =
          members.stream().filter(each -> each != machine).map(Machine::process).toList();
      outdated.put(machine, new Outdated(old.copy, machines, witnesses));
    }
  }
}
