package org.raftactors.examples.kv;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.flow.FlowControlHandler;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Large bodies that arrive slowly, in the virtual time of Netty's embedded event loop. */
class SlowBodiesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final KvLimits LIMITS = new KvLimits(20, 8 << 20, TIMEOUT, TIMEOUT, TIMEOUT);
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(
          Behaviors.empty(),
          "slow",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));

  private final BodyBudget budget = new BodyBudget(64 << 20, BodyBudget.SMALL_BYTES);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  private EmbeddedChannel beginPut() {
    ServerSettings settings = ServerSettings.create(SYSTEM.classicSystem());
    PekkoRoutes routes =
        new PekkoRoutes(SYSTEM, settings, new KvRoutes(new FakeBackend(), LIMITS), LIMITS);
    EmbeddedChannel client =
        new EmbeddedChannel(
            new FlowControlHandler(),
            new KvConnection(
                LIMITS, settings, routes, new HttpResponses(SYSTEM, settings), budget));
    client.freezeTime();
    client.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.PUT, "/kv/a"));
    return client;
  }

  private static void sendAndPause(EmbeddedChannel client, int bytes, long millis) {
    client.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[bytes])));
    client.advanceTimeBy(millis, MILLISECONDS);
    client.runPendingTasks();
  }

  @Test
  void timeout_beginsAgainWithEachMebibyte() {
    EmbeddedChannel client = beginPut();
    for (int i = 0; i < 3; i++) {
      sendAndPause(client, 1 << 20, 9_000);
    }
    assertThat(client.outboundMessages()).isEmpty();
    sendAndPause(client, 1_000, 1_000);
    assertThat(client.<HttpResponse>readOutbound().status().code()).isEqualTo(400);
  }

  @Test
  void lateBody_is503_whenOtherLargeOnesAreHeld() {
    budget.newShare().hold(1 << 20);
    EmbeddedChannel client = beginPut();
    sendAndPause(client, 100_000, 10_000);
    assertThat(client.<HttpResponse>readOutbound().status().code()).isEqualTo(503);
  }
}
