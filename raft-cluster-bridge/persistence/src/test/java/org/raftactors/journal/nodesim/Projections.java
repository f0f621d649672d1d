package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.apache.pekko.persistence.query.Sequence;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.internal.machine.Slices;

/** The projections of a run. In a storm they begin, pause, and move between processes. */
final class Projections {

  private static final int KINDS = 6;
  private static final int MOST = 12;
  private static final Duration LOOK_EVERY = Duration.ofMillis(200);

  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final RandomGenerator random;
  private final List<Projection> all = new ArrayList<>();
  private boolean isLoading;

  Projections(World world, Hosts hosts, Entities entities) {
    this.world = world;
    this.hosts = hosts;
    this.entities = entities;
    this.random = world.random("projections");
    for (int kind = 0; kind < KINDS; kind++) {
      all.add(draw(kind));
    }
    next();
  }

  void load(boolean on) {
    isLoading = on;
  }

  /** Sets all projections back to a time, as an operator does after a restore. */
  void rollBackTo(long time) {
    all.forEach(each -> each.rollBackTo(time));
  }

  /** Only the first kind, a query by id, takes no offset. */
  private Projection draw(int kind) {
    int min = random.nextBoolean() ? 0 : random.nextInt(Slices.COUNT / 2);
    int max = Slices.COUNT - 1 - (random.nextBoolean() ? 0 : random.nextInt(Slices.COUNT / 2));
    Subject subject =
        switch (kind) {
          case 0 -> Subject.byId(entities.working().get(random.nextInt(3)).id);
          case 1 -> Subject.byTag("a");
          case 2 -> Subject.byTag("b");
          case 3 -> Subject.bySlices(Entities.KEEPING, min, max);
          case 4 -> Subject.bySlices(Entities.DELETING, min, max);
          default ->
              random.nextBoolean() ? Subject.statesByTag() : Subject.statesBySlices(min, max);
        };
    return new Projection(world, hosts, entities, subject);
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(800)), this::next);
    if (isLoading) {
      hosts.any(random).ifPresent(this::step);
    }
  }

  private void step(Caller at) {
    Projection projection = all.get(random.nextInt(all.size()));
    int draw = random.nextInt(20);
    if (draw == 0 && all.size() < MOST) {
      all.add(draw(random.nextInt(KINDS)));
    } else if (draw == 1 && all.size() < MOST) {
      beginNow(at, draw(random.nextInt(1, KINDS)));
    } else if (draw < 4) {
      projection.suspend();
    } else if (draw < 10 || projection.host().isEmpty()) {
      long nanos = random.nextInt(3) == 0 ? random.nextLong(100_000_000) : 0;
      var unused = projection.resume(at, random.nextInt(3) > 0, nanos);
    }
  }

  private void beginNow(Caller at, Projection projection) {
    Map<String, Long> before = projection.known();
    var unused =
        Hosts.in(at, () -> hosts.readsOf(at).events().currentOffset())
            .thenAccept(
                offset -> {
                  projection.beginAt(((Sequence) offset).value(), before);
                  all.add(projection);
                  world.count("projection from the current offset");
                });
  }

  /**
   * Demands that each running query catches up, if its process can use all partitions before and
   * after the wait. The queries stay where the storm has left them.
   */
  void demandProgress(Predicate<Caller> usesAllPartitions) {
    List<Caller> able =
        all.stream().flatMap(each -> each.host().stream()).distinct().toList().stream()
            .filter(usesAllPartitions)
            .toList();
    Map<Projection, Map<String, Long>> open = new LinkedHashMap<>();
    for (Projection each : all) {
      if (each.host().filter(able::contains).isPresent()) {
        open.put(each, each.known());
        world.count("query demanded to catch up");
      }
    }
    await(open);
    for (Projection late : List.copyOf(open.keySet())) {
      if (late.host().filter(usesAllPartitions).isPresent()) {
        await(open);
        if (open.containsKey(late)) {
          failFor(late, open.get(late));
        }
      }
    }
  }

  /** Lets each projection finish with a current query. The cluster must have healed. */
  void finish(Caller at) {
    for (int kind = 0; kind < KINDS; kind++) {
      all.add(draw(kind));
    }
    var ends = List.copyOf(all).stream().map(each -> each.resume(at, false, 0)).toList();
    for (int i = 0; i < ends.size(); i++) {
      if (!world.runUntil(ends.get(i)::isDone, Progress.PATIENCE.multipliedBy(2))) {
        failFor(all.get(i), all.get(i).known());
      }
    }
  }

  private void await(Map<Projection, Map<String, Long>> open) {
    long end = world.now() + Progress.PATIENCE.toNanos();
    while (!open.isEmpty() && world.now() < end) {
      world.runFor(LOOK_EVERY);
      open.entrySet().removeIf(each -> hasCaughtUp(each.getKey(), each.getValue()));
    }
  }

  private static boolean hasCaughtUp(Projection projection, Map<String, Long> known) {
    return projection.host().isEmpty()
        || (!projection.isInACurrentQuery() && projection.lacking(known).isEmpty());
  }

  private void failFor(Projection late, Map<String, Long> known) {
    Optional<String> change = late.lacking(known);
    world.fail(
        "progress",
        "%s in %s has not reached %s, although all partitions serve"
            .formatted(late, late.host().map(Caller::process), change.orElse("its end")));
    world.runFor(Duration.ZERO);
  }
}
