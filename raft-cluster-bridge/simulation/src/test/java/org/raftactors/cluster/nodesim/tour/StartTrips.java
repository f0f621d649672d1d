package org.raftactors.cluster.nodesim.tour;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.raftactors.cluster.nodesim.machine.Machine;

/** The excursion that checks the settings with which a node refuses or gives up its start. */
record StartTrips(Trip trip) {

  private static final int REFUSED_CODE = 78;

  void refusals() {
    trip.set("node.cluster-kind", "ledger").prepare(1, 0, 1);
    Machine founder = trip.machines().get(0);
    expectRefusal(founder, "bootstrap", false);
    expectRefusal(founder, "cluster-id", "another");
    trip.start();
    String id = trip.first().clusterId();
    trip.demand(id.endsWith("--ledger"), "the cluster's id " + id + " lacks its kind");
    Machine joiner = trip.addJoiner();
    expectRefusal(joiner, "cluster-kind", "other");
    founder.kill();
    long begin = trip.world.now();
    var unused = exitWith(joiner, "join-timeout", "3s");
    trip.demand(trip.since(begin) >= 3, "a joiner gives up after " + trip.since(begin) + " s");
    expectRefusal(founder, "cluster-id", "another");
    expectRefusal(founder, "cluster-kind", "other");
    founder.settings().put("raft-actors.node.bootstrap", false);
    founder.settings().put("raft-actors.node.cluster-id", id);
    founder.start();
    trip.await("the node starts with its data", 30, () -> trip.visit().nodes().size() == 1);
  }

  private void expectRefusal(Machine machine, String setting, Object value) {
    Machine.Exit exit = exitWith(machine, setting, value);
    trip.demand(exit.code() == REFUSED_CODE, "the setting " + setting + " leads to " + exit);
  }

  /** Starts a node with one other setting, with which its start must fail. */
  private Machine.Exit exitWith(Machine machine, String setting, Object value) {
    Map<String, Object> before = new TreeMap<>(machine.settings());
    CompletableFuture<Machine.Exit> exit = new CompletableFuture<>();
    machine.onExit(exit::complete);
    machine.settings().put("raft-actors.node." + setting, value);
    machine.start();
    trip.await("%s ends with %s = %s".formatted(machine, setting, value), 20, exit::isDone);
    trip.demand(!exit.join().started(), machine + " has started in spite of " + setting);
    machine.kill();
    machine.settings().clear();
    machine.settings().putAll(before);
    return exit.join();
  }
}
