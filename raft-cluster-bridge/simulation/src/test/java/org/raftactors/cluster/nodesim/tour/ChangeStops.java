package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.internal.operations.partitions.ClusterData;
import org.raftactors.cluster.internal.operations.partitions.Placement;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.operator.Calls;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * The operator's changes that the schedules lack, and the ways to follow a change. A settled
 * cluster must carry out each plan. In any other cluster, a refused change only ends its stop.
 */
record ChangeStops(Visit visit, Writes writes, Roles roles) {

  void data() {
    String key = "key " + visit.newNumber();
    NodeProcess at = visit.node();
    ClusterData data = at.node().cluster().data();
    visit.expectEqual("a new key", visit.ask(at, () -> data.get(key)), Optional.empty());
    for (String value : List.of("one", "other")) {
      accepted(at, () -> data.put(key, value));
      Map<NodeProcess, CompletableFuture<Optional<String>>> reads = new LinkedHashMap<>();
      for (NodeProcess each : visit.nodes()) {
        reads.put(each, visit.send(each, () -> each.node().cluster().data().get(key)));
      }
      reads.forEach(
          (each, read) -> visit.expectEqual(key, visit.answer(each, read), Optional.of(value)));
    }
    int level = visit.oneOf(List.of(1, FormatLevel.BASE, FormatLevel.NEWEST));
    int before = at.node().cluster().level();
    accepted(at, () -> at.node().cluster().raiseLevel(level));
    visit.expectEqual("the cluster's level", at.node().cluster().level(), Math.max(before, level));
  }

  private void accepted(NodeProcess at, Supplier<CompletionStage<ClusterChange>> call) {
    ClusterChange answer = visit.ask(at, call);
    visit.need(answer instanceof ClusterChange.Accepted, "a change ends as " + answer);
  }

  /** Returns the partition of a plan that has been carried out. */
  private Optional<PartitionId> carriedOut(NodeProcess at, PartitionChange answer) {
    ClusterPartitions partitions = at.node().cluster().partitions();
    PartitionChange end = visit.ask(at, () -> partitions.whenDone(answer));
    visit.expect(!(end instanceof PartitionChange.Begun), "the wait for a plan ends with " + end);
    visit.need(!(end instanceof PartitionChange.Unknown), "a plan ends as " + end);
    visit.need(
        end instanceof PartitionChange.Done || !roles.isSettled(at),
        "a plan of a settled cluster ends as " + end);
    if (answer instanceof PartitionChange.Begun begun && end instanceof PartitionChange.Done) {
      long plan = begun.plan().id();
      visit.expect(
          at.partitions().stream()
              .flatMap(it -> it.plan().stream())
              .noneMatch(it -> it.id() == plan),
          begun + " is done, but still listed");
      visit.expectEqual(
          "its progress", visit.ask(at, () -> partitions.progress(plan)), Optional.of(end));
    }
    return end instanceof PartitionChange.Done done
        ? Optional.of(done.partition())
        : Optional.empty();
  }

  void namedPartition() {
    NodeProcess at = visit.node();
    ClusterPartitions partitions = at.node().cluster().partitions();
    String name = "j" + visit.newNumber();
    // A recovery can leave too few nodes for the cluster's factor, which the node then refuses.
    int nodes = Roles.up(at).size();
    boolean areEnough = nodes / 2 >= at.state().map().replicationFactor() / 2;
    PartitionChange answer =
        visit.ask(at, () -> areEnough ? partitions.create(name) : partitions.create(name, nodes));
    PartitionId id = carriedOut(at, answer).orElse(null);
    if (id == null) {
      return;
    }
    visit.expectEqual(
        "the named partition", partitions.named(name).map(ClusterPartition::id), Optional.of(id));
    Caller user = visit.caller();
    var unusedList = writes.latest(user);
    RaftClient<String, String, String> view =
        visit.get(user, () -> user.client(name).forPartition(id));
    Writes.Write plain = writes.to(name);
    Writes.Write once = writes.to(name);
    Token first = writes.applied(plain, user, () -> view.propose(plain.command()));
    Token second =
        writes.applied(once, user, () -> view.proposeOnce(once.command(), RequestId.of(name, "")));
    visit.expectEqual(
        "the partitions of the writes",
        List.of(first.partition(), second.partition()),
        List.of(id, id));
    writes.expectResult(
        once,
        writes.answered(visit.ask(user, () -> view.read(name, ReadLevel.LINEARIZABLE))).result());
    visit.expectEqual(
        "the stream from the start",
        visit.all(user, () -> user.streams(name).fromStart(id).take(2).map(Committed::token)),
        List.of(first, second));

    if (carriedOut(at, visit.ask(at, () -> partitions.remove(name))).isPresent()) {
      visit.expectEqual("the removed partition", partitions.named(name), Optional.empty());
      String late = writes.never(name, "its partition was removed").command();
      writes.expectRejection(
          "a later write",
          visit.ask(user, () -> view.propose(late)),
          RejectCause.PARTITION_REMOVED);
    }
  }

