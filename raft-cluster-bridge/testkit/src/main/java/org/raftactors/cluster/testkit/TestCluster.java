package org.raftactors.cluster.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.state.RaftView;
import org.raftactors.testkit.internal.ports.PortReservation;

/**
 * A cluster of real nodes in the JVM of a test. Each node has its own actor system, loopback port
 * and directory. The nodes are named {@code n1}, {@code n2} and so on.
 *
 * <pre>{@code
 * try (TestCluster cluster = TestCluster.start(application)) {
 *   NodeId leader = cluster.leaderOf("key");
 *   var client = cluster.client(cluster.otherThan(leader), application);
 *   cluster.kill(leader);
 *   ...
 * }
 * }</pre>
 *
 * <p>Half of the messages between keys wait in the log although their partition could apply them at
 * once, so that no test relies on an atomicity that a split takes away.
 *
 * <p>Methods that wait throw an {@link AssertionError} after the {@linkplain
 * TestClusterBuilder#timeout time-out}. Its message holds each node's problems and the cluster's
 * own explanation. An unknown node causes an {@link IllegalArgumentException}. A node in the wrong
 * state, or a closed cluster, causes an {@link IllegalStateException}. No node ever ends the JVM.
 *
 * <p>Use a cluster from one thread at a time. Its nodes and clients are thread-safe.
 *
 * <p>By default, the cluster has two partitions, no leader balancing, a client deadline of 30
 * seconds, and short waits at the start. Its ports are from 10000 to 14999, and its set of nodes is
 * fixed. An {@code ActorTestKit} can run beside it, since the two share no actor system and no
 * settings.
 */
public final class TestCluster implements AutoCloseable {

  private final BiFunction<NodeId, ActorSystem<Void>, RaftApplication<?, ?, ?>> applications;
  private final BiFunction<NodeId, ActorSystem<Void>, List<? extends NamedApplication<?, ?, ?>>>
      named;
  private final List<RaftView<?>> views;
  private final Waiting waiting;
  private final Path root;
  private final boolean temporary;
  private final PortReservation ports = new PortReservation(10_000, 14_999);
  private final Map<NodeId, TestNode> nodes = new LinkedHashMap<>();
  private final Set<Set<NodeId>> cuts = new HashSet<>();
  private @Nullable ActorSystem<Void> remote;
  private boolean closed;

  TestCluster(
      BiFunction<NodeId, ActorSystem<Void>, RaftApplication<?, ?, ?>> applications,
      BiFunction<NodeId, ActorSystem<Void>, List<? extends NamedApplication<?, ?, ?>>> named,
      List<RaftView<?>> views,
      Duration timeout,
      @Nullable Path parent) {
    this.applications = applications;
    this.named = named;
    this.views = views;
    waiting = new Waiting(timeout, nodes.values());
    temporary = parent == null;
    try {
      root =
          parent == null
              ? Files.createTempDirectory("raft-test-cluster")
              : Files.createTempDirectory(Files.createDirectories(parent), "cluster");
    } catch (IOException e) {
      throw new UncheckedIOException("the directory of the test cluster cannot be created", e);
    }
  }

  void createNodes(int count, Config settings, Map<NodeId, Config> nodeSettings) {
    Map<NodeId, Integer> roster = new LinkedHashMap<>();
    for (int i = 1; i <= count; i++) {
      roster.put(new NodeId("n" + i), ports.reserve(1));
    }
    for (NodeId id : roster.keySet()) {
      Config own = nodeSettings.getOrDefault(id, ConfigFactory.empty());
      nodes.put(id, new TestNode(id, roster, root.resolve(id.value()), own.withFallback(settings)));
    }
    nodeSettings.keySet().forEach(this::find);
  }

  /**
   * Starts three nodes with the default options, and waits until all are ready.
   *
   * @param application the application of every node
   * @return the cluster, which the caller must close
   */
  public static TestCluster start(RaftApplication<?, ?, ?> application) {
    return builder(application).start();
  }

