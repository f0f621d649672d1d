package org.raftactors.cluster.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.state.RaftView;
import scala.jdk.javaapi.FutureConverters;

/** One node of a test cluster, across its runs. */
final class TestNode {
  static final String HOST = "127.0.0.1";

  private static final String SYSTEM = "test-cluster";
  private static final String TEST_MODE = "pekko.remote.artery.advanced.test-mode";
  private static final String SHUTDOWN = "pekko.coordinated-shutdown";

  /** Short waits, and leaders that stay where a test has found them. */
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          pekko.remote.artery.advanced {
            test-mode = on
            outbound-restart-backoff = 200ms
            shutdown-flush-timeout = 100ms
          }
          pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
          pekko.coordinated-shutdown.phases {
            cluster-leave.timeout = 500ms
            cluster-exiting.timeout = 500ms
            cluster-exiting-done.timeout = 500ms
          }
          raft-actors.node { partitions = 2, hello-interval = 100ms, founding-delay = 0s }
          # Or no node starts if the application has Cluster Sharding on its class path.
          raft-actors.node.form-cluster = on
          raft-actors.node.client.deadline = 30s
          raft-actors.leader-balancing.enabled = off
          """);

  /** The time from one start of the node to its end. */
  record Run(ActorSystem<Void> system, RaftNode node) {}

  private final NodeId id;
  private final Path directory;
  private final Config config;
  private @Nullable ActorSystem<Void> system;
  private @Nullable Run run;
  private CompletableFuture<?> started = new CompletableFuture<Started>();

  TestNode(NodeId id, Map<NodeId, Integer> ports, Path directory, Config settings) {
    this.id = id;
    this.directory = directory;
    Map<String, Object> fixed = new HashMap<>();
    for (String side : List.of("canonical", "bind")) {
      fixed.put("pekko.remote.artery." + side + ".hostname", HOST);
      fixed.put("pekko.remote.artery." + side + ".port", ports.get(id));
    }
    fixed.put("raft-actors.node.node-id", id.value());
    fixed.put(
        "raft-actors.node.initial-nodes",
        ports.entrySet().stream()
            .map(each -> each.getKey().value() + "@" + HOST + ":" + each.getValue())
            .toList());
    fixed.put("raft-actors.persistence.rocksdb.store.directory", directory.toString());
    fixed.put(SHUTDOWN + ".run-by-jvm-shutdown-hook", false);
    fixed.put(SHUTDOWN + ".run-by-actor-system-terminate", false);
    fixed.put(SHUTDOWN + ".terminate-actor-system", true);
    this.config =
        withoutExits(
            ConfigFactory.parseMap(fixed)
                .withFallback(settings)
                .withFallback(DEFAULTS)
                .withFallback(RaftNode.defaults())
                .withFallback(ConfigFactory.defaultReferenceUnresolved())
                .withFallback(ConfigFactory.systemProperties()) // Defaults may refer to them.
                .resolve());
  }

  private static Config withoutExits(Config config) {
    Map<String, Object> off = new HashMap<>();
    off.put("pekko.jvm-exit-on-fatal-error", false);
    off.put(SHUTDOWN + ".exit-jvm", false);
    for (String reason : config.getObject(SHUTDOWN + ".reason-overrides").keySet()) {
      off.put(SHUTDOWN + "." + ConfigUtil.joinPath("reason-overrides", reason, "exit-jvm"), false);
    }
    return ConfigFactory.parseMap(off).withFallback(config);
  }

  NodeId id() {
    return id;
  }

  Path directory() {
    return directory;
  }

  /** Starts a run. The action runs when remoting is up, but before the node sends anything. */
  void start(
      Function<ActorSystem<Void>, RaftApplication<?, ?, ?>> applications,
      Function<ActorSystem<Void>, List<? extends NamedApplication<?, ?, ?>>> named,
      List<RaftView<?>> views,
      Runnable beforeFirstMessage) {
    ActorSystem<Void> created = ActorSystem.create(Behaviors.empty(), SYSTEM, config);
    system = created;
    PathChoice.get(created).set(() -> ThreadLocalRandom.current().nextBoolean());
    RaftApplication<?, ?, ?> application = applications.apply(created);
    List<? extends NamedApplication<?, ?, ?>> others = named.apply(created);
    RaftNode node = RaftNode.get(created);
    run = new Run(created, node);
    beforeFirstMessage.run();
    started = node.start(application, others, views).toCompletableFuture();
  }

  /** Starts the actor system of a client without a replica, with the settings of this node. */
  ActorSystem<Void> startRemote() {
    Map<String, Object> own = new HashMap<>();
    own.put("pekko.actor.provider", "remote");
    own.put("pekko.remote.warn-about-direct-use", false);
    own.put("pekko.remote.artery.canonical.port", 0);
    own.put("pekko.remote.artery.bind.port", "");
    // A restarted node does not greet a client, so the client's own handshakes must come often.
    own.put("pekko.remote.artery.advanced.inject-handshake-interval", "1s");
    own.put("raft-actors.node.node-id", "");
    own.put("raft-actors.admin.server.port", "off");
    own.put("raft-actors.remote.nodes", config.getStringList("raft-actors.node.initial-nodes"));
    return ActorSystem.create(
        Behaviors.empty(), SYSTEM, ConfigFactory.parseMap(own).withFallback(config));
  }

  /** Ends the current run, if there is any. The result completes when the node is gone. */
  CompletionStage<?> end(boolean inOrder) {
    ActorSystem<Void> ending = system;
    run = null;
    if (ending == null) {
      return CompletableFuture.completedStage(id);
    }
    if (!ending.getWhenTerminated().toCompletableFuture().isDone()) {
      if (inOrder) {
        var unused = CoordinatedShutdown.get(ending).runAll(CoordinatedShutdown.unknownReason());
      } else {
        ending.terminate();
      }
    }
    return ending.getWhenTerminated();
  }

  /** True if the test has started the node and has not ended it. */
  boolean wasStarted() {
    return run != null;
  }

  boolean isRunning() {
    return run != null && ownEnd().isEmpty();
  }

  /** Returns the reason if the node has ended without being asked. */
  Optional<String> ownEnd() {
    if (run == null) {
      return Optional.empty();
    }
    ActorSystem<Void> current = run.system();
    return CoordinatedShutdown.get(current)
        .getShutdownReason()
        .map(Object::toString)
        .or(
            () ->
                Optional.of("its actor system has terminated")
                    .filter(text -> current.getWhenTerminated().toCompletableFuture().isDone()));
  }

  boolean hasJoined() {
    return started.isDone() && !started.isCompletedExceptionally();
  }

  Run run() {
    if (run == null) {
      throw new IllegalStateException("node " + id + " is not running");
    }
    return run;
  }

  void checkCanBeCut() {
    if (!config.getBoolean(TEST_MODE)) {
      throw new IllegalStateException(
          TEST_MODE + " is off for node " + id + ", but a cut needs it on all nodes");
    }
  }

  /** Drops or passes the messages between this node and another node. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the old transport.
  CompletionStage<?> block(TestNode other, boolean blocked) {
    var address =
        new Address(
            "pekko", SYSTEM, HOST, other.config.getInt("pekko.remote.artery.canonical.port"));
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            address,
            ThrottlerTransportAdapter.bothDirection(),
            blocked
                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                : ThrottlerTransportAdapter.unthrottledThrottleMode());
    var provider = ((ExtendedActorSystem) run().system().classicSystem()).provider();
    return FutureConverters.asJava(
        ((RemoteActorRefProvider) provider).transport().managementCommand(command));
  }
}
