package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.testkit.internal.actors.Randoms;

/**
 * The entities of a run. In a storm they write, move between processes, and deliberately run twice.
 */
final class Entities {

  /** The entity type that keeps all its events. */
  static final String KEEPING = "cart";

  /** The entity type that deletes its events after each snapshot. */
  static final String DELETING = "stock";

  /** The entity type that saves no snapshots, and deletes all its events at times. */
  static final String CLOSING = "order";

  /** The entity type with durable state. */
  static final String DURABLE = "profile";

  private static final List<String> TYPES = List.of(KEEPING, KEEPING, DELETING, DURABLE, CLOSING);
  private static final int MOST = 16;

  /** An id, and the places for its usual instance and for a second instance. */
  private static final class Seats {
    final History history;
    final Instance[] instances = new Instance[2];

    Seats(History history) {
      this.history = history;
    }
  }

  private final World world;
  private final Hosts hosts;
  private final RandomGenerator random;
  private final long longestPauseMillis;
  private final Map<String, History> histories = new TreeMap<>();
  private final List<Seats> all = new ArrayList<>();
  private boolean isLoading;

  Entities(World world, Hosts hosts) {
    this.world = world;
    this.hosts = hosts;
    this.random = world.random("entities");
    this.longestPauseMillis = Randoms.skewed(random, 60, 400);
    TYPES.forEach(type -> add());
    next();
  }

  /** Returns the histories of all ids, including those that probes have added. */
  Map<String, History> histories() {
    return histories;
  }

  History historyOf(String id) {
    return histories.computeIfAbsent(id, any -> new History(world, id));
  }

  /** Returns the histories of the ids that write in the storms. */
  List<History> working() {
    return all.stream().map(seats -> seats.history).toList();
  }

  void load(boolean on) {
    isLoading = on;
  }

  /** Stops all instances. */
  void stop() {
    for (Seats seats : all) {
      for (Instance instance : seats.instances) {
        if (instance != null) {
          instance.stop();
        }
      }
    }
  }

  static Instance newInstance(Caller at, History history) {
    return history.isOfAState() ? new StateInstance(at, history) : new EventInstance(at, history);
  }

  private void add() {
    String id =
        TYPES.get(all.size() % TYPES.size()) + "|" + all.size() + "-" + random.nextInt(9999);
    all.add(new Seats(historyOf(id)));
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextLong(longestPauseMillis)), this::next);
    if (!isLoading) {
      return;
    } else if (all.size() < MOST && random.nextInt(40) == 0) {
      add();
    }
    Seats seats = all.get(random.nextInt(all.size()));
    step(seats, 0);
    if (random.nextInt(5) == 0) { // The second instance races with the call of the first.
      world.after(Duration.ofNanos(random.nextLong(20_000_000)), () -> step(seats, 1));
    }
  }

  private void step(Seats seats, int seat) {
    Instance instance = seats.instances[seat];
    if (!isLoading) {
      return; // A new cluster is read before anybody writes to it.
    } else if (instance == null || !instance.isAlive()) {
      hosts.any(random).ifPresent(at -> start(at, seats, seat));
    } else if (random.nextInt(15) == 0) {
      instance.stop();
    } else if (!instance.isBusy()) {
      instance.act(random);
    }
  }

  private void start(Caller at, Seats seats, int seat) {
    // As with Cluster Sharding, the two instances are in different processes.
    Instance other = seats.instances[1 - seat];
    if (other != null && other.isAlive() && other.at.process().equals(at.process())) {
      return;
    }
    Instance instance = newInstance(at, seats.history);
    seats.instances[seat] = instance;
    boolean actsAtOnce = random.nextBoolean();
    var unused =
        instance
            .recover()
            .thenAccept(
                done -> {
                  if (done && actsAtOnce && instance.isAlive()) {
                    instance.act(random);
                  }
                });
  }
}
