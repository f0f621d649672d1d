package org.raftactors.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.settings.SettingNames;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

class SettingsTest {

  private static final String NODES = "raft-actors.node.initial-nodes";
  private static final String DIRECTORY = "raft-actors.persistence.rocksdb.store.directory";

  static PropertySource<?> yaml(String text) throws IOException {
    var file = new ByteArrayResource(text.getBytes(UTF_8), "application.yml");
    return new YamlPropertySourceLoader().load("yaml", file).get(0);
  }

  static PropertySource<?> properties(Map<String, Object> values) {
    return new MapPropertySource("properties", values);
  }

  static PropertySource<?> variables(Map<String, Object> values) {
    return new SystemEnvironmentPropertySource("variables", values);
  }

  private static RaftSettings load(PropertySource<?>... highestFirst) {
    var spring = new MockEnvironment();
    List.of(highestFirst).forEach(spring.getPropertySources()::addLast);
    return StarterSettings.load(spring);
  }

  @Test
  void yaml_keepsListsWordsAndQuotedKeys() throws IOException {
    Config config =
        load(yaml(
                """
                port: 2551
                raft-actors:
                  sleep:
                  admin.server.port: off
                  node: {nodeId: n1, bootstrap: on, initial-nodes: ["n1@a:${port}", n2@b:2]}
                pekko.cluster.roles: []
                pekko.actor.serialization-bindings: {"[java.net.URI]": jackson-json}
                """))
            .config();

    assertThat(config.getStringList(NODES)).containsExactly("n1@a:2551", "n2@b:2");
    assertThat(config.getString("raft-actors.node.node-id")).isEqualTo("n1");
    assertThat(config.getString("raft-actors.node.bootstrap")).isEqualTo("on");
    assertThat(config.getString("raft-actors.admin.server.port")).isEqualTo("off");
    assertThat(config.getString("raft-actors.sleep.after")).isEqualTo("2s");
    assertThat(config.getStringList("pekko.cluster.roles")).isEmpty();
    assertThat(config.getObject("pekko.actor.serialization-bindings")).containsKey("java.net.URI");
    assertThat(SettingNames.check(config)).isEmpty();
  }

