package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges the callers that {@link Progress} leaves out: nodes without a voter, nodes with a bad disk
 * or network, and clients outside the cluster. Each partition must serve such a caller for as long
 * as it serves a <b>witness</b>, which is a node with a sound network to the caller and the leader.
 */
public final class Bystanders {

  private static final Duration RETRY = Duration.ofSeconds(2);

  /** Most callers are served within this time, so no witness is sought before. */
  private static final Duration WITHOUT_WITNESS = Duration.ofSeconds(4);

  private record Demand(String key, Caller caller, String host) {}

  private final Site site;
  private final World world;
  private final Clients clients;
  private final List<Demand> open = new ArrayList<>();

  public Bystanders(Site site, Clients clients) {
    this.site = site;
    this.world = site.world();
    this.clients = clients;
  }

  /** Demands a write and a linearizable read of each partition through each of these callers. */
  public void demand() {
    View view = View.newest(site).orElse(View.NONE);
    Majorities majorities = new Majorities(site, view);
    for (ClusterPartition partition : view.partitions()) {
      Clients.keys(site).stream()
          .filter(key -> SecondLedger.holds(partition, key))
          .findFirst()
          .ifPresent(key -> add(key, partition, view, majorities));
    }
    long began = world.now();
    while (!open.isEmpty()) {
      open.removeIf(each -> !each.caller().process().isRunning() || each.caller().isStopping());
      List.copyOf(open).forEach(this::attempt);
      if (!world.runUntil(open::isEmpty, RETRY)
          && world.now() - began >= WITHOUT_WITNESS.toNanos()) {
        compareWithWitness(open.get(0), world.now() - began);
      }
    }
  }

  private void add(String key, ClusterPartition partition, View view, Majorities majorities) {
    List<Machine> able = majorities.ableToServe(partition);
    List<Machine> voters = majorities.voters(partition.id());
    List<Demand> all = new ArrayList<>();
    site.serving().stream()
        .filter(each -> view.nodes().contains(each.nodeId()))
        .filter(each -> !able.contains(each) || !voters.contains(each))
        .forEach(each -> all.add(new Demand(key, each.process(), each.name())));
    clients.remotes().forEach(each -> all.add(new Demand(key, each, each.host())));
    all.stream()
        .filter(each -> able.stream().anyMatch(node -> isSound(node, each.host())))
        .forEach(open::add);
  }

  private void attempt(Demand demand) {
    var unused =
        clients
            .writeAndRead(demand.caller(), demand.key())
            .thenAccept(
                done -> {
                  if (done && open.remove(demand)) {
                    world.count("bystander served");
                  }
                });
  }

  private void compareWithWitness(Demand demand, long waited) {
    Machine witness = witnessFor(demand).filter(each -> serves(each, demand.key())).orElse(null);
    if (witness == null) {
      if (open.remove(demand)) {
        world.count("excused: no node that a bystander reaches is served");
      }
    } else if (waited > Progress.PATIENCE.toNanos() && open.contains(demand)) {
      Standstill.fail(
          site,
          "progress",
          "no write and read of %s through %s within %s, although it reaches %s, which is served"
              .formatted(demand.key(), demand.caller().process(), Progress.PATIENCE, witness));
    }
  }

  private boolean serves(Machine witness, String key) {
    CompletableFuture<Boolean> done = clients.writeAndRead(witness.process(), key);
    return world.runUntil(done::isDone, RETRY) && done.join();
  }

  /** The caller must know the witness's address, and must be able to get the map from there. */
  private Optional<Machine> witnessFor(Demand demand) {
    View view = View.newest(site).orElse(View.NONE);
    List<Machine> leaders =
        view.ownerOf(demand.key()).map(owner -> new Leaders(site).of(owner.id())).orElse(List.of());
    if (leaders.isEmpty() || !demand.caller().process().isRunning() || hasLeft(demand, view)) {
      return Optional.empty();
    }
    return site.serving().stream()
        .filter(each -> each.process() != demand.caller() && !each.hasMoved())
        .filter(each -> isSound(each, demand.host()) && isKnown(each, demand.caller()))
        .filter(each -> leaders.stream().allMatch(leader -> isSound(each, leader.name())))
        .filter(each -> View.of(each).version() >= view.version())
        .findFirst();
  }

  private boolean hasLeft(Demand demand, View view) {
    return site.machines().stream()
        .anyMatch(
            each -> each.name().equals(demand.host()) && !view.nodes().contains(each.nodeId()));
  }

  private static boolean isKnown(Machine node, Caller caller) {
    return !(caller instanceof RemoteProcess)
        || caller.partitions().stream()
            .flatMap(partition -> partition.replicas().stream())
            .anyMatch(replica -> replica.node().value().equals(node.nodeId()));
  }

  private boolean isSound(Machine node, String host) {
    return site.network().isSound(node.name(), host);
  }
}