  /**
   * Begins a cluster with further options.
   *
   * @param application the application of every node
   * @return a builder with the default options
   */
  public static TestClusterBuilder builder(RaftApplication<?, ?, ?> application) {
    Objects.requireNonNull(application, "application");
    return builderPerNode(node -> application);
  }

  /**
   * Begins a cluster whose nodes need separate instances of the application, for example because
   * each state machine has a database of its own.
   *
   * @param applications supplies the application at each start of a node
   * @return a builder with the default options
   */
  public static TestClusterBuilder builderPerNode(
      Function<NodeId, RaftApplication<?, ?, ?>> applications) {
    Objects.requireNonNull(applications, "applications");
    return new TestClusterBuilder((node, system) -> applications.apply(node));
  }

  /**
   * Begins a cluster whose application needs the actor system of its node, as a state machine on
   * disk does for its state store.
   *
   * @param applications supplies the application at each start of a node
   * @return a builder with the default options
   */
  public static TestClusterBuilder builderPerSystem(
      Function<ActorSystem<Void>, RaftApplication<?, ?, ?>> applications) {
    Objects.requireNonNull(applications, "applications");
    return new TestClusterBuilder((node, system) -> applications.apply(system));
  }

  /** {@return the ids of all nodes in the order of their numbers, whether they run or not} */
  public List<NodeId> nodes() {
    return List.copyOf(nodes.keySet());
  }

  /** {@return the nodes that were started, and have not ended since} */
  public List<NodeId> running() {
    return nodes.values().stream().filter(TestNode::isRunning).map(TestNode::id).toList();
  }

  /**
   * Finds a node that will survive a fault of other nodes.
   *
   * @param excluded the nodes to avoid
   * @return the first running node that is not excluded
   */
  public NodeId otherThan(NodeId... excluded) {
    List<NodeId> avoided = known(excluded);
    return running().stream()
        .filter(id -> !avoided.contains(id))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no node runs other than " + avoided));
  }

  /**
   * Gives access to a node. Each start makes a new instance.
   *
   * @param node a running node
   * @return the node of the current run
   */
  public RaftNode node(NodeId node) {
    return find(node).run().node();
  }

  /**
   * Gives access to the actor system of a node. Each start makes a new actor system.
   *
   * @param node a running node
   * @return the actor system of the current run
   */
  public ActorSystem<Void> system(NodeId node) {
    return find(node).run().system();
  }

  /**
   * Tells where a node keeps its data.
   *
   * @param node any node
   * @return the directory of its store
   */
  public Path directory(NodeId node) {
    return find(node).directory();
  }

  /**
   * Makes a new client on a node. The client ends with that node, so choose a node that the test
   * does not stop. Keep the client, since requests are ordered only within one client.
   *
   * @param node a running node
   * @param application the application of the cluster
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client for all keys
   */
  public <C, Q, R> RaftClient<C, Q, R> client(NodeId node, RaftApplication<C, Q, R> application) {
    return node(node).client(application);
  }

  /**
   * Makes a new client of a named application on a node.
   *
   * @param node a running node
   * @param application a named application of the cluster
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a client for all keys of that application
   */
  public <C, Q, R> RaftClient<C, Q, R> client(NodeId node, NamedApplication<C, Q, R> application) {
    return node(node).client(application);
  }

  /**
   * Gives clients without a replica, which outlive every node and which no cut affects.
   *
   * @return the extension of {@link #remoteSystem}
   */
  public RaftRemote remote() {
    return RaftRemote.get(remoteSystem());
  }

  /** {@return an actor system without a node} It starts at the first call, with n1's settings. */
  public ActorSystem<Void> remoteSystem() {
    checkOpen();
    if (remote == null) {
      remote = find(nodes().get(0)).startRemote();
    }
    return remote;
  }

