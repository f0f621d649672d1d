package org.raftactors.cluster.internal.support.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** A node warns if the settings that the user has named to the JVM have not reached it. */
class NamedSourceTest {

  private static final String INCLUDE = "include classpath(\"raft-node.conf\")\n";
  private static final Config PROGRAM =
      ConfigFactory.parseString(INCLUDE + "raft-actors.node { node-id = n1, bootstrap = on }");
  private static final Config NOTHING = ConfigFactory.empty();

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft-actors.node.bootstrap = off",
        INCLUDE + "raft-actors.node.bootstrap = off",
        INCLUDE + "raft-actors.node { node-id = n1, bootstrap = off }",
        "include required(\"node.conf\")",
        "include required(classpath(\"raft-remote.conf\"))",
        "place = ${PATH}",
        "place = ${raft-actors.node.node-id}\"/data\"",
        "pekko.cluster.roles += web",
      })
  void file_isDoubtedOnlyIfIgnored(String text) throws IOException {
    Files.writeString(directory.resolve("node.conf"), "raft-actors.node.bootstrap = off");
    Path file = Files.writeString(directory.resolve("my production.conf"), text);
    Config read = ConfigFactory.parseFile(file.toFile());

    assertThat(doubts("config.file", file.toString(), read)).isEmpty();
    assertThat(doubts("config.url", file.toUri().toString(), read)).isEmpty();
    assertThat(doubts("config.file", file.toString(), NOTHING))
        .singleElement()
        .asString()
        .startsWith("-Dconfig.file=" + file + " is set, but no setting has come from it");
    assertThat(doubts("config.url", file.toUri().toString(), NOTHING)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# raft-actors.node.bootstrap = off", "raft-actors { node"})
  void file_isDoubted_withoutValues(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("production.conf"), text);

    assertThat(doubts("config.file", file.toString(), NOTHING)).hasSize(1);
    assertThat(doubts("config.file", file + ".missing", NOTHING)).hasSize(1);
  }

  @Test
  void resource_isDoubtedOnlyIfIgnored() {
    String name = "raft-remote.conf";

    assertThat(doubts("config.resource", name, ConfigFactory.parseResources(name))).isEmpty();
    assertThat(doubts("config.resource", name, NOTHING)).hasSize(1);
    assertThat(doubts("config.resource", "missing.conf", NOTHING)).hasSize(1);
  }

  @Test
  void remoteSource_isJudgedWithoutARequest() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("raft-actors.node.bootstrap = off".getBytes(UTF_8));
          }
        });
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/a.conf?token=secret";
    Config read;
    try {
      read = ConfigFactory.parseURL(URI.create(url).toURL());
    } finally {
      server.stop(0);
    }

    assertThat(doubts("config.url", url, read)).isEmpty();
    assertThat(doubts("config.url", url, NOTHING))
        .singleElement()
        .asString()
        .doesNotContain("secret");
  }

  @Test
  void settingOfTheApplication_isNoSource() {
    Config own = ConfigFactory.load(ConfigFactory.parseString("config.file = missing.conf"));

    assertThat(NamedSource.doubts(own, ProcessEnvironment.real())).isEmpty();
  }

  private static List<String> doubts(String property, String name, Config read) {
    Config named = ConfigFactory.parseMap(Map.of(property, name), "system properties");
    Config config = ConfigFactory.load(named.withFallback(read).withFallback(PROGRAM));
    return DoubtfulSettings.warn(config, ProcessEnvironment.real()).stream()
        .filter(doubt -> doubt.startsWith("-D"))
        .toList();
  }
}
