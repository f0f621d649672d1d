package org.raftactors.cluster.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The defaults that are convenient on one machine, and strict elsewhere. Nothing is started. */
class BeyondLoopbackTest {

  private static final String FAR = "remote.nodes = [\"n1@127.0.0.1:1\", \"n2@b.example:2\"]";

  private static Config with(String text) {
    return ConfigFactory.load(
        ConfigFactory.parseString(
            "pekko.remote.artery.canonical.hostname = c.example, raft-actors { " + text + " }"));
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, true", "LocalHost, true", "[::1], true", "a.example, false"})
  void node_createsAClusterUnaskedOnlyOnLoopback(String host, boolean creates) {
    Config config = with("node.initial-nodes = [\"n1@" + host + ":1\"]");
    assertThat(NodeSettings.bootstraps(config)).isEqualTo(creates);
  }

  @ParameterizedTest
  @ValueSource(strings = {FAR, "discovery.service-name = shop"})
  void client_isRefused_withoutAClusterId(String contacts) {
    assertThatThrownBy(() -> RemoteSettings.read(with(contacts)))
        .hasMessageContainingAll("raft-actors.remote.cluster-id is empty", "Set it to the id");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        FAR + ", remote.cluster-id = own, node.cluster-id = other | own",
        FAR + ", node.cluster-id = shared | shared",
        FAR + ", remote.cluster-id = any, node.cluster-id = other | ''",
        "remote.nodes = [\"n1@127.0.0.1:1\"] | ''"
      })
  void client_expectsTheNamedCluster(String text, String id) {
    assertThat(RemoteSettings.read(with(text)).clusterId()).isEqualTo(id);
  }
}
