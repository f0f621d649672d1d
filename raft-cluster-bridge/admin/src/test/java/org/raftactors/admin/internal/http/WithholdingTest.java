package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.internal.auth.Access;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.internal.support.monitoring.LogText;

/** What the roles see of keys and of the messages of exceptions. */
class WithholdingTest {

  private final ActorSystem<Void> system;
  private final TokenGuard guard;

  WithholdingTest(@TempDir Path directory) throws Exception {
    String lines = "admin admin-0123456789\nmonitor monitor-0123456789\nwrite write-0123456789";
    Path tokens = Files.writeString(directory.resolve("tokens"), lines);
    var own = ConfigFactory.parseMap(Map.of(TokenGuard.SETTING, tokens.toString()));
    system = ActorSystem.create(Behaviors.empty(), "roles", ConfigFactory.load(own));
    guard = new TokenGuard(system, Access::ofAdminRoutes);
  }

  @AfterEach
  void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private String ask(Route routes, String role, String path, String encoding) throws Exception {
    var request =
        HttpRequest.GET(path)
            .addHeader(RawHeader.create("Authorization", "Bearer " + role + "-0123456789"))
            .addHeader(RawHeader.create("Accept-Encoding", encoding));
    return Withholding.guard(guard, routes)
        .handler(system)
        .apply(request)
        .thenCompose(answer -> answer.entity().toStrict(60_000, system))
        .toCompletableFuture()
        .join()
        .getData()
        .utf8String();
  }

  @Test
  void explanation_quotesTheApplicationForAdminAlone() throws Exception {
    FakeNode node = new FakeNode();
    node.explanations = Explanations.troubled(2, "alice has no money");
    Route routes = BasicRoutes.of(node);

    assertThat(ask(routes, "admin", "/cluster/explain", "identity")).contains("alice");
    for (String role : new String[] {"monitor", "write"}) {
      assertThat(ask(routes, role, "/cluster/explain", "gzip"))
          .contains("replica-failed", "Only the role admin")
          .doesNotContain("alice");
    }
  }

  @Test
  void otherReports_keepOnlyWhatTheLibraryHasWritten() throws Exception {
    ObjectNode report = Reports.object().put("detail", "alice").put("term", 7);
    report.putArray("damages").addObject().put("persistenceId", "alice");
    report.putArray("problems").add("p1 fails: " + LogText.quote(new RuntimeException("alice")));
    report
        .putArray("findings")
        .addObject()
        .put("code", "node-unreachable")
        .put("text", "n3 is off");
    Route routes = complete(BasicRoutes.json(StatusCodes.OK, report));

    assertThat(ask(routes, "monitor", "/raft/storage", "identity"))
        .contains("\"term\":7", "p1 fails", "n3 is off")
        .doesNotContain("alice");
  }
}
