package org.raftactors.cluster.scenarios.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.Certificates;
import org.raftactors.cluster.fixtures.ExitCodes;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.cluster.fixtures.Via;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.internal.support.security.NodeSecurity;
import org.slf4j.LoggerFactory;

/** What a process without replicas is told when it cannot use its cluster. */
@Tag("release")
@Tag("nodes")
class RemoteMistakesTest {
  private static final String QUICK = "raft-actors.remote.probe-interval = 100ms";

  private final Logger logger = (Logger) LoggerFactory.getLogger(RaftRemote.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir private Path directory;

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  @Test
  void raftNode_namesRaftRemoteAndLeavesTheActorSystemAlone_withoutRaftSettings() {
    withSystem(
        "",
        system -> {
          assertThatThrownBy(() -> RaftNode.get(system).client(Tally.APPLICATION))
              .isInstanceOf(IllegalArgumentException.class)
              .hasMessageContaining("RaftRemote.get(system)");
          assertThatThrownBy(() -> RaftRemote.get(system))
              .hasMessageContaining("pekko.actor.provider = local must be remote or cluster");
        });
  }

  @Test
  void wrongSettings_areNamed() {
    String remoting =
        "pekko.actor.provider = remote, pekko.remote.artery.canonical {hostname = 127.0.0.1, port ="
            + " 0}\n";
    assertRefused(remoting, "raft-actors.remote.nodes");
    assertRefused(remoting + "raft-actors.remote.nodes = [shop]", "node-id@host:port");
    assertRefused("raft-actors.node.node-id = n1", "use RaftNode.client");
    assertRefused(remoting + new Certificates(directory).issue("web"), "raft-remote-tls.conf");
  }

  private static void assertRefused(String settings, String words) {
    withSystem(
        settings,
        system ->
            assertThatThrownBy(() -> RaftRemote.get(system))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(words));
  }

  private static void withSystem(String settings, Consumer<ActorSystem<?>> test) {
    var config = ConfigFactory.parseString(settings).withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "host", config);
    try {
      test.accept(system);
      assertThat(CoordinatedShutdown.get(system).getShutdownReason()).isEmpty();
    } finally {
      ActorTestKit.shutdown(system, LONG);
    }
  }

  /** Like a node of release 0.2.0, the first address has a node's actor that ignores probes. */
  @Test
  void nodesThatIgnoreTheClient_areToldFromNodesThatAreDown() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      ActorSystem<Void> old =
          ActorSystem.create(
              Behaviors.empty(), "node-test", NodeConfigs.of("n1", cluster.roster, directory));
      try {
        old.systemActorOf(Behaviors.ignore(), Addresses.NODE, Props.empty());
        RaftRemote remote = RaftRemote.get(cluster.remote(QUICK));
        awaitLine(
            cluster.roster.get(0).substring(3)
                + " is a node that ignores clients without a replica");
        awaitLine(cluster.roster.get(1).substring(3) + " does not answer");
        assertThatThrownBy(() -> done(remote.partitions(Duration.ofMillis(50))))
            .hasMessageContaining("no node in raft-actors.remote.nodes has sent");
      } finally {
        ActorTestKit.shutdown(old, LONG);
      }
    }
  }

  @Test
  void otherCluster_stopsTheClientsAndEndsOnlyAProcessThatAskedForIt() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1", Tally.APPLICATION);
      ActorSystem<Void> ending = cluster.remote(QUICK);
      ActorSystem<Void> staying =
          cluster.remote(QUICK, "raft-actors.remote.shut-down-at-other-cluster = off");
      done(RaftRemote.get(ending).partitions(LONG));
      var client = RaftRemote.get(staying).client(Tally.APPLICATION.codecs());
      assertThat(committed(client.proposeOnce("a", "a", RequestId.of("a", ""), LONG)))
          .isEqualTo("1");
      String first = RaftRemote.get(staying).clusterId().orElseThrow();

      cluster.down("n1");
      cluster.wipe("n1");
      var meanwhile = client.proposeOnce("a", "a", RequestId.of("b", ""), LONG);
      String second = done(cluster.up("n1", Tally.APPLICATION).started()).clusterId();

      assertThat(done(RaftRemote.get(staying).whenReplaced())).contains(first, second);
      done(meanwhile);
      assertThat(cluster.read("n1", "a", ReadLevel.LINEARIZABLE)).isEqualTo("0");
      assertThat(done(client.propose("a", "a")))
          .hasFieldOrPropertyWithValue("cause", RejectCause.OTHER_CLUSTER);
      assertThat(CoordinatedShutdown.get(staying).getShutdownReason()).isEmpty();
      awaitLine("Restart the process");

      done(ending.getWhenTerminated());
      var reason = CoordinatedShutdown.get(ending).getShutdownReason().orElseThrow();
      assertThat(ExitCodes.of(reason, ending.settings().config())).isEqualTo(75);
    }
  }

  @Test
  void process_endsOnly_withTheIncludedFile() {
    String exit =
        "pekko.coordinated-shutdown.reason-overrides.\"%s\".exit-jvm"
            .formatted(RaftRemote.OtherCluster.class.getName());
    String shutDown = "raft-actors.remote.shut-down-at-other-cluster";
    assertThat(ConfigFactory.defaultReference().hasPath(exit)).isFalse();
    assertThat(ConfigFactory.defaultReference().getBoolean(shutDown)).isFalse();
    assertThat(RaftRemote.defaults().getBoolean(exit)).isTrue();
    assertThat(RaftRemote.defaults().getBoolean(shutDown)).isTrue();
  }

  @Test
  void node_mustHaveTheIdThatTheSettingsName_withTls() {
    try (RealCluster cluster = new RealCluster(directory, "n1").through(Via.REMOTE_TLS)) {
      cluster.up("n1", Tally.APPLICATION);
      cluster.awaitReady();
      // Pekko may fail to stop a process whose first TLS connection is just being opened.
      var right = cluster.get("n1").client();
      assertThat(committed(right.proposeOnce("a", "a", RequestId.of("a", ""), LONG)))
          .isEqualTo("1");
      String wrong = cluster.roster.get(0).replace("n1@", "n7@");
      ActorSystem<Void> system =
          cluster.remote(QUICK, "raft-actors.remote.nodes = [\"" + wrong + "\"]");
      RaftRemote remote = RaftRemote.get(system);
      await().atMost(LONG).until(() -> !NodeSecurity.get(system).status().refusals().isEmpty());
      assertThat(remote.clusterId()).isEmpty();
    }
  }

  private void awaitLine(String words) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(log.list).anyMatch(line -> line.getFormattedMessage().contains(words)));
  }
}
