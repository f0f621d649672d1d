package org.raftactors.examples.kv;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory that all connections together take for requests before their turn. */
class RequestHeadsTest {

  private static final String LINE = "GET / HTTP/1.1\r\n";
  private static final String LONG_HEADER = "A: " + "a".repeat(40_000);

  private final BodyBudget budget = new BodyBudget(100_000, RequestHeads.SMALL_BYTES);

  private EmbeddedChannel connection(String... reads) {
    EmbeddedChannel connection = new EmbeddedChannel();
    new RequestHeads(budget, Duration.ofDays(1))
        .addTo(connection.pipeline(), new HttpDecoderConfig().setMaxHeaderSize(64 << 10), 10_000);
    read(connection, reads);
    return connection;
  }

  private static void read(EmbeddedChannel connection, String... reads) {
    for (String text : reads) {
      connection.pipeline().fireChannelRead(Unpooled.copiedBuffer(text, ISO_8859_1));
    }
  }

  /** Returns for each decoded part whether it is a refusal. */
  private static List<Boolean> refusals(EmbeddedChannel connection) {
    List<Boolean> refusals = new ArrayList<>();
    for (HttpObject part = connection.readInbound();
        part != null;
        part = connection.readInbound()) {
      refusals.add(part.decoderResult().cause() instanceof RefusedException);
      ReferenceCountUtil.release(part);
    }
    return refusals;
  }

  @Test
  void longHead_isRefused_whileOthersHoldTheBudget() {
    EmbeddedChannel first = connection(LINE, LONG_HEADER);
    EmbeddedChannel second = connection(LINE, LONG_HEADER, "\r\n\r\n");
    assertThat(refusals(first)).isEmpty();
    assertThat(refusals(second)).containsExactly(true);
    assertThat(refusals(connection(LINE, "A: " + "a".repeat(8_000), "\r\n\r\n")))
        .containsExactly(false, false);

    first.finishAndReleaseAll();
    second.finishAndReleaseAll();
    assertThat(refusals(connection(LINE, LONG_HEADER, "\r\n\r\n"))).containsExactly(false, false);
  }

  /** The codec has seen no request that the answer could belong to. */
  @Test
  void refusalOfAnUnfinishedHead_canBeAnswered() {
    connection(LINE, LONG_HEADER);
    EmbeddedChannel refused = connection(LINE, LONG_HEADER);
    refused.writeOutbound(
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.SERVICE_UNAVAILABLE,
            Unpooled.copiedBuffer("why", ISO_8859_1)));

    StringBuilder sent = new StringBuilder();
    refused
        .outboundMessages()
        .forEach(bytes -> sent.append(((ByteBuf) bytes).toString(ISO_8859_1)));
    refused.finishAndReleaseAll();
    assertThat(sent).startsWith("HTTP/1.1 503 ").endsWith("why");
  }

  @Test
  void pipelinedRequests_endWithARefusal_whileOthersHoldTheBudget() {
    connection(LINE, LONG_HEADER);
    EmbeddedChannel greedy = connection();
    greedy.config().setAutoRead(false);
    read(greedy, (LINE + "\r\n").repeat(900));
    greedy.config().setAutoRead(true);

    assertThat(refusals(greedy)).hasSizeBetween(40, 60).containsOnlyOnce(true).endsWith(true);
  }

  @Test
  void bytesAfterAMalformedRequest_takeNothingFromTheBudget() {
    connection(LINE + "no colon\r\n\r\n", LONG_HEADER, LONG_HEADER);

    assertThat(refusals(connection(LINE, LONG_HEADER, "\r\n\r\n"))).containsExactly(false, false);
  }
}
