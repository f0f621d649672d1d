package org.raftactors.examples.operated;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.examples.operated.Systems.ask;
import static org.raftactors.fixtures.Await.done;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.admin.http.AdminRoutes;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.admin.internal.commandline.ClientCredentials;
import org.raftactors.cluster.internal.node.OperatorServer;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Who may use the operators' routes of a node, which need not run for that. */
class OperatorTokensTest {

  private static final String TOKEN = "0123456789abcdef";

  @TempDir private Path directory = Path.of("");
  private final Systems systems = new Systems();
  private final List<Integer> ports = FreePorts.find(2);
  private final int port = ports.get(1);
  private final CompletableFuture<String> stop = new CompletableFuture<>();

  @AfterEach
  void stop() {
    systems.close();
  }

  @Test
  void serverOnLoopback_needsATokenThatTheCommandLineFinds() throws Exception {
    OperatorServer.startIfSet(system(""), null, stop);

    assertThat(send(port, "/health/live", "")).startsWith("200");
    for (String path : List.of("/raft/backup", "/metrics", "/cluster/members", "/health/../x")) {
      assertThat(send(port, path, "")).startsWith("401").contains(port + ".token");
      assertThat(send(port, path, TOKEN)).startsWith("401");
    }
    assertThat(ask(port, "GET /cluster/members")).startsWith("200");
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    new AdminTool("raft-admin", "RAFT_NODES", "localhost:" + port).run(List.of("nodes"), out, out);
    assertThat(said.toString(StandardCharsets.UTF_8)).contains("belongs to no cluster yet");
    assertThat(directory).isEmptyDirectory();

    stop.complete("stopped");
    assertThat(LocalToken.find(URI.create("http://127.0.0.1:" + port))).isEmpty();
  }

  @Test
  void serverWithAFileOfTokens_writesNoToken() throws Exception {
    OperatorServer.startIfSet(system(tokens()), null, stop);

    assertThat(LocalToken.find(URI.create("http://127.0.0.1:" + port))).isEmpty();
    assertThat(send(port, "/cluster/members", TOKEN)).startsWith("200");
  }

  @Test
  void routesOnAnOwnServer_serveOnlyHealth_withoutAFileOfTokens() throws Exception {
    int own = ownServer(system(""));

    assertThat(send(own, "/health/live", "")).startsWith("200");
    assertThat(send(own, "/rafting", "")).isEqualTo("200 the shop");
    for (String path : List.of("/raft/backup", "/metrics", "/cluster/members")) {
      assertThat(send(own, path, "")).startsWith("401").contains("raft-actors.security.tokens");
    }
    assertThat(send(own, "/%72aft/backup", "")).startsWith("401");
  }

  @Test
  void routesOnAnOwnServer_acceptTheTokensOfTheFile() throws Exception {
    int own = ownServer(system(tokens()));

    assertThat(send(own, "/cluster/members", "")).startsWith("401");
    assertThat(send(own, "/cluster/members", TOKEN)).startsWith("200");
  }

  /** Only builds the requests. */
  @Test
  void token_leavesTheMachineInPlainText_ifThatIsAllowed() {
    URI plain = URI.create("http://n1.invalid:8558/");
    var careful = new ClientCredentials(Map.of("RAFT_TOKEN", TOKEN));
    var allowed = new ClientCredentials(Map.of("RAFT_TOKEN", TOKEN, "RAFT_PLAIN_TEXT", "allowed"));

    assertThatThrownBy(() -> careful.request(plain))
        .hasMessageContainingAll("n1.invalid", "https://", "RAFT_PLAIN_TEXT=allowed")
        .hasMessageNotContaining(TOKEN);
    assertThat(
            List.of(
                allowed.request(plain),
                careful.request(URI.create("https://n1.invalid:8558/")),
                careful.request(URI.create("http://127.0.0.2:8558/"))))
        .allMatch(each -> each.build().headers().firstValue("Authorization").isPresent());
  }

  private String tokens() throws IOException {
    Path file = Files.writeString(directory.resolve("tokens"), "admin " + TOKEN);
    return "raft-actors.security.tokens = \"" + file + "\"";
  }

  private static int ownServer(ActorSystem<Void> system) {
    var routes = concat(AdminRoutes.of(system), AdminRoutes.metrics(system), complete("the shop"));
    return done(Http.get(system).newServerAt("127.0.0.1", 0).bind(routes)).localAddress().getPort();
  }

  private ActorSystem<Void> system(String settings) {
    return systems.start(
        """
        include required(classpath("raft-node.conf"))
        pekko.remote.artery.canonical.port = %1$d
        raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%1$d"] }
        raft-actors.persistence.rocksdb.store.directory = "%2$s"
        raft-actors.admin.server.port = %3$d
        %4$s
        """
            .formatted(ports.get(0), directory.resolve("data"), port, settings));
  }

  private static String send(int port, String path, String token)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    return Systems.send(
        HttpClient.newHttpClient(),
        token.isEmpty() ? request : request.header("Authorization", "Bearer " + token));
  }
}
