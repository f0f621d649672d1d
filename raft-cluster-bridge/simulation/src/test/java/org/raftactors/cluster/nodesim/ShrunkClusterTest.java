package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Nodes have left the cluster, and a node that has stayed must start without their answers. */
@Tag("long")
class ShrunkClusterTest {

  private static final String INITIAL_NODES = "raft-actors.node.initial-nodes";

  private final World world = new World(1);

  @AfterEach
  void endTheWorld() {
    world.close();
  }

  /** With such rare hellos, no tick writes the notes during the removal. */
  @Test
  void lastNode_startsAgain_whenItIsKilledAsTheOtherNodeEnds() {
    Site site = found(2, "5s");
    Machine staying = site.machines().get(0);
    world.runFor(Duration.ofSeconds(61)); // just after a hello
    remove(site.machines().get(1), staying);

    staying.kill();
    staying.start();

    await(() -> site.serving().contains(staying));
  }

  @Test
  void onlyHolder_startsAlone_whenItIsKilledJustAfterTheOtherVoterHasGone() {
    Site site = found(2, "5s");
    Machine first = site.machines().get(0);
    world.runFor(Duration.ofSeconds(61));
    var unused = Calls.send(first, "replicate", cluster -> cluster.replicate(1));
    await(() -> first.process().state().holders().size() == 1);
    String id = first.process().state().holders().get(0).value();
    Machine holder = site.machines().get(first.nodeId().equals(id) ? 0 : 1);
    await(() -> holder.process().state().holders().size() == 1);
    world.runFor(Duration.ofMillis(50));

    site.machines().forEach(Machine::kill);
    holder.start();

    await(() -> site.serving().contains(holder));
  }

  @Test
  void voter_startsWithTheYoungestVoter_whileAMoveAddsNoReplica() {
    Site site = found(3, "500ms");
    Machine third = site.machines().get(2);
    Machine fourth = join(site, third);
    PartitionId id = new PartitionId(1);
    Supplier<MappedPartition> mapped = () -> third.process().state().map().partition(id);
    var unused =
        Calls.send(
            third, "move", at -> at.partitions().move(id, new NodeId("n1"), new NodeId("n4")));
    await(() -> mapped.get().replicaOn(new NodeId("n1")) == null);
    var unusedFactor = Calls.send(third, "replicate", at -> at.partitions().replicate(id, 1));
    await(() -> mapped.get().move().isPresent());
    List.of(0, 1).forEach(index -> site.machines().get(index).kill());
    world.runFor(Duration.ofSeconds(1));
    assertThat(mapped.get().move()).isPresent();

    third.kill();
    third.start();

    await(() -> site.serving().containsAll(List.of(third, fourth)));
  }

  @Test
  void returningNode_starts_whenOnlyItsSettingsNameThePresentNodes() {
    Site site = found(3, "500ms");
    List<Machine> founders = List.copyOf(site.machines());
    Machine returning = founders.get(0);
    world.runFor(Duration.ofSeconds(10));
    returning.kill();
    Machine fourth = join(site, founders.get(1));
    Machine fifth = join(site, founders.get(1));
    remove(founders.get(1), fourth);
    remove(founders.get(2), fourth);

    returning.settings().put(INITIAL_NODES, roster(List.of(returning, fourth, fifth)));
    returning.start();

    await(() -> site.serving().contains(returning));
  }

  private Site found(int nodes, String helloInterval) {
    Map<String, Object> settings =
        Map.of("raft-actors.node.partitions", 1, "raft-actors.node.hello-interval", helloInterval);
    Clusters clusters = new Clusters();
    Site site = new Site(world, new Shape(nodes, 0, 1_000_000, settings), clusters::observer);
    clusters.begin(site);
    site.addFounders();
    site.machines().forEach(Machine::start);
    await(() -> site.serving().size() == nodes);
    return site;
  }

  private Machine join(Site site, Machine contact) {
    Machine joiner = site.addMachine();
    joiner.settings().put("raft-actors.node.join", true);
    joiner.settings().put(INITIAL_NODES, roster(List.of(contact)));
    joiner.start();
    await(() -> site.serving().contains(joiner));
    world.runFor(Duration.ofSeconds(10));
    return joiner;
  }

  private void remove(Machine leaving, Machine through) {
    NodeId id = new NodeId(leaving.nodeId());
    var unused = Calls.send(through, "leave", cluster -> cluster.leaveAnyway(id));
    await(() -> !leaving.isUp());
  }

  private static List<String> roster(List<Machine> machines) {
    return machines.stream().map(Machine::rosterEntry).toList();
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofMinutes(2))).isTrue();
  }
}
