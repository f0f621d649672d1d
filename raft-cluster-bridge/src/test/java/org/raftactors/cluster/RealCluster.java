package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.core.Role;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.support.format.Feature;

/** Nodes in one JVM, each with an actor system, remoting and a store of its own. */
public final class RealCluster implements AutoCloseable {

  /** Longest wait for a condition. A machine under load needs a multiple of the usual time. */
  public static final Duration LONG = Duration.ofMinutes(2);

  /** Setting of a node that says nothing to anybody when its actor system ends. */
  static final String ABRUPT = "pekko.coordinated-shutdown.run-by-actor-system-terminate = off";

  /** A node in its actor system. */
  record Running(
      ActorSystem<Void> system,
      RaftNode node,
      CompletionStage<Started> started,
      RaftClient<String, String, String> client) {}

  /** A node that was started cut off. */
  record CutOff(RaftNode node, Cut cut) {}

  final List<String> roster;
  final Path directory;
  private final Map<String, Running> running = new TreeMap<>();
  private final List<ActorSystem<Void>> remotes = new ArrayList<>();
  private Via via = Via.NODE;
  private @Nullable Certificates certificates;

  RealCluster(Path directory, String... ids) {
    this(directory, Ports.roster(ids));
  }

  RealCluster(Path directory, List<String> roster) {
    this.directory = directory;
    this.roster = roster;
  }

  /** Chooses where the clients of {@link Running} run. To be called before a node starts. */
  RealCluster through(Via process) {
    via = process;
    certificates = via == Via.REMOTE_TLS ? new Certificates(directory.resolve("tls")) : null;
    return this;
  }

  /** Starts the actor system of a client without a replica, which ends with the cluster. */
  ActorSystem<Void> remote(String... config) {
    return remote(ConfigFactory.parseString(String.join("\n", config)));
  }

