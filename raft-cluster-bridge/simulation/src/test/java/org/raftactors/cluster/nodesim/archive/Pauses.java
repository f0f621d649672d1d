package org.raftactors.cluster.nodesim.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.archive.ArchiveMessage;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Watches the messages of the archivers, for the faults that aim at a pause and for the judges. */
final class Pauses {

  private record Reading(Machine machine, long millis) {}

  private final World world;
  private final List<Machine> machines = new ArrayList<>();
  private final Map<Reading, ClusterMap> maps = new HashMap<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private String lastNews = "no news";

  Pauses(Site site) {
    this.world = site.world();
    site.onNewMachine(machines::add);
    site.network()
        .watch(
            (message, delivery) -> {
              sent(message);
              return delivery;
            });
  }

  /** Runs an action once, when an archiver or a backup next asks another node to pause. */
  void atTheNext(Runnable action) {
    waiting.add(action);
  }

  private void sent(Object message) {
    if (message instanceof ArchiveMessage.Pause) {
      waiting.forEach(action -> world.after(Duration.ZERO, action));
      waiting.clear();
    } else if (message instanceof ArchiveMessage.News news) {
      lastNews = news + " at " + Duration.ofNanos(world.now());
    } else if (message instanceof ArchiveMessage.Resume resume && resume.targets().isEmpty()) {
      for (Machine machine : machines) {
        if (machine.isUp() && machine.process().isStarted()) {
          maps.putIfAbsent(
              new Reading(machine, machine.clock().millis()), machine.process().state().map());
        }
      }
    }
  }

  /** Describes what an archiver has last told another node, for the message of a judge. */
  String lastNews() {
    return lastNews;
  }

  /** Returns the map of an archiver at the time of its point, if it has paused other nodes. */
  Optional<ClusterMap> mapAt(Machine archiver, long millis) {
    return Optional.ofNullable(maps.get(new Reading(archiver, millis)));
  }
}
