package org.raftactors.cluster.nodesim.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.raftactors.cluster.internal.operations.archive.PointRequest;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.testkit.internal.actors.Randoms;

/** The operator's steps and mistakes around the log archive, and a fault of its messages. */
public enum ArchiveAction implements Action {
  /** The nodes get the settings one by one. */
  SWITCH_ARCHIVE_ON,
  NODE_WITHOUT_ARCHIVE,
  NODE_WITH_OTHER_ARCHIVE,
  /** All nodes cut their logs, and give the archiver little time to catch up. */
  PURGE,
  /** Remoting to a node is about as slow as a pause is long, and each pause meets requests. */
  LATE_PAUSES,
  /** The operator demands a point, and sometimes new bases. */
  DEMAND_POINT,
  /** The operator deletes all objects by mistake. */
  WIPE_ARCHIVE;

  private static final Duration BETWEEN_NODES = Duration.ofMillis(1_500);
  private static final long BURST_NANOS = 200_000_000;
  private static final int REQUESTS = 10;

  @Override
  public boolean perform(Occasion on) {
    Archives archives = on.site().part(Archives.class);
    return switch (this) {
      case SWITCH_ARCHIVE_ON -> switchOn(on, archives.places);
      case NODE_WITHOUT_ARCHIVE -> misplace(on, archives.places, Places.Place.NONE);
      case NODE_WITH_OTHER_ARCHIVE -> misplace(on, archives.places, Places.Place.OTHER);
      case PURGE -> purge(on);
      case LATE_PAUSES -> delayPauses(on, archives.pauses);
      case DEMAND_POINT -> demandPoint(on, archives.points);
      case WIPE_ARCHIVE -> wipe(on, on.site().part(FaultyStore.class));
    };
  }

  private static boolean wipe(Occasion on, FaultyStore store) {
    on.say("wipe the archive");
    store.intact().named("").forEach(store::lose);
    return true;
  }

  private static boolean demandPoint(Occasion on, Points points) {
    Machine machine = on.target();
    if (!on.site().serving().contains(machine)) {
      return false;
    }
    boolean newBases = on.random().nextBoolean();
    on.say("demand a point at " + machine + (newBases ? ", with new bases" : ""));
    NodeProcess at = machine.process();
    Consumer<Instant> judge = points.demanded(newBases);
    at.process()
        .execute(
            () ->
                PointRequest.of(at.system(), newBases)
                    .ifPresent(request -> poll(at, request, judge, 30)));
    return true;
  }

  private static void poll(
      NodeProcess at, PointRequest request, Consumer<Instant> judge, int left) {
    if (left > 0) {
      request
          .poll()
          .ifPresentOrElse(
              judge,
              () ->
                  at.process()
                      .delayed(Duration.ofSeconds(1))
                      .execute(() -> poll(at, request, judge, left - 1)));
    }
  }

  private static boolean switchOn(Occasion on, Places places) {
    on.say("switch the archive on");
    places.switchOn();
    BooleanSupplier rages = on.whileItsStormRages();
    List<Machine> machines = List.copyOf(on.site().machines());
    for (int i = 0; i < machines.size(); i++) {
      Machine machine = machines.get(i);
      on.site()
          .world()
          .after(
              BETWEEN_NODES.multipliedBy(i),
              () -> {
                if (rages.getAsBoolean()) {
                  places.set(machine, Places.Place.RIGHT);
                }
              });
    }
    on.endsWith(
        "all nodes have the archive",
        () -> machines.forEach(each -> places.set(each, Places.Place.RIGHT)));
    return true;
  }

  private boolean misplace(Occasion on, Places places, Places.Place place) {
    Machine machine = on.target();
    if (places.of(machine) != Places.Place.RIGHT || !machine.isUp()) {
      return false;
    }
    on.say(this + ": " + machine);
    places.set(machine, place);
    on.endsWith("end of " + this + " on " + machine, () -> places.set(machine, Places.Place.RIGHT));
    return true;
  }

  private static boolean purge(Occasion on) {
    Duration grace = Duration.ofMillis(on.random().nextInt(2_000));
    on.say("purge all nodes");
    for (Machine machine : on.site().serving()) {
      NodeProcess at = machine.process();
      at.process().execute(() -> purge(on, at, grace));
    }
    return !on.site().serving().isEmpty();
  }

  /** An operator may ask again while a purge runs, and the node refuses that call. */
  private static void purge(Occasion on, NodeProcess at, Duration grace) {
    try {
      var unused = at.node().purge(grace);
    } catch (IllegalStateException refusal) {
      if (!String.valueOf(refusal.getMessage()).startsWith("an earlier purge is still")) {
        throw refusal;
      }
      on.say("refused: " + refusal.getMessage());
    }
  }

  private static boolean delayPauses(Occasion on, Pauses pauses) {
    Set<String> others = new TreeSet<>();
    on.site().machines().forEach(each -> others.add(each.name()));
    Set<String> late = on.random().nextInt(3) == 0 ? others : Set.of(on.target().name());
    long delay = on.random().nextLong(BURST_NANOS / 2, BURST_NANOS * 2);
    var fault = new Network.Fault(others, late, Set.of(Network.Port.REMOTING), 0, delay);
    boolean[] lasts = {true};
    on.say("remoting to " + late + " takes up to " + delay / 1_000_000 + " ms");
    on.site().network().add(fault);
    on.endsWith(
        "remoting to " + late + " is fast again",
        () -> {
          lasts[0] = false;
          on.site().network().remove(fault);
        });
    meetEachPause(on, pauses, () -> lasts[0]);
    return true;
  }

  private static void meetEachPause(Occasion on, Pauses pauses, BooleanSupplier lasts) {
    pauses.atTheNext(
        () -> {
          if (lasts.getAsBoolean()) {
            burst(on);
            meetEachPause(on, pauses, lasts);
          }
        });
  }

  /** Makes some requests in the time of a pause, and shortly after it. */
  static void burst(Occasion on) {
    for (int left = REQUESTS; left > 0; left--) {
      on.site()
          .world()
          .after(
              Randoms.skewed(on.random(), 0, BURST_NANOS), on.site().part(Clients.class)::request);
    }
  }
}