  /**
   * Starts a node with the data and the address that it had. This method does not wait, because a
   * node becomes ready only together with a majority; see {@link #awaitReady}.
   *
   * @param node a node that does not run
   */
  public void start(NodeId node) {
    TestNode starting = find(node);
    if (starting.isRunning()) {
      throw new IllegalStateException("node " + node + " is running already");
    }
    kill(node); // A node that has shut itself down may still hold its port and its store.
    starting.start(
        system -> applications.apply(node, system),
        system -> named.apply(node, system),
        views,
        () -> nodes().stream().filter(id -> isCut(node, id)).forEach(id -> block(node, id, true)));
  }

  /**
   * Stops a node in order, as SIGTERM does, and waits for its end. The node hands over its
   * leaderships first. Nothing happens if the node does not run.
   *
   * @param node any node
   */
  public void stop(NodeId node) {
    waiting.result("the stop of node " + node, find(node).end(true));
  }

  /**
   * Terminates the actor system of a node without a hand-over, and waits for its end. The other
   * nodes must detect the loss themselves. This is no crash of a process: actors still see their
   * stop, the store is closed, and no write is torn. Nothing happens if the node does not run.
   *
   * @param node any node
   */
  public void kill(NodeId node) {
    waiting.result("the end of node " + node, find(node).end(false));
  }

  /**
   * Calls {@link #stop} and then {@link #start(NodeId)}, so it does not wait for readiness.
   *
   * @param node any node
   */
  public void restart(NodeId node) {
    stop(node);
    start(node);
  }

  /**
   * Kills a node and deletes its directory, like the loss of a disk. As in production, the cluster
   * refuses the node if it starts again without its data.
   *
   * @param node any node
   */
  public void wipe(NodeId node) {
    kill(node);
    delete(directory(node));
  }

  /**
   * Drops all messages between some nodes and all other nodes, in both directions. The given nodes
   * still reach each other. Cuts add up, and they last across restarts until {@link #heal}.
   *
   * <p>Cuts need Artery's test mode, which is on unless the settings switch it off. In that mode,
   * replicas send their messages through Artery instead of their own TCP links.
   *
   * <p>To test with the links, set {@code pekko.remote.artery.advanced.test-mode = off}. This
   * method then fails.
   *
   * @param side the nodes on one side of the cut; at least one node, but not all nodes
   */
  public void cut(NodeId... side) {
    List<NodeId> inside = known(side);
    List<NodeId> outside = nodes().stream().filter(id -> !inside.contains(id)).toList();
    if (inside.isEmpty() || outside.isEmpty()) {
      throw new IllegalArgumentException(
          "a cut needs nodes on both sides, but has " + inside + " and " + outside);
    }
    nodes.values().forEach(TestNode::checkCanBeCut);
    for (NodeId one : inside) {
      for (NodeId other : outside) {
        cuts.add(Set.of(one, other));
        block(one, other, true);
        block(other, one, true);
      }
    }
  }

  /** Removes all cuts. This method does not wait for the nodes to catch up. */
  public void heal() {
    for (NodeId one : nodes()) {
      nodes().stream().filter(id -> isCut(one, id)).forEach(id -> block(one, id, false));
    }
    cuts.clear();
  }

  /**
   * Waits until nodes are {@linkplain RaftNode#ready ready}. It fails at once if a node was refused
   * or has shut itself down.
   *
   * @param awaited the nodes; if there is none, all nodes that the test has started and not ended
   */
  public void awaitReady(NodeId... awaited) {
    checkOpen();
    List<TestNode> all =
        awaited.length == 0
            ? nodes.values().stream().filter(TestNode::wasStarted).toList()
            : known(awaited).stream().map(this::find).toList();
    waiting.until(
        "the readiness of " + all.stream().map(TestNode::id).toList(),
        // Asks every node, since the end of one node may be what the others wait for.
        () ->
            Optional.of(all)
                .filter(each -> each.stream().filter(waiting::isReady).count() == all.size()));
  }

