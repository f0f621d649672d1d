package org.raftactors.examples.benchmark;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.internal.support.security.NodeSecurity;

/** A process that makes its load through a client without a replica. */
final class RemoteLoader {

  private RemoteLoader() {}

  /**
   * Runs it.
   *
   * @param arguments the nodes, separated by commas
   * @throws Exception if it cannot start
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    // With the nodes' settings for threads and remoting, only the client differs.
    Config config = configuration(arguments[0]).withFallback(ConfigFactory.defaultApplication());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "benchmark", ConfigFactory.load(config));
    RaftClient<Sample, Long, Long> client = connect(system).client(Tally.CODECS);
    LoadRunner runner =
        new LoadRunner(system, DispatcherSelector.fromConfig(BenchmarkServer.DISPATCHER), sayings);
    Target.Factory target =
        (generator, reads) ->
            new ClientTarget(client, client::propose, key -> reads.level()).answering(generator);
    sayings.say("ready");
    sayings.obey(
        words -> {
          if (!words.get(0).equals("load")) {
            throw Sayings.unknown(words);
          }
          sayings.inBackground(line -> runner.run(Load.parse(line), target), words);
        });
  }

  /**
   * Returns the settings of a process without a replica.
   *
   * @param nodes separated by commas
   */
  static Config configuration(String nodes) {
    Map<String, Object> settings =
        Map.of(
            "pekko.actor.provider",
            "remote",
            "pekko.remote.artery.canonical.hostname",
            "127.0.0.1",
            "pekko.remote.artery.canonical.port",
            0,
            "raft-actors.remote.nodes",
            List.of(nodes.split(",", -1)));
    boolean tls = NodeSecurity.hasTls(ConfigFactory.systemProperties());
    return ConfigFactory.parseMap(settings)
        .withFallback(
            ConfigFactory.parseResources(tls ? "raft-remote-tls.conf" : "raft-remote.conf"));
  }

  /** Returns the process's way to the cluster, once a node has answered. */
  static RaftRemote connect(ActorSystem<?> system) {
    RaftRemote remote = RaftRemote.get(system);
    remote.partitions(Duration.ofMinutes(1)).toCompletableFuture().join();
    return remote;
  }
}
