package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Simulated nodes without judges, which only count the applied commands of each key. */
final class CountingCluster implements AutoCloseable, Ledger.Observer {
  final World world = new World(1);
  final Site site;
  private final Map<String, Long> counts = new HashMap<>();

  CountingCluster(int nodes, Map<String, Object> settings) {
    site = new Site(world, new Shape(nodes, 0, 1_000_000, settings), any -> this);
    site.addFounders();
    site.machines().forEach(Machine::start);
    world.runUntil(() -> site.serving().size() == nodes, Duration.ofMinutes(1));
    pass(5);
  }

  Machine first() {
    return site.machines().get(0);
  }

  RemoteProcess remote() {
    return remote(Map.of());
  }

  RemoteProcess remote(Map<String, Object> own) {
    List<String> nodes = site.machines().stream().map(Machine::rosterEntry).toList();
    Map<String, Object> settings = new TreeMap<>(own);
    settings.put("raft-actors.remote.nodes", nodes);
    return new RemoteProcess(site.network(), "client", "10.2.0.1", settings);
  }

  void pass(int seconds) {
    world.runFor(Duration.ofSeconds(seconds));
  }

  static <T> CompletableFuture<T> in(Caller at, Supplier<CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(request, at.process()).thenCompose(stage -> stage);
  }

  <T> T await(CompletableFuture<T> request, int seconds) {
    assertThat(world.runUntil(request::isDone, Duration.ofSeconds(seconds))).as("done").isTrue();
    return request.join();
  }

  long appliedTo(String key) {
    return counts.getOrDefault(key, 0L);
  }

  @Override
  public void applied(PartitionId partition, ApplyContext context, String key, String value) {
    counts.put(key, value.chars().filter(each -> each == ' ').count());
  }

  @Override
  public void restored(PartitionId partition, String key, String value) {}

  @Override
  public void close() {
    world.close();
  }
}