  /**
   * Waits until the partition of a key has a leader, as {@link #leaderOf(PartitionId)} does.
   *
   * @param key any key
   * @return the node of the leader
   */
  public NodeId leaderOf(String key) {
    checkOpen();
    return waiting.until(
        "a leader for the key \"" + key + "\"", () -> leader(node -> node.partitionFor(key)));
  }

  /**
   * Waits until a named application exists, and the partition of one of its keys has a leader.
   *
   * @param application a named application of the cluster
   * @param key any key
   * @return the node of the leader
   */
  public NodeId leaderOf(NamedApplication<?, ?, ?> application, String key) {
    checkOpen();
    ClusterPartition owner =
        waiting.until(
            "the creation of the application " + application,
            () ->
                running().stream()
                    .flatMap(
                        id -> node(id).cluster().partitions().ownerOf(application, key).stream())
                    .findFirst());
    return leaderOf(owner.id());
  }

  /**
   * Waits until a partition has a leader on a running node. A leader that is cut off from at least
   * half of the running replicas does not count, even if it has not noticed the cut yet.
   *
   * @param partition one of {@link RaftNode#partitionIds}
   * @return the node of the leader
   */
  public NodeId leaderOf(PartitionId partition) {
    checkOpen();
    return waiting.until("a leader of " + partition, () -> leader(node -> partition));
  }

  /**
   * Waits for the result of a request, with the time-out and the diagnosis of this cluster.
   *
   * @param stage the request; if it fails, its exception is the cause of the {@link AssertionError}
   * @param <T> the type of the result
   * @return the result
   */
  public <T> T await(CompletionStage<T> stage) {
    return waiting.result("a request", stage);
  }

  /** Kills all nodes, and deletes the temporary directory. Further calls do nothing. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      List<CompletionStage<?>> ends = new ArrayList<>();
      if (remote != null) {
        remote.terminate();
        ends.add(remote.getWhenTerminated());
      }
      nodes.values().forEach(node -> ends.add(node.end(false)));
      ends.forEach(end -> waiting.result("the end of all nodes", end));
    } finally {
      ports.release();
    }
    if (temporary) {
      delete(root);
    }
  }

  private Optional<NodeId> leader(Function<RaftNode, PartitionId> partition) {
    Map<NodeId, PartitionStatus> replicas = new LinkedHashMap<>();
    for (NodeId id : running()) {
      waiting.status(find(id), partition).ifPresent(status -> replicas.put(id, status));
    }
    return replicas.entrySet().stream()
        .filter(each -> each.getValue().role() == Role.LEADER && each.getValue().leaderPublished())
        .max(Comparator.comparingLong(each -> each.getValue().term()))
        .map(Map.Entry::getKey)
        .filter(
            leader ->
                2 * replicas.keySet().stream().filter(id -> isCut(leader, id)).count()
                    < replicas.size());
  }

  Waiting waiting() {
    return waiting;
  }

  private boolean isCut(NodeId one, NodeId other) {
    return !one.equals(other) && cuts.contains(Set.of(one, other));
  }

  private void block(NodeId at, NodeId other, boolean blocked) {
    if (find(at).isRunning()) {
      waiting.result("a change of the cuts of " + at, find(at).block(find(other), blocked));
    }
  }

  private List<NodeId> known(NodeId... ids) {
    return Stream.of(ids).map(id -> find(id).id()).toList();
  }

  private TestNode find(NodeId id) {
    checkOpen();
    TestNode node = nodes.get(id);
    if (node == null) {
      throw new IllegalArgumentException("there is no node " + id + "; the nodes are " + nodes());
    }
    return node;
  }

  private void checkOpen() {
    if (closed) {
      throw new IllegalStateException("the test cluster is closed");
    }
  }

  private static void delete(Path directory) {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(directory + " cannot be deleted", e);
      }
    }
  }
}
