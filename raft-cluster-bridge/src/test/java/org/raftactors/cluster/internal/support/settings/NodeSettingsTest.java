package org.raftactors.cluster.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.cluster.NodeId;

class NodeSettingsTest {

  private static NodeSettings read(String text) {
    Config config =
        ConfigFactory.parseString("raft-actors.node { " + text + " }")
            .withFallback(
                ConfigFactory.parseString(
                    """
                    raft-actors.node {
                      node-id = n2
                      initial-nodes = ["n3@c:3", "n1@a:1", "n2@[::1]:2"]
                    }
                    """))
            .withFallback(ConfigFactory.load());
    return NodeSettings.read(config);
  }

  @Test
  void defaults_areThoseOfReferenceConf() {
    NodeSettings settings = read("");
    assertThat(settings.partitions()).isEqualTo(8);
    assertThat(settings.helloInterval()).isEqualTo(Duration.ofMillis(500));
    assertThat(settings.formCluster()).isTrue();
    assertThat(settings.client().deadline()).isEqualTo(Duration.ofSeconds(5));
  }

  @Test
  void sleep_isOffOrWithinItsRange() {
    assertThat(read("").sleep().after()).contains(Duration.ofSeconds(2));
    assertThat(sleep("after = off").after()).isEmpty();
    assertThatThrownBy(() -> sleep("after = 0s")).hasMessageContaining("sleep.after = 0s");
    assertThatThrownBy(() -> sleep("wakes-per-second = 0"))
        .hasMessageContaining("wakes-per-second = 0");
  }

  private static SleepSettings sleep(String text) {
    return SleepSettings.read(
        ConfigFactory.parseString("raft-actors.sleep." + text).withFallback(ConfigFactory.load()));
  }

  @Test
  void replicaIds_arePlacesInTheSortedList() {
    NodeSettings settings = read("");
    assertThat(settings.roster().ids()).isEqualTo(List.of("n1", "n2", "n3"));
    assertThat(settings.roster().node(settings.self()))
        .contains(new RosterNode(new NodeId("n2"), "[::1]", 2));
    assertThat(settings.roster().node(new NodeId("n3")).orElseThrow().host()).isEqualTo("c");
    assertThat(settings.roster().node(new NodeId("n9"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node-id = \"\"                        | raft-actors.node.node-id | 1 to 64 letters",
        "node-id = \"a b\"                     | 'a b' | letters, digits",
        "node-id = n9                          | n9 | must be one of"
            + " raft-actors.node.initial-nodes",
        "initial-nodes = []                    | initial-nodes = [] | all initial nodes",
        "initial-nodes = [\"n1\"]              | 'n1' | node-id@host:port",
        "initial-nodes = [\"pekko://shop@h:1\"] | 'pekko://shop@h:1' | node-id@host:port, as in",
        "initial-nodes = [\"n1@h:x\"]          | 'n1@h:x' | port must be a number",
        "initial-nodes = [\"n1@h:0\"]          | 'n1@h:0' | from 1 to 65535",
        "initial-nodes = [\"n1@h:1\",\"n1@h:2\"] | 'n1@h:2' | must not occur twice",
        "initial-nodes = [\"n1@h:1\",\"n2@h:1\"] | 'n2@h:1' | address must not occur twice",
        "initial-nodes = [\"n1@h:1\", \"n2@kv_1:1\"] | kv_1' is no host | without underscores",
        "initial-nodes = [\"n0@h:1\", \"n1@a b:1\"]        | a b' is no host | letters, digits",
        "initial-nodes = [\"n0@h:1\", \"n1@node.1:1\"]     | node.1' is no host | begins with a"
            + " letter",
        "initial-nodes = [\"n0@h:1\", \"n1@grün:1\"]       | grün' is no host | letters, digits",
        "initial-nodes = [\"n0@h:1\", \"n1@::1:2551\"]     | n1@::1:2551 | in brackets: [::1]",
        "initial-nodes = 5                     | initial-nodes = 5 | a list of texts",
        "partitions = 0                        | partitions = 0 | a number from 1 to 100000",
        "partitions = many                     | partitions = many | a number from 1 to 100000",
        "hello-interval = 1ms                  | hello-interval = 1ms | from 10 ms",
        "loops = -1                            | loops = -1 | a number from 0 to 256",
        "form-cluster = maybe                  | form-cluster = maybe | on or off",
        "partition-count = 3                   | partition-count | is no setting",
        "client.max-in-flight = 0              | client.max-in-flight = 0 | from 1 to",
        "client.retries = 3                    | client.retries | is no setting",
        "client.back-off-max = 1ms             | back-off-max = 1ms | back-off-min = 10 ms",
        "client.deadline = 0s                  | client.deadline = 0s | from 1 ms",
        "client.deadline = null                | client.deadline = (missing) | a duration"
      })
  void wrongValue_isRefusedNamingKeyValueAndRule(String text, String named, String rule) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(named)
        .hasMessageContaining(rule);
  }

  @Test
  void loneFounder_waitsForAnExistingCluster_unlessItsAddressIsLoopback() {
    assertThat(foundingDelayAt("127.0.0.1")).isZero();
    assertThat(foundingDelayAt("localhost")).isZero();
    assertThat(foundingDelayAt("n1.example")).hasSeconds(6);
  }

  private static Duration foundingDelayAt(String host) {
    return NodeSettings.foundingDelay(
        ConfigFactory.parseString(
                "raft-actors.node.initial-nodes = [\"n1@%s:2551\"]".formatted(host))
            .withFallback(ConfigFactory.defaultReference()));
  }
}
