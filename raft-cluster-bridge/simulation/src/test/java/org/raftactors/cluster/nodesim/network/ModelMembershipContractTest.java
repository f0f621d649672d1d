package org.raftactors.cluster.nodesim.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.SimulatedSystems;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.fixtures.files.SimulatedDisk;

/** Holds the model of Pekko Cluster to the contract. */
class ModelMembershipContractTest extends MembershipContract {

  private final World world = new World(1);
  private final Network network = new Network(world, 1_000_000);
  private int starts;

  @AfterEach
  void closeWorld() {
    world.close();
  }

  @Override
  Peer start(int place, Map<String, String> settings) {
    String machine = "n" + place;
    MachineClock clock = new MachineClock(world, 0);
    SimulatedProcess process =
        new SimulatedProcess(
            world,
            machine + "#" + ++starts,
            clock,
            new SimulatedDisk(machine, clock::millis).newProcess());
    Address address = address(place);
    Endpoint endpoint = network.listen(process, machine, address);
    SimulatedMembership membership = SimulatedMembership.of(endpoint);
    ActorSystem<Void> system =
        SimulatedSystems.start(
            process, address.system(), NodeConfiguration.with(settings), endpoint);
    endpoint.serve(system);
    membership.leaveAtShutdown();
    membership.follow(system.settings().config());
    var unused = system.getWhenTerminated().thenRunAsync(process::kill, process);
    return new Peer(membership.selfMember().uniqueAddress(), membership, system, process::kill);
  }

  @Override
  Address address(int place) {
    return new Address("pekko", "contract", "10.0.0." + (place + 1), 2551);
  }

  @Override
  void silence(Peer peer) {
    // A simulated process says nothing when it is killed.
  }

  @Override
  void await(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofSeconds(50))).as(what).isTrue();
  }
}
