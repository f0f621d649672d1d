package org.raftactors.cluster.scenarios.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.fixtures.ChildProcess;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.internal.support.formation.NameWatch;
import org.slf4j.LoggerFactory;

/**
 * A client without a replica knows its node by a name, which a hosts file of the test resolves. The
 * client needs a JVM of its own for that file.
 */
@Tag("release")
@Tag("nodes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
class RemoteNamesTest {

  @TempDir private Path directory;

  /** The client's process, which runs until its input ends. */
  static final class Client {
    private Client() {}

    public static void main(String[] roster) throws IOException {
      ((Logger) LoggerFactory.getLogger(NameWatch.class)).setLevel(Level.INFO);
      // The test's sockets never shake hands, but must count as established connections.
      var config =
          ConfigFactory.parseString("pekko.remote.artery.advanced.handshake-timeout = 1h")
              .withFallback(ConfigFactory.parseString("raft-actors.remote.cluster-id = any"))
              .withFallback(NodeConfigs.remote(List.of(roster), "remote"));
      RaftRemote.get(ActorSystem.create(Behaviors.empty(), "node-test", config));
      System.in.readAllBytes();
      Runtime.getRuntime().halt(0);
    }
  }

  /** Like a machine that has died, the first address closes no connection. */
  @Test
  void client_findsANode_whenItsNameComesLateAndThenMoves() throws IOException {
    String entry = Ports.roster("n1").get(0).replace("127.0.0.1", "n1.test");
    int port = Integer.parseInt(entry.substring(entry.indexOf(':') + 1));
    resolve("");
    try (ServerSocket first = listen("127.0.0.2", port);
        ServerSocket second = listen("127.0.0.3", port);
        ChildProcess client =
            ChildProcess.start(
                Client.class,
                List.of(
                    "-Djdk.net.hosts.file=" + directory.resolve("hosts"),
                    "-Dsun.net.inetaddr.ttl=0",
                    "-Dsun.net.inetaddr.negative.ttl=0"),
                directory,
                entry)) {
      awaitLog(client, "host n1.test does not resolve");
      resolve("127.0.0.2 n1.test\n");
      try (Socket old = first.accept()) {
        assertThat(old.getInputStream().read()).isNotNegative();
        awaitLog(client, "host n1.test resolves again");
        resolve("127.0.0.3 n1.test\n");
        try (Socket moved = second.accept()) {
          assertThat(moved.getInputStream().read()).isNotNegative();
        }
      }
    }
  }

  private static ServerSocket listen(String address, int port) throws IOException {
    ServerSocket socket = new ServerSocket(port, 50, InetAddress.getByName(address));
    socket.setSoTimeout((int) LONG.toMillis());
    return socket;
  }

  private void resolve(String hosts) throws IOException {
    Path next = Files.writeString(directory.resolve("next"), "127.0.0.1 localhost\n" + hosts);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private static void awaitLog(ChildProcess client, String words) {
    await().atMost(LONG).untilAsserted(() -> assertThat(client.log()).contains(words));
  }
}
