package org.raftactors.examples.operated;

import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.raftactors.admin.internal.commandline.ClientCredentials;

/** The actor systems of one test, none of which may end the JVM. */
final class Systems implements AutoCloseable {

  private static final Duration CEILING = Duration.ofMinutes(2);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String IN_ONE_JVM =
      """
      pekko.remote.artery.canonical.hostname = "127.0.0.1"
      pekko.cluster.jmx.enabled = off
      pekko.coordinated-shutdown.reason-overrides {
        "org.raftactors.cluster.RaftNode$Refused".exit-jvm = off
      }
      raft-actors.remote.shut-down-at-other-cluster = off
      """;

  private final Deque<ActorSystem<Void>> systems = new ArrayDeque<>();

  ActorSystem<Void> start(String settings) {
    var config = ConfigFactory.load(ConfigFactory.parseString(settings + "\n" + IN_ONE_JVM));
    systems.push(ActorSystem.create(Behaviors.empty(), "operated", config));
    return systems.getFirst();
  }

  static void stop(ActorSystem<?> system) {
    done(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
    done(system.getWhenTerminated());
  }

  /** Sends a request such as {@code GET /metrics}, and returns the status and the body. */
  static String ask(int port, String request) throws IOException, InterruptedException {
    String[] parts = request.split(" ", 2);
    return send(
        HTTP,
        new ClientCredentials(Map.of())
            .request(URI.create("http://127.0.0.1:" + port + parts[1]))
            .method(parts[0], HttpRequest.BodyPublishers.noBody()));
  }

  static String send(HttpClient client, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    HttpResponse<String> answer =
        client.send(request.timeout(CEILING).build(), HttpResponse.BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body();
  }

  static ConditionFactory await() {
    return Awaitility.await()
        .atMost(CEILING)
        .pollInSameThread()
        .ignoreException(ConnectException.class);
  }

  @Override
  public void close() {
    systems.forEach(Systems::stop);
  }
}
