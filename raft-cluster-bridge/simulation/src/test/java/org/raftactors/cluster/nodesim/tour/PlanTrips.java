package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Endpoint;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.requests.Reshape;

/**
 * The excursions that check that plans end without the operator. A storm seldom loses just one step
 * of a plan, and the judges of a storm accept a plan that is given up.
 */
record PlanTrips(Trip trip) {

  private static final PartitionId FIRST = new PartitionId(1);
  private static final PartitionId SECOND = new PartitionId(2);

  private void start(String giveUpAfter) {
    trip.set("reshaping.give-up-after", giveUpAfter).set("leader-balancing.enabled", false);
    trip.prepare(3, 0, 2).start();
    trip.write(trip.keyOf(SECOND), 0);
  }

  private NodeProcess planner() {
    return trip.roles().machineOf(trip.leaderOf(ClusterMap.SYSTEM)).process();
  }

  /** Replaces the delivery of some messages. */
  private void divert(Predicate<Object> chosen, BiConsumer<Endpoint, Runnable> instead) {
    trip.visit()
        .site()
        .network()
        .watch(
            (message, delivery) ->
                chosen.test(message)
                    ? to -> instead.accept(to, () -> delivery.accept(to))
                    : delivery);
  }

  /** During each plan, the first message of each kind is lost, and the first copy of each entry. */
  void lostMessages() {
    start("5m");
    Set<Object> lost = new HashSet<>();
    NodeProcess planner = planner();
    divert(
        message ->
            !(message instanceof PeerMessage)
                && planner.partitions().stream().anyMatch(each -> each.plan().isPresent())
                && lost.add(message instanceof Reshape step ? step.change() : message.getClass()),
        (to, delivery) -> trip.world.trace().add(to.machine(), "loses a message"));
    carryOutEachKind(lost::clear);
  }

  /** A leader is cut off when it gets an entry of a plan, so that its successor lacks the entry. */
  void lostLeaders() {
    start("5m");
    Set<Object> lost = new HashSet<>();
    divert(
        message -> message instanceof Reshape step && lost.add(step.change()),
        (to, delivery) -> {
          trip.world.trace().add(to.machine(), "is cut off with an entry");
          Runnable reconnect =
              trip.visit().cutOff(trip.roles().machineOf(new NodeId(to.machine())));
          trip.world.after(Duration.ofMillis(trip.variant % 2 == 0 ? 3_000 : 1_200), reconnect);
          delivery.run();
        });
    carryOutEachKind(lost::clear);
  }

  private void carryOutEachKind(Runnable afterEach) {
    carryOut(partitions -> partitions.merge(FIRST, SECOND));
    afterEach.run();
    carryOut(partitions -> partitions.split(FIRST));
    afterEach.run();
    if (trip.variant % 2 == 0) {
      carryOut(partitions -> partitions.create("named"));
      carryOut(partitions -> partitions.remove("named"));
    }
    trip.write(Clients.KEYS.get(0), 0);
  }

  private void carryOut(Function<ClusterPartitions, CompletionStage<PartitionChange>> call) {
    PartitionChange end = endOf(call);
    trip.demand(end instanceof PartitionChange.Done, "a plan ends as " + end);
  }

  /** Other nodes than the planning node lead, so that the steps of the plan cross the network. */
  private PartitionChange endOf(
      Function<ClusterPartitions, CompletionStage<PartitionChange>> call) {
    NodeProcess at = planner();
    List<NodeProcess> others = trip.visit().nodes().stream().filter(each -> each != at).toList();
    trip.await(
        "all nodes work",
        30,
        () ->
            trip.visit()
                .ask(at, () -> at.node().cluster().readiness(Set.of(at.node().id())))
                .ready());
    for (ClusterPartition each : at.partitions()) {
      trip.transfer(each.id(), trip.visit().oneOf(others).node().id());
    }
    PartitionChange answer = trip.change(at, call);
    return trip.change(at, partitions -> partitions.whenDone(answer));
  }

  /** A merge is given up after its time, and is refused if its source is too large. */
  void limits() {
    trip.set("reshaping.merge-max-bytes", "8 KiB");
    start("4s");
    divert(
        message -> message instanceof Reshape step && step.change().attachment().isPresent(),
        (to, delivery) -> trip.world.trace().add(to.machine(), "loses an entry"));
    long begin = trip.world.now();
    PartitionChange end = endOf(partitions -> partitions.merge(FIRST, SECOND));
    double seconds = trip.since(begin);
    trip.demand(
        end instanceof PartitionChange.GivenUp && seconds >= 4 && seconds < 12,
        "a merge without progress ends as %s after %.1f s".formatted(end, seconds));
    trip.write(trip.keyOf(SECOND), 12 << 10);
    trip.world.runFor(Duration.ofSeconds(2));
    end = endOf(partitions -> partitions.merge(FIRST, SECOND));
    trip.demand(
        end instanceof PartitionChange.Refused no
            && no.reason() == PartitionChange.Reason.TOO_LARGE,
        "the merge of a large partition ends as " + end);
  }
}
