package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.support.settings.NodeSettings;

/** The starter project takes its settings from the usual places of a Pekko application. */
class WalletSettingsTest {

  private static final String BOOTSTRAP = "raft-actors.node.bootstrap";
  private static final String DIRECTORY = "raft-actors.persistence.rocksdb.store.directory";
  private static final String PRODUCTION = BOOTSTRAP + " = off\n" + DIRECTORY + " = /volume\n";

  @TempDir private Path jar = Path.of("");

  @BeforeEach
  void copyResources() throws IOException {
    for (String name : new String[] {"application.conf", "wallet.conf"}) {
      Files.copy(Path.of("wallet/src/main/resources", name), jar.resolve(name));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"config.file", "config.resource", "config.url"})
  void namedSource_overridesTheDefaults(String property) throws IOException {
    Path file = Files.writeString(jar.resolve("production.conf"), PRODUCTION);
    String source =
        switch (property) {
          case "config.file" -> file.toString();
          case "config.url" -> file.toUri().toString();
          default -> "production.conf";
        };

    assertIsProduction(settings(Map.of(property, source)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"application.conf", "wallet.conf"})
  void packedFile_isObeyed(String name) throws IOException {
    Files.writeString(jar.resolve(name), Files.readString(jar.resolve(name)) + PRODUCTION);

    assertIsProduction(settings(Map.of()));
  }

  @Test
  void file_isObeyed_asWindowsSavesIt() throws IOException {
    String text = "\uFEFF" + PRODUCTION.replace("\n", " \r\n");
    Path file = Files.writeString(jar.resolve("my settings.conf"), text);

    assertIsProduction(settings(Map.of("config.file", file.toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"config.file", "config.resource"})
  void missingSource_isRefused(String property) {
    assertThatThrownBy(() -> settings(Map.of(property, "prodution.conf")))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("prodution.conf");
  }

  @Test
  void syntaxError_isNamedByItsLineAlone() throws IOException {
    Path file = Files.writeString(jar.resolve("a.conf"), "password hunter2");

    assertThatThrownBy(() -> settings(Map.of("config.file", file.toString())))
        .hasMessageContaining("a.conf: 1")
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deadline", "exactly-once.deadline"})
  void deadline_endsBeforeTheServersTimeout(String name) throws IOException {
    Config config = settings(Map.of());

    assertThat(config.getDuration("raft-actors.node.client." + name))
        .isLessThan(config.getDuration("pekko.http.server.request-timeout"));
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, true", "localhost, true", "n2.example.com, false", "192.0.2.2, false"})
  void cluster_isCreatedUnaskedOnlyOnLoopback(String host, boolean creates) throws IOException {
    String nodes = "raft-actors.node.initial-nodes = [\"n1@127.0.0.1:1\", \"n2@%s:2\"]";
    String file = Files.writeString(jar.resolve("nodes.conf"), nodes.formatted(host)).toString();

    assertThat(NodeSettings.bootstraps(settings(Map.of("config.file", file)))).isEqualTo(creates);
    assertThat(NodeSettings.bootstraps(settings(Map.of("config.file", file, BOOTSTRAP, "on"))))
        .isTrue();
  }

  @Test
  void misspeltServerSetting_isRefused() throws IOException {
    Config config = settings(Map.of("http-tsl.key", "wallet.key"));

    assertThatThrownBy(() -> WalletService.start(config)).hasMessageContaining("http-tsl");
  }

  private static void assertIsProduction(Config config) {
    assertThat(config.getBoolean(BOOTSTRAP)).isFalse();
    assertThat(config.getString(DIRECTORY)).isEqualTo("/volume");
    assertThat(config.getInt("http-port")).isEqualTo(8081);
    assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
    assertThat(config.hasPath("kv")).isFalse();
  }

  /** Loads the settings as a copy of the starter does, without the other examples' files. */
  private Config settings(Map<String, String> properties) throws IOException {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (var starter =
        new URLClassLoader(new URL[] {jar.toUri().toURL()}, before) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            var own = Collections.list(findResources(name));
            return own.isEmpty() ? super.getResources(name) : Collections.enumeration(own);
          }
        }) {
      thread.setContextClassLoader(starter);
      properties.forEach(System::setProperty);
      ConfigFactory.invalidateCaches();
      return WalletService.settings();
    } finally {
      thread.setContextClassLoader(before);
      properties.keySet().forEach(System::clearProperty);
      ConfigFactory.invalidateCaches();
    }
  }
}
