package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

class LoopbackCheckTest {

  private static final NodeSettings SETTINGS =
      NodeSettings.read(
          ConfigFactory.parseString(
                  """
                  raft-actors.node {
                    node-id = n1
                    initial-nodes = ["n1@node1:2551", "n2@node2:2551", "n3@node3:2551"]
                  }
                  """)
              .withFallback(ConfigFactory.load()));

  private static String problem(String bind, Map<String, String> hosts) {
    return LoopbackCheck.problem(
        bind,
        SETTINGS,
        host -> {
          String address = hosts.getOrDefault(host, host);
          if (!address.matches("[0-9.]+")) {
            throw new UnknownHostException(host);
          }
          return InetAddress.getByName(address);
        });
  }

  @Test
  void ownNameWithALoopbackAddress_isAProblemOnceAnotherNodeIsElsewhere() {
    assertThat(problem("", Map.of("node1", "127.0.1.1", "node3", "10.0.0.3")))
        .contains("node n1 listens at 127.0.1.1", "node n3 is at 10.0.0.3", "/etc/hosts");
    assertThat(problem("127.0.0.1", Map.of("node1", "10.0.0.1", "node2", "10.0.0.2")))
        .contains("node n1 listens at 127.0.0.1");
  }

  @Test
  void nodesThatReachEachOther_areNoProblem() {
    assertThat(problem("", Map.of("node1", "10.0.0.1", "node2", "10.0.0.2"))).isEmpty();
    assertThat(problem("0.0.0.0", Map.of("node1", "127.0.1.1", "node2", "10.0.0.2"))).isEmpty();
    assertThat(problem("", Map.of("node1", "127.0.0.1", "node2", "127.0.0.1"))).isEmpty();
    assertThat(problem("", Map.of())).as("unknown hosts").isEmpty();
  }
}