  /**
   * A client gets no answers while its keys change their partition. It must then find out what has
   * become of its requests, instead of sending them anew.
   */
  void lostAnswers() {
    String key = visit.oneOf(Clients.KEYS);
    NodeProcess at = visit.node();
    ClusterPartitions partitions = at.node().cluster().partitions();
    RemoteProcess user = visit.remote();
    RaftSession<String, String> session = visit.get(user, () -> user.client(key).renewingSession());
    PartitionId parent = writes.ownerOf(at, key).id();
    Optional<PartitionId> child =
        unanswered(
            user,
            session,
            key,
            () -> carriedOut(at, visit.ask(at, () -> partitions.split(parent))));
    List<ClusterPartition> all = writes.latest(at);
    for (int i = 0; child.isPresent() && i + 1 < all.size(); i++) {
      PartitionId next = all.get(i + 1).id();
      if (all.get(i).id().equals(parent) && visit.inOneOf(2)) {
        var unused =
            unanswered(
                user,
                session,
                key,
                () -> carriedOut(at, visit.ask(at, () -> partitions.merge(parent, next))));
      }
    }
  }

  private Optional<PartitionId> unanswered(
      RemoteProcess user,
      RaftSession<String, String> session,
      String key,
      Supplier<Optional<PartitionId>> change) {
    Writes.Write opening = writes.to(key);
    writes.applied(opening, user, () -> session.propose(key, opening.command()));
    Set<String> nodes = new TreeSet<>();
    visit.site().machines().forEach(each -> nodes.add(each.name()));
    // A short cut would only hold the answers back.
    var deaf = new Network.Fault(nodes, Set.of(user.host()), Set.of(Port.values()), 0.999, 0);
    Writes.Write inSession = writes.to(key);
    Writes.Write withId = writes.to(key);
    RequestId id = RequestId.of(withId.entry(), "");
    Duration patience = Duration.ofMinutes(3);
    visit.site().network().add(deaf);
    var first = visit.send(user, () -> session.propose(key, inSession.command(), patience));
    var second =
        visit.send(user, () -> user.client(key).proposeOnce(key, withId.command(), id, patience));
    Optional<PartitionId> changed;
    try {
      changed = change.get();
    } finally {
      visit.site().network().remove(deaf);
    }
    if (changed.isPresent() && writes.chronicle().resultOf(inSession.entry()) != null) {
      visit.world().count(Visit.counterOf("answer lost before a change of the range"));
    }
    writes.applied(inSession, user, () -> first);
    writes.applied(withId, user, () -> second);
    return changed;
  }

  void learner() {
    NodeProcess at = visit.node();
    RaftCluster cluster = at.node().cluster();
    String name = "j" + visit.newNumber();
    if (visit.nodes().size() < 2 || !Calls.mayHaveVoters(visit.site(), 1)) {
      return;
    }
    PartitionId id =
        carriedOut(at, visit.ask(at, () -> cluster.partitions().create(name, 1))).orElse(null);
    List<NodeId> free = new ArrayList<>(visit.nodes().stream().map(it -> it.node().id()).toList());
    free.removeAll(rolesOf(at, id).keySet());
    NodeId node = visit.oneOf(free);
    if (id != null
        && visit.ask(at, () -> cluster.addLearner(id, node)) instanceof ClusterChange.Accepted) {
      visit.await("the learner is added", () -> hasNoPlan(at, id));
      visit.expectEqual(
          "the role of " + node, rolesOf(at, id).get(node), ClusterPartition.Role.LEARNER);
      accepted(at, () -> cluster.removeLearner(id, node));
      visit.await(
          "the learner is removed",
          () -> rolesOf(at, id).get(node) != ClusterPartition.Role.LEARNER && hasNoPlan(at, id));
    }
  }

  private static boolean hasNoPlan(NodeProcess at, PartitionId id) {
    return at.partitions().stream().anyMatch(it -> it.id().equals(id) && it.plan().isEmpty());
  }

  private static Map<NodeId, ClusterPartition.Role> rolesOf(
      NodeProcess at, @Nullable PartitionId id) {
    Map<NodeId, ClusterPartition.Role> roles = new TreeMap<>();
    at.partitions().stream()
        .filter(each -> each.id().equals(id))
        .flatMap(each -> each.replicas().stream())
        .forEach(replica -> roles.put(replica.node(), replica.role()));
    return roles;
  }

  void balancing() {
    NodeProcess at = visit.node();
    NodeProcess other = visit.node();
    for (boolean on : List.of(false, true)) {
      accepted(at, () -> at.node().cluster().partitions().balance(on));
      Placement placement = visit.ask(other, () -> other.node().cluster().partitions().placement());
      visit.expectEqual("balancing", placement.balancing(), on);
    }
  }

  /** A drain can end only if each partition has other voters, and these may all lead. */
  void drain() {
    NodeProcess at = visit.node();
    NodeProcess drained = visit.node();
    RaftCluster cluster = at.node().cluster();
    NodeId node = drained.node().id();
    boolean canEnd =
        visit.site().allowedVoters() >= 3
            && !visit.site().hasBeenRecovered()
            && at.partitions().stream().allMatch(each -> each.replicas().size() >= 3)
            && visit.ask(at, cluster::nodes).stream()
                .filter(each -> each.state() != ClusterNode.State.GONE)
                .allMatch(each -> each.mayLead() && each.state() == ClusterNode.State.UP);
    if (canEnd) {
      accepted(at, () -> cluster.drain(node));
      visit.await(
          node + " is drained",
          () -> {
            var found = visit.ask(at, () -> cluster.readiness(Set.of()));
            return found.ready() && !found.leaders().containsValue(node);
          });
      List<PartitionId> led =
          drained.node().partitionIds().stream()
              .filter(Monitor.get(drained.system())::leads)
              .toList();
      accepted(at, () -> cluster.undrain(node));
      visit.expect(led.isEmpty(), node + " counts as drained, but leads " + led);
    }
  }
}
