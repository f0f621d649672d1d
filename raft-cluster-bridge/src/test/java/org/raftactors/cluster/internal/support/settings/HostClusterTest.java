package org.raftactors.cluster.internal.support.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostClusterTest {

  private static final String NODE = include("raft-node.conf");
  private static final String GUEST = include("raft-guest.conf");
  private static final String SEEDS = "pekko.cluster.seed-nodes = [\"pekko://shop@shop-0:2551\"]";
  private static final String ROLE = "pekko.cluster.roles = [web, raft-node]";
  private static final String STRATEGY = "pekko.cluster.split-brain-resolver.active-strategy = ";
  private static final String RESOLVER =
      "pekko.cluster.downing-provider-class ="
          + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider";

  private static String include(String file) {
    return "include required(classpath(\"" + file + "\"))";
  }

  private static Config config(String... lines) {
    return ConfigFactory.parseString(String.join("\n", lines))
        .withFallback(ConfigFactory.defaultReference());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"raft-node.conf", "raft-node-tls.conf", "raft-guest.conf", "raft-guest-tls.conf"})
  void include_leavesTheClusterSettings_atAnyPlace(String file) {
    Config last = config(SEEDS, RESOLVER, ROLE, include(file));

    assertThat(last.getConfig("pekko.cluster"))
        .isEqualTo(config(include(file), SEEDS, RESOLVER, ROLE).getConfig("pekko.cluster"));
    assertThat(HostCluster.isFormedByNodes(last)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft-node", "raft-guest", "raft-remote"})
  void include_keepsTls_afterItsVariantForTls(String name) {
    String transport = "pekko.remote.artery.transport";
    String plain = include(name + ".conf");

    assertThat(config(plain).getString(transport)).isEqualTo("tcp");
    assertThat(config(include(name + "-tls.conf"), plain).getString(transport))
        .isEqualTo("tls-tcp");
  }

  @Test
  void guestFile_setsNothingElseForTheHost() {
    assertThat(ConfigFactory.parseString(GUEST).withOnlyPath("pekko").entrySet())
        .map(entry -> entry.getKey().replaceFirst("(reason-overrides).*", "$1"))
        .containsOnly(
            "pekko.actor.provider",
            "pekko.remote.artery.advanced.compression.actor-refs.max",
            "pekko.remote.artery.advanced.compression.manifests.max",
            "pekko.cluster.split-brain-resolver.keep-majority.role",
            "pekko.coordinated-shutdown.phases.actor-system-terminate.timeout",
            "pekko.coordinated-shutdown.reason-overrides");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft-guest.conf", "raft-guest-tls.conf", "raft-remote.conf"})
  void include_leavesTheChoiceOfJacksonSerializers_inAnyOrderOfTheClassPath(String file)
      throws IOException {
    String json = "pekko.actor.serializers.jackson-json";
    List<Config> references =
        Collections.list(getClass().getClassLoader().getResources("reference.conf")).stream()
            .map(ConfigFactory::parseURL)
            .toList();
    Config forward = references.stream().reduce(Config::withFallback).orElseThrow();
    Config backward = references.stream().reduce((a, b) -> b.withFallback(a)).orElseThrow();

    for (Config defaults : List.of(forward, backward)) {
      String off = "raft-actors.lazy-jackson = off\n" + include(file);
      Config host = ConfigFactory.parseString(off).withFallback(defaults).resolve();
      for (String name : List.of("jackson-json", "jackson-cbor", "jackson-cbor-264")) {
        assertThat(host.getString("pekko.actor.serializers." + name))
            .startsWith("org.apache.pekko.");
      }
      Config own = ConfigFactory.parseString(json + " = Own\n" + include(file));
      assertThat(own.withFallback(defaults).resolve().getString(json)).isEqualTo("Own");
    }
  }

  @Test
  void guestFileWithTls_addsOnlyTheTransportOfTheNodes() {
    Config added =
        ConfigFactory.parseString(include("raft-node-tls.conf"))
            .withOnlyPath("pekko.remote.artery");

    assertThat(ConfigFactory.parseString(include("raft-guest-tls.conf")))
        .isEqualTo(
            ConfigFactory.parseString(GUEST)
                .withFallback(added.withOnlyPath("pekko.remote.artery.transport"))
                .withFallback(added.withOnlyPath("pekko.remote.artery.ssl")));
  }

  @Test
  void seedNodes_keepTheNodeFromForming_withAWarning() {
    assertThat(HostCluster.warnings(config(NODE, SEEDS)))
        .singleElement()
        .asString()
        .contains("form-cluster = on has no effect", "pekko.cluster.seed-nodes", "raft-guest.conf");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        RESOLVER,
        "pekko.cluster.roles = [web]",
        "pekko.management.cluster.bootstrap.new-cluster-enabled = on",
        "pekko.cluster.sharding.number-of-shards = 10"
      })
  void signOfAnotherCluster_isRefused_unlessFormingIsAskedFor(String sign) {
    assertThatThrownBy(() -> HostCluster.checkForming(config(NODE, sign)))
        .hasMessageContainingAll("could run twice", "raft-guest.conf", "form-cluster = on");
    for (Config fine :
        List.of(config(NODE, sign, "raft-actors.node.form-cluster = on"), config(GUEST, sign))) {
      assertThatCode(() -> HostCluster.checkForming(fine)).doesNotThrowAnyException();
      assertThat(HostCluster.warnings(fine)).isEmpty();
    }
  }

  @Test
  void guestWithoutTheRole_isRefused_ifTheResolverCountsIt() {
    assertThatThrownBy(() -> HostCluster.checkRole(config(GUEST, "pekko.cluster.roles = [web]")))
        .hasMessageContainingAll("pekko.cluster.roles = [web]", "raft-node", "keep-majority.role");
    for (Config fine :
        List.of(
            config(GUEST, ROLE), config(NODE, RESOLVER, "raft-actors.node.form-cluster = off"))) {
      assertThatCode(() -> HostCluster.checkRole(fine)).doesNotThrowAnyException();
    }
  }

  @Test
  void resolverThatIgnoresTheRole_isAWarning() {
    String oldest = STRATEGY + "keep-oldest";
    String byRole = "pekko.cluster.split-brain-resolver.keep-oldest.role = raft-node";

    assertThat(HostCluster.warnings(config(GUEST, ROLE, RESOLVER, oldest)))
        .singleElement()
        .asString()
        .contains("keep-oldest", "count only the Raft nodes");
    assertThat(HostCluster.warnings(config(GUEST, ROLE, RESOLVER, STRATEGY + "down-all")))
        .hasSize(1);
    assertThat(HostCluster.warnings(config(GUEST, ROLE, RESOLVER, oldest, byRole))).isEmpty();
  }

  @Test
  void memberWithoutNodeId_isNoNode_unlessItHasTheRole() {
    assertThat(HostCluster.isOtherMember(config(GUEST))).isTrue();
    assertThat(HostCluster.isOtherMember(config(SEEDS))).isTrue();
    assertThat(HostCluster.isOtherMember(config(GUEST, ROLE))).isFalse();
    assertThat(HostCluster.isOtherMember(config(NODE))).isFalse();
  }

  @Test
  void wrongRefusalSetting_doesNotHideTheOther() {
    Config wrong = config("raft-actors.node { exit-grace = soon, terminate-when-refused = off }");

    assertThatThrownBy(() -> RefusalSettings.read(wrong)).hasMessageContaining("exit-grace");
    assertThat(RefusalSettings.readOrDefaults(wrong).terminates()).isFalse();
  }
}
