package org.raftactors.examples.process;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.NodeConfig;

/**
 * A node of a {@link ProcessCluster} in the JVM of the test, with a named application. It keeps no
 * state, so the test must not write to the key-value service.
 */
final class EmbeddedNode implements AutoCloseable {

  private static final RaftApplication<String, String, String> ECHO =
      RaftApplication.of(
          new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT), any -> new Echo());

  static final NamedApplication<String, String, String> NAMED =
      NamedApplication.of("echo", 2, ECHO);

  private static final class Echo implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return SnapshotView.of(new byte[0]);
    }

    @Override
    public void restore(SnapshotReader in) {}
  }

  final RaftNode node;
  private final ActorSystem<Void> system;

  EmbeddedNode(ProcessCluster cluster, int number) {
    String host = ProcessCluster.HOST;
    List<String> initial =
        IntStream.rangeClosed(1, 3)
            .mapToObj(n -> "n" + n + "@" + host + ":" + cluster.port(n))
            .toList();
    NodeConfig config =
        new NodeConfig(
            "n" + number,
            host,
            cluster.port(number),
            host,
            initial,
            cluster.dataDir(number),
            ProcessCluster.PARTITIONS);
    system = ActorSystem.create(Behaviors.empty(), "kv", asGuestOfTheTest(config.load()));
    node = RaftNode.get(system);
    var unused = node.start(ECHO, List.of(NAMED));
  }

  /** A node that ends must not end the JVM. */
  private static Config asGuestOfTheTest(Config config) {
    String shutdown = "pekko.coordinated-shutdown.";
    Map<String, Object> own = new HashMap<>();
    own.put("pekko.cluster.jmx.multi-mbeans-in-same-jvm", true);
    own.put("pekko.jvm-exit-on-fatal-error", false);
    own.put(shutdown + "run-by-actor-system-terminate", false);
    own.put(shutdown + "exit-jvm", false);
    for (String reason : config.getObject(shutdown + "reason-overrides").keySet()) {
      own.put(shutdown + ConfigUtil.joinPath("reason-overrides", reason, "exit-jvm"), false);
    }
    return ConfigFactory.parseMap(own).withFallback(config);
  }

  @Override
  public void close() {
    system.terminate();
    system
        .getWhenTerminated()
        .toCompletableFuture()
        .orTimeout(ProcessCluster.CEILING.toSeconds(), TimeUnit.SECONDS)
        .join();
  }
}
