package org.raftactors.cluster.nodesim.archive;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The place that the settings of each machine name for the archive. */
final class Places {

  enum Place {
    RIGHT,
    NONE,
    OTHER
  }

  final FaultyStore other;

  private final Site site;
  private final FaultyStore right;
  private final Map<Machine, Place> places = new HashMap<>();
  private Place usual;

  Places(Site site, FaultyStore right) {
    this.site = site;
    this.right = right;
    this.other = new FaultyStore(site.world(), "other bucket");
    this.usual = site.shape().settings().containsKey(WithArchive.LATER) ? Place.NONE : Place.RIGHT;
    site.onNewMachine(machine -> set(machine, usual));
  }

  Place of(Machine machine) {
    return places.get(machine);
  }

  /** Returns the machines that are not lost, and have no place or the wrong place. */
  List<Machine> mistaken() {
    return site.machines().stream()
        .filter(each -> !each.isRetired() && of(each) != Place.RIGHT)
        .toList();
  }

  /** Gives the right place to all machines that are added from now on. */
  void switchOn() {
    usual = Place.RIGHT;
  }

  /** Changes the settings of a machine, and restarts its node if that runs. */
  void set(Machine machine, Place place) {
    if (places.put(machine, place) != place) {
      FaultyStore store = place == Place.OTHER ? other : right;
      machine.useArchive(store.from(machine));
      machine
          .settings()
          .put(WithArchive.SECTION + "directory", place == Place.NONE ? "" : "bucket");
      if (machine.process() != null && machine.isWanted()) {
        machine.kill();
        machine.start();
      }
    }
  }
}