  private ActorSystem<Void> remote(Config own) {
    Config config =
        own.withFallback(tls("raft-remote-tls.conf", "web"))
            .withFallback(NodeConfigs.remote(roster, via == Via.MEMBER ? "cluster" : "remote"));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "node-test", config);
    remotes.add(system);
    return system;
  }

  private Config tls(String file, String id) {
    return certificates == null
        ? ConfigFactory.empty()
        : ConfigFactory.parseString(certificates.issue(id))
            .withFallback(ConfigFactory.parseResources(file).withOnlyPath("pekko.remote"));
  }

  /** All clients without a replica share a process, which has the first node's client settings. */
  private RaftRemote remoteBeside(ActorSystem<?> node) {
    Config settings = node.settings().config();
    return RaftRemote.get(
        remotes.isEmpty()
            ? remote(
                settings
                    .withOnlyPath("raft-actors.node.client")
                    .withFallback(settings.withOnlyPath("raft-actors.partition.max-entry-bytes")))
            : remotes.get(0));
  }

  Running up(String id, String... config) {
    return start(id, system(id, config));
  }

  /** One of the nodes that create the cluster, if the roster has more. */
  Running founder(String id, List<String> founders, String... config) {
    List<String> all = new ArrayList<>(List.of(config));
    all.add(nodes(founders));
    return up(id, all.toArray(String[]::new));
  }

  /** A node that joins the cluster by others, perhaps in the place of one, or of nobody (""). */
  Running join(String id, String replaces, String... others) {
    return up(
        id,
        "raft-actors.node { join = on, replaces = \"" + replaces + "\" }",
        nodes(List.of(others)));
  }

  /** Setting that names some of the nodes as initial ones. */
  String nodes(List<String> ids) {
    return "raft-actors.node.initial-nodes = "
        + roster.stream()
            .filter(entry -> ids.contains(entry.substring(0, entry.indexOf('@'))))
            .map(entry -> '"' + entry + '"')
            .toList();
  }

  /** A node that reaches nobody, and is reached by nobody, from its first moment on. */
  CutOff upCutOff(String id) {
    ActorSystem<Void> system = system(id, Cut.ENABLED);
    Cut cut = Cut.off(system, roster);
    return new CutOff(start(id, system).node(), cut);
  }

  /** Creates the actor system of a node, which {@link #start(String, ActorSystem)} starts. */
  ActorSystem<Void> system(String id, String... config) {
    return ActorSystem.create(
        Behaviors.empty(),
        "node-test",
        tls("raft-node-tls.conf", id).withFallback(NodeConfigs.of(id, roster, directory, config)));
  }

  /** A node whose state machines are not the usual ones. */
  Running up(String id, RaftApplication<String, String, String> application, String... config) {
    return up(id, application, List.of(), config);
  }

  /** A node with named applications. */
  Running up(
      String id,
      RaftApplication<String, String, String> application,
      List<NamedApplication<?, ?, ?>> named,
      String... config) {
    return start(id, system(id, config), application, named);
  }

  /** A node with a named application beside the usual one. Its client is that of the named one. */
  Running up(String id, NamedApplication<String, String, String> named) {
    ActorSystem<Void> system = system(id);
    RaftNode node = RaftNode.get(system);
    var started = node.start(Register.APPLICATION, List.of(named));
    running.put(id, new Running(system, node, started, node.client(named)));
    return get(id);
  }

  Running start(String id, ActorSystem<Void> system) {
    return start(id, system, Register.APPLICATION, List.of());
  }

  private Running start(
      String id,
      ActorSystem<Void> system,
      RaftApplication<String, String, String> application,
      List<NamedApplication<?, ?, ?>> named) {
    RaftNode node = RaftNode.get(system);
    CompletionStage<Started> started = node.start(application, named);
    RaftClient<String, String, String> client =
        via == Via.NODE
            ? node.client(application)
            : remoteBeside(system).client(application.codecs());
    Running up = new Running(system, node, started, client);
    running.put(id, up);
    return up;
  }

  Running get(String id) {
    return Optional.ofNullable(running.get(id)).orElseThrow();
  }

  List<Running> all() {
    return new ArrayList<>(running.values());
  }

  void down(String id) {
    Running up = running.remove(id);
    if (up != null) {
      ActorTestKit.shutdown(up.system(), LONG);
    }
  }

  /** Ends a node that was started with {@link #ABRUPT} in the middle of what it does. */
  void kill(String id) {
    Running up = running.remove(id);
    if (up != null) {
      ActorTestKit.shutdown(up.system(), LONG.plusSeconds(30));
    }
  }

  void wipe(String id) {
    FileTrees.delete(directory.resolve(id));
  }

  /** Copies the data of a node that is down, for the node of the same id in another cluster. */
  void copyTo(RealCluster other, String id) throws IOException {
    Files.createDirectories(other.directory);
    FileTrees.copy(directory.resolve(id), other.directory.resolve(id));
  }

  void awaitReady() {
    awaitReady(running.keySet().toArray(String[]::new));
  }

  void awaitReady(String... ids) {
    for (String id : ids) {
      Running each = get(id);
      done(each.started());
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(each.node().health()).problems())
                      .as(() -> id + ": " + done(each.node().partitions()))
                      .isEmpty());
    }
  }

  /** Waits until each node has said which release it runs: before, none can be replaced. */
  void awaitIntroduced() {
    await()
        .atMost(LONG)
        .until(
            () ->
                all().stream()
                    .flatMap(each -> each.node().map().nodes().stream())
                    .allMatch(node -> node.level() == Feature.NEWEST_LEVEL));
  }

  /**
   * Waits until a node's map has no open move, and gives all partitions to one node and none to
   * another.
   */
  void awaitMoved(String seenBy, String from, String to) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(get(seenBy).node().map().partitions().all())
                    .allMatch(each -> each.replicaOn(new NodeId(to)) != null)
                    .allMatch(each -> each.replicaOn(new NodeId(from)) == null)
                    .allMatch(each -> each.move().isEmpty()));
  }

  /** Finds a partition's leader, once there is one that all running nodes agree on. */
  String awaitLeader(PartitionId partition) {
    return await()
        .atMost(LONG)
        .until(() -> leaders(partition), leaders -> leaders.size() == 1)
        .get(0);
  }

  private List<String> leaders(PartitionId partition) {
    List<String> leaders = new ArrayList<>();
    for (Map.Entry<String, Running> each : running.entrySet()) {
      for (PartitionStatus status : done(each.getValue().node().partitions())) {
        if (status.partition().equals(partition)
            && status.role() == Role.LEADER
            && status.leaderPublished()) {
          leaders.add(each.getKey());
        }
      }
    }
    return leaders;
  }

  /** Sets a key through a node, exactly once. The first request id raises the format level. */
  ProposalResult.Committed<String> put(String node, String key, String text) {
    RaftClient<String, String, String> client = get(node).client();
    return Retry.commit(id -> client.proposeOnce(key, key + "=" + text, RequestId.forCommand(id)));
  }

  /**
   * Sets a key with plain entries, which leave the format level as it is, and keep no result. Each
   * caller says why it cannot use {@link #put}.
   */
  ProposalResult.Committed<String> putWithoutId(String node, String key, String text) {
    return Retry.commitWithoutId(
        () -> get(node).client().propose(key, key + "=" + text, Duration.ofSeconds(20)));
  }

  /** Fails if a write commits. Outcomes may be unknown until the node misses its majority. */
  void assertRejectsWrites(String node, String key) {
    assertThat(
            Retry.repeat(
                () -> get(node).client().propose(key, key + "=rejected", Duration.ofSeconds(2)),
                ProposalResult.Unknown.class::isInstance))
        .isInstanceOf(ProposalResult.Rejected.class);
  }

  String read(String node, String key, ReadLevel level) {
    return Retry.read(() -> get(node).client().read(key, key, level)).result();
  }

  /** Status of a node's replica of a partition. */
  PartitionStatus status(String id, PartitionId partition) {
    return done(get(id).node().partitions()).stream()
        .filter(status -> status.partition().equals(partition))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    remotes.forEach(each -> ActorTestKit.shutdown(each, LONG));
    running.values().forEach(each -> each.system().terminate());
    running.values().forEach(each -> ActorTestKit.shutdown(each.system(), LONG));
    running.clear();
  }
}
