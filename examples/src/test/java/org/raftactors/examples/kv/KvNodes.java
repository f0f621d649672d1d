package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Nodes of the service in this JVM, configured by their command lines, and without HTTP. */
final class KvNodes implements AutoCloseable {

  private static final String QUICK =
      """
      pekko.cluster.jmx.enabled = off
      pekko.remote.artery.advanced {
        shutdown-flush-timeout = 100ms, outbound-restart-backoff = 200ms
      }
      raft-actors.sleep.after = 500ms
      raft-actors.leader-balancing.enabled = off
      raft-actors.node {
        form-cluster = off, hand-over-timeout = 100ms, hello-interval = 100ms, founding-delay = 0s
        client { deadline = 60s, exactly-once.deadline = 2m }
      }
      """;

  /** One run of a node. */
  record Run(
      ActorSystem<Void> system,
      RaftNode node,
      RaftClient<KvCommand, KvQuery, KvResult> client,
      CompletionStage<Started> started) {

    void stop() {
      var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
      done(system.getWhenTerminated());
    }

    /** Expects that the start fails because of {@code --state}. */
    void assertRefused(String... words) {
      assertThatThrownBy(() -> done(started))
          .hasMessageContaining(KvMachines.KIND)
          .hasMessageContainingAll(words);
      stop();
    }
  }

  private final Path root;
  private final List<Integer> ports;
  private final List<Run> runs = new ArrayList<>();

  KvNodes(Path root) throws Exception {
    this.root = root;
    this.ports = FreePorts.find(3);
  }

  Path directory(int node) {
    return root.resolve("n" + node);
  }

  /** Starts one of the initial nodes, which are n1 and those after it. */
  Run founder(int node, int founders, String... options) throws BadArgumentException {
    return start(node, List.of("--partitions", "1", "--seeds", first(founders)), options);
  }

  /** Starts a node that joins through n1. */
  Run joiner(int node, String... options) throws BadArgumentException {
    return start(node, List.of("--join", first(1)), options);
  }

  private String first(int nodes) {
    return IntStream.range(0, nodes)
        .mapToObj(i -> "n%d@127.0.0.1:%d".formatted(i + 1, ports.get(i)))
        .collect(Collectors.joining(","));
  }

  private Run start(int node, List<String> cluster, String... options) throws BadArgumentException {
    List<String> line = new ArrayList<>(cluster);
    line.addAll(List.of("--node-id", "n" + node, "--host", "127.0.0.1", "--http-port", "1"));
    line.addAll(List.of("--port", "" + ports.get(node - 1), "--data-dir", "" + directory(node)));
    line.addAll(List.of(options));
    Config config = NodeArguments.parse(line.toArray(String[]::new)).config();
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "kv",
            ConfigFactory.parseString(QUICK).withFallback(withoutExits(config)));
    var application = KvMachines.application(system);
    RaftNode raft = RaftNode.get(system);
    Run run = new Run(system, raft, raft.client(application), raft.start(application));
    runs.add(run);
    return run;
  }

  private static Config withoutExits(Config config) {
    String overrides = "pekko.coordinated-shutdown.reason-overrides";
    Config result = config;
    for (String reason : config.getObject(overrides).keySet()) {
      String path = overrides + "." + ConfigUtil.joinPath(reason, "exit-jvm");
      result = result.withValue(path, ConfigValueFactory.fromAnyRef(false));
    }
    return result;
  }

  @Override
  public void close() {
    runs.forEach(run -> run.system().terminate());
    runs.forEach(run -> done(run.system().getWhenTerminated()));
  }
}
