package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Slices;

/**
 * Finds out whether a process can use a slice. A probe recovers an entity of that slice, persists
 * an event, and runs a current query over that slice. The usual judges see all three steps.
 */
final class Probes {

  /** The keys of some slices, so that each partition of a run is likely to have such a key. */
  static final List<String> KEYS =
      IntStream.range(0, Slices.COUNT)
          .filter(slice -> slice % 16 == 0)
          .mapToObj(Slices::key)
          .toList();

  private static final String TYPE = "probe";
  private static final Duration WITHIN = Duration.ofSeconds(10);

  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final Map<String, CompletableFuture<Boolean>> running = new HashMap<>();

  Probes(World world, Hosts hosts, Entities entities) {
    this.world = world;
    this.hosts = hosts;
    this.entities = entities;
  }

  CompletableFuture<Boolean> ofKey(Caller at, String key) {
    return ofSlice(at, 16 * KEYS.indexOf(key));
  }

  /**
   * Runs until each partition that a process knows has been probed, and tells whether all serve.
   */
  boolean usesAllPartitions(Caller at) {
    var owners =
        Hosts.in(
            at,
            () -> CompletableFuture.completedFuture(Connection.of(at.system()).cluster().owners()));
    if (!world.runUntil(owners::isDone, Duration.ofSeconds(1)) || owners.join().isEmpty()) {
      return false;
    }
    var probes = owners.join().stream().map(it -> ofSlice(at, it.slices().nextSetBit(0))).toList();
    return probes.stream()
        .allMatch(probe -> world.runUntil(probe::isDone, WITHIN.multipliedBy(2)) && probe.join());
  }

  /** Each process has its own entity for each slice, so that probes do not fence each other. */
  private CompletableFuture<Boolean> ofSlice(Caller at, int slice) {
    String prefix = TYPE + "|" + at.process().name() + "-" + slice + "-";
    CompletableFuture<Boolean> earlier = running.get(prefix);
    if (earlier != null && !earlier.isDone()) {
      return earlier;
    }
    int suffix = 0;
    while (Slices.of(prefix + suffix) != slice) {
      suffix++;
    }
    Instance entity = Entities.newInstance(at, entities.historyOf(prefix + suffix));
    Projection query = new Projection(world, hosts, entities, Subject.bySlices(TYPE, slice, slice));
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    var unused =
        entity
            .recover()
            .thenCompose(done -> goOnIf(done && !result.isDone(), entity::write))
            .thenCompose(done -> goOnIf(done && !result.isDone(), () -> query.resume(at, false, 0)))
            .thenAccept(result::complete);
    world.after(WITHIN, () -> result.complete(false));
    var unusedEnd = result.thenRun(entity::stop).thenRun(query::suspend);
    running.put(prefix, result);
    return result;
  }

  private static CompletableFuture<Boolean> goOnIf(
      boolean condition, Supplier<CompletableFuture<Boolean>> next) {
    return condition ? next.get() : CompletableFuture.completedFuture(false);
  }
}