  @Test
  void variables_areRead_inBothSpellings() {
    Config config =
        load(variables(
                Map.of(
                    "RAFT_ACTORS_NODE_NODE_ID", "n2",
                    "RAFT_ACTORS_NODE_JOIN_TIMEOUT", "7m",
                    "RAFT_ACTORS_NODE_INITIAL_NODES_0_", "n1@a:1",
                    "RAFTACTORS_NODE_INITIALNODES_1", "n2@b:2",
                    "RAFTACTORS_PERSISTENCE_ROCKSDB_STORE_DIRECTORY", "/Data_1",
                    "PEKKO_REMOTE_ARTERY_CANONICAL_PORT", "7",
                    "PEKKO_VERSION", "latest",
                    "RAFT_ACTORS_PORT_8080_TCP", "tcp://service:8080",
                    "RAFTING", "${foreign}")))
            .config();

    assertThat(config.getString("raft-actors.node.node-id")).isEqualTo("n2");
    assertThat(config.getString("raft-actors.node.join-timeout")).isEqualTo("7m");
    assertThat(config.getStringList(NODES)).containsExactly("n1@a:1", "n2@b:2");
    assertThat(config.getString(DIRECTORY)).isEqualTo("/Data_1");
    assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(7);
    assertThat(config.getString("pekko.version")).isNotEqualTo("latest");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"RAFT", "RAFT_ACTORS", "RAFT_ACTORS_ADMIN", "RAFT_ACTORS_ADMIN_SERVER", "PEKKO"})
  void variablesOfKubernetes_setNothing(String service) {
    var links =
        variables(
            Map.of(
                service + "_SERVICE_HOST", "127.0.0.1",
                service + "_SERVICE_PORT", "8080",
                service + "_SERVICE_PORT_HTTP", "8080",
                service + "_PORT", "tcp://127.0.0.1:8080",
                service + "_PORT_8080_TCP", "tcp://127.0.0.1:8080",
                service + "_PORT_8080_TCP_ADDR", "127.0.0.1",
                service + "_PORT_8080_TCP_PORT", "8080",
                service + "_PORT_53_UDP_PROTO", "udp"));

    assertThat(load(links).config()).isEqualTo(load().config());
  }

  @Test
  void misspelledVariable_isNotTakenForOneOfKubernetes() {
    Config config = load(variables(Map.of("RAFT_ACTORS_ADMIN_SERVICE_PORT", "9000"))).config();

    assertThatThrownBy(() -> SettingNames.check(config))
        .hasMessageContaining("RAFT_ACTORS_ADMIN_SERVICE_PORT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          raft-actors.node.client.exactly-once.id-time-to-live | PT48H     | 172800000 ms
          raft-actors.node.client.deadline                     | 'pt1.5s ' | 1500 ms
          raft-actors.node.client.deadline                     | 5m        | 5m
          raft-actors.node.client.deadline                     | 5         | 5
          raft-actors.spring.max-body-bytes                    | 256KB     | 256 KiB
          raft-actors.spring.max-body-bytes                    | 256kB     | 256kB
          raft-actors.state.cache-size                         | 128MB     | 131072 KiB
          raft-actors.state.cache-size                         | 128 MiB   | 128 MiB
          raft-actors.partition.snapshot-min-free-disk         | 1GB       | 1048576 KiB
          raft-actors.node.bootstrap                           | True      | on
          raft-actors.node.bootstrap                           | 'OFF '    | off
          raft-actors.admin.server.port                        | false     | off
          raft-actors.store.encryption                         | false     | off
          raft-actors.node.zone                                | P1D       | P1D
          raft-actors.node.node-id                             | 'No '     | No
          pekko.remote.artery.canonical.hostname               | 'p1d '    | p1d
          pekko.actor.debug.receive                            | ON        | on
          pekko.persistence.snapshot-store-plugin-fallback.snapshot-is-optional | On | true
          pekko.kafka.idempotence                              | true      | true
          """)
  void value_meansWhatItMeansInSpring(String name, String typed, String meant) {
    assertThat(load(properties(Map.of(name, typed))).config().getString(name)).isEqualTo(meant);
  }

  @Test
  void wrongValue_isRefusedWithItsSetting(@TempDir Path folder) throws IOException {
    assertThatThrownBy(() -> load(properties(Map.of("raft-actors.sleep.after", "P1H"))))
        .hasMessageContainingAll("raft-actors.sleep.after", "P1H");
    String withBlank = Files.createDirectory(folder.resolve("data ")).toString();
    assertThatThrownBy(() -> load(properties(Map.of(DIRECTORY, withBlank))))
        .hasMessageContainingAll(DIRECTORY, "blank");
  }

  @Test
  void byteOrderMark_isNoPartOfAName() throws IOException {
    var file = new ByteArrayResource(("\uFEFF" + DIRECTORY + "=volume\r\n").getBytes(UTF_8));
    var source = new PropertiesPropertySourceLoader().load("properties", file).get(0);

    assertThat(load(source).config().getString(DIRECTORY)).isEqualTo("volume");
  }

  @Test
  void className_isOneKey() throws IOException {
    Config config =
        load(
                yaml(
                    """
                    pekko.actor.serialization-bindings: {"java.time.Instant": jackson-json}
                    pekko.own.event-adapter-bindings: {com.example.Paid: [a, b]}
                    raft-actors.cbor-names: {com.example.Old: com.example.New}
                    """),
                properties(Map.of("pekko.serialization.jackson.migrations.\"a.B\"", "a.C")))
            .config();

    assertThat(config.getString("pekko.actor.serialization-bindings.\"java.time.Instant\""))
        .isEqualTo("jackson-json");
    assertThat(config.getStringList("pekko.own.event-adapter-bindings.\"com.example.Paid\""))
        .containsExactly("a", "b");
    assertThat(config.getObject("raft-actors.cbor-names")).containsKey("com.example.Old");
    assertThat(config.getObject("pekko.serialization.jackson.migrations")).containsKey("a.B");
  }

  @Test
  void list_isRead_fromASystemProperty() {
    System.setProperty(NODES, "a,b");
    ConfigFactory.invalidateCaches();
    try {
      assertThat(StarterSettings.load(new StandardEnvironment()).config().getStringList(NODES))
          .containsExactly("a", "b");
    } finally {
      System.clearProperty(NODES);
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  void higherSource_replacesAWholeListAndAnUnresolvedValue() throws IOException {
    var lower = yaml(NODES + ": [a, b, c]\n" + DIRECTORY + ": ${VOLUME}");
    var shorter = properties(Map.of(NODES + "[0]", "x", DIRECTORY, "here"));
    var commas = variables(Map.of("RAFTACTORS_NODE_INITIALNODES", "y, z"));

    assertThat(load(shorter, lower).config().getStringList(NODES)).containsExactly("x");
    assertThat(load(commas, shorter, lower).config().getStringList(NODES))
        .containsExactly("y", "z");
    assertThatThrownBy(() -> load(lower)).hasMessageContaining("VOLUME");
  }

  @Test
  void list_isRefused_withAGap() {
    assertThatThrownBy(() -> load(properties(Map.of(NODES + "[1]", "x"))))
        .hasMessageStartingWith(NODES + " has the elements [1]");
  }

  @Test
  void springValues_overrideTheNamedFile(@TempDir Path folder) throws IOException {
    String hocon =
        "raft-actors.node { node-id = n1, zone = ${raft-actors.node.node-id}, bootstrap = off }";
    System.setProperty(
        "config.file", Files.writeString(folder.resolve("a.conf"), hocon).toString());
    ConfigFactory.invalidateCaches();
    try {
      Config config = load(properties(Map.of("raft-actors.node.node-id", "n2"))).config();

      assertThat(config.getString("raft-actors.node.zone")).isEqualTo("n2");
      assertThat(config.getString("raft-actors.node.bootstrap")).isEqualTo("off");
    } finally {
      System.clearProperty("config.file");
      ConfigFactory.invalidateCaches();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"password hunter2", "password = hunter2 [1]"})
  void syntaxError_isNamedByItsLineAlone(String hocon, @TempDir Path folder) throws IOException {
    System.setProperty(
        "config.file", Files.writeString(folder.resolve("a.conf"), hocon).toString());
    ConfigFactory.invalidateCaches();
    try {
      assertThatThrownBy(() -> StartFailure.during(SettingsTest::load))
          .hasMessageContaining("a.conf: 1")
          .hasMessageNotContaining("hunter2")
          .cause()
          .hasMessageNotContaining("hunter2");
    } finally {
      System.clearProperty("config.file");
      ConfigFactory.invalidateCaches();
    }
  }

  @Test
  void misspelledNames_areRefusedWithTheirPlace() throws IOException {
    var file = yaml("raft-actor.node.zone: a\nraft-actors.periodic-backups.directry: b");
    var variable = variables(Map.of("RAFTACTORS_ADMIN_SERVER_PROT", "1"));

    assertThatThrownBy(() -> SettingNames.check(load(variable, file).config()))
        .message()
        .contains("raft-actor is no setting", "admin.server.prot is no setting")
        .contains("periodic-backups.directry is no setting", "[application.yml] - 2:")
        .contains("RAFTACTORS_ADMIN_SERVER_PROT");
  }

  @Test
  void unknownPlaceholder_isNamedWithoutTheValueAroundIt() throws IOException {
    var file = yaml("raft-actors.security.tokens: admin hunter2 ${ABSENT}");

    assertThatThrownBy(() -> load(file))
        .hasMessageContainingAll("raft-actors.security.tokens", "ABSENT")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  @Test
  void exits_areOff_unlessTheSettingAsksForThem() {
    assertThat(exits(load().config())).hasSizeGreaterThan(5).containsOnly(false);
    Config exiting = load(properties(Map.of("raft-actors.spring.exit-jvm", true))).config();
    assertThat(exits(exiting)).contains(true);
    assertThat(exiting.getBoolean("pekko.jvm-shutdown-hooks")).isFalse();
  }

  private static List<Boolean> exits(Config config) {
    return config.entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(path -> path.matches("pekko\\..*(exit-jvm|jvm-exit-on-fatal-error)"))
        .map(config::getBoolean)
        .toList();
  }

  @Test
  void settings_chooseTheFileForTlsAndGuests() {
    var tls = properties(Map.of("raft-actors.security.tls.certificate", "n1.crt"));
    var guest = properties(Map.of("raft-actors.node.form-cluster", false));
    String role = "pekko.cluster.split-brain-resolver.keep-majority.role";

    assertThat(load().config().getString("pekko.remote.artery.transport")).isEqualTo("tcp");
    assertThat(load(tls).config().getString("pekko.remote.artery.transport")).isEqualTo("tls-tcp");
    assertThat(load().config().getString(role)).isEmpty();
    assertThat(load(guest).config().getString(role)).isEqualTo("raft-node");
  }

  @Test
  void systemName_followsTheApplicationsName_unlessItIsSet() {
    var named = properties(Map.of("spring.application.name", "Box office.v2"));
    var own = variables(Map.of("RAFT_ACTORS_SPRING_SYSTEM_NAME", "tickets"));

    assertThat(load().systemName()).isEqualTo("application");
    assertThat(load(named).systemName()).isEqualTo("Box-office-v2");
    assertThat(load(own, named).systemName()).isEqualTo("tickets");
  }

  @Test
  void metadata_namesRealSettingsWithTheirDefaults() {
    Config defaults = load().config();
    // Spring Boot's own jars have files of this name, too.
    var url = RaftHttp.class.getProtectionDomain().getCodeSource().getLocation().toString();
    String name = "META-INF/spring-configuration-metadata.json";
    Config metadata =
        ConfigFactory.parseURL(
            RaftHttp.class
                .getClassLoader()
                .resources(name)
                .filter(each -> each.toString().contains(url))
                .findFirst()
                .orElseThrow());
    List<String> names =
        metadata.getConfigList("properties").stream().map(each -> each.getString("name")).toList();

    for (Config property : metadata.getConfigList("properties")) {
      String path = property.getString("name");
      Object value = defaults.getAnyRef(path);
      assertThat(value instanceof List)
          .as(path)
          .isEqualTo(property.getString("type").contains("List"));
      if (property.hasPath("defaultValue")) {
        assertThat(value.toString()).as(path).isEqualTo(property.getString("defaultValue"));
      } else if (path.startsWith("raft-actors.")) {
        assertThat(value).as(path).isIn("", List.of());
      }
    }
    assertThat(metadata.getConfigList("hints"))
        .allMatch(hint -> names.contains(hint.getString("name")));
    assertThat(defaults.getObject("raft-actors.spring").keySet())
        .allMatch(key -> names.contains("raft-actors.spring." + key));
  }
}
