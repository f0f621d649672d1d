package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/** No election timeout ends in these tests, so whoever leads has campaigned at once. */
class FirstLeadersTest {

  private static final Map<String, Object> SETTINGS =
      Map.of(
          "raft-actors.node.partitions", 6,
          "raft-actors.partition.election-timeout-min", "10m",
          "raft-actors.partition.election-timeout-max", "20m",
          "raft-actors.partition.write-stall-timeout", "20m",
          "raft-actors.partition.lease-reads", "on",
          "raft-actors.leader-balancing.enabled", "off");

  private final World world = new World(1);
  private final Site site =
      new Site(world, new Shape(3, 3, 1_000_000, SETTINGS), new Chronicle(world, "a")::observer);

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void newPartitions_areLedInTurn_withoutAnElectionTimeout() {
    start();

    awaitTwoLeadersOnEachNode();
  }

  @ParameterizedTest
  @EnumSource(names = {"PRE_CANDIDATE", "CANDIDATE"})
  @Tag("long")
  void firstCandidate_wins_afterItsNodeHasHeardNobodyForAWhile(Role role) {
    start();
    Machine first = site.machines().get(0);
    await(() -> statuses(first).anyMatch(status -> status.role() == role));

    site.network().add(Network.Fault.cut(Set.of("n2", "n3"), Set.of("n1")));
    world.runFor(Duration.ofSeconds(5));
    site.network().heal();

    awaitTwoLeadersOnEachNode();
  }

  private void start() {
    site.addFounders();
    site.machines().forEach(Machine::start);
  }

  private void awaitTwoLeadersOnEachNode() {
    await(() -> site.machines().stream().allMatch(each -> leaders(each) == 2));
  }

  private void await(BooleanSupplier condition) {
    assertThat(world.runUntil(condition, Duration.ofSeconds(30))).as(this::describe).isTrue();
  }

  private static long leaders(Machine machine) {
    return statuses(machine).filter(status -> status.role() == Role.LEADER).count();
  }

  private static Stream<PartitionStatus> statuses(Machine machine) {
    return monitor(machine)
        .flatMap(monitor -> monitor.replicas().stream())
        .map(ReplicaSample::status)
        .filter(status -> !status.partition().equals(ClusterMap.SYSTEM));
  }

  private static Stream<Monitor> monitor(Machine machine) {
    return machine.isUp() && machine.process().hasNode()
        ? Stream.of(Monitor.get(machine.process().system()))
        : Stream.empty();
  }

  private String describe() {
    return site.machines().stream()
        .flatMap(
            machine ->
                Stream.concat(
                        statuses(machine),
                        monitor(machine).flatMap(monitor -> monitor.events().stream()))
                    .map(line -> machine + ": " + line))
        .collect(Collectors.joining("\n"));
  }
}
