package org.raftactors.internal.support.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.IgnoreComplete$;
import org.apache.pekko.stream.TLSProtocol;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.support.security.TestCa.Node;

/**
 * Our engines in Pekko's TLS stage, as remoting and Pekko HTTP use them. The stage has one thread,
 * and its stack overflow ends the actor system: after either fault, no connection is served.
 */
@Tag("long")
class FuzzedTlsStageTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final int CASES = Integer.getInteger("fuzz.cases", 150);

  /** Several times the buffer of the stage. */
  private static final int LARGE = 120_000;

  private static final String SETTINGS =
      """
      pekko.jvm-exit-on-fatal-error = off
      pekko.daemonic = on
      pekko.log-dead-letters = off
      pekko.actor.default-dispatcher.fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
      """;

  private ActorSystem system;
  private Node n1;
  private Node n2;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    TestCa ca = new TestCa();
    n1 = new Node(directory, "n1", ca.issue("n1", 50), ca);
    n2 = ca.node(directory, "n2");
    system = ActorSystem.create("stage", ConfigFactory.parseString(SETTINGS));
  }

  @AfterEach
  void stop() {
    system.terminate();
  }

  private Supplier<SSLEngine> server(String kind) {
    return kind.equals("https")
        ? n1.security.httpsEngines().orElseThrow()
        : () -> n1.tls().accepting("remoting", "");
  }

  private SSLEngine client() {
    return n2.tls().connecting("remoting", "there", 1);
  }

  private static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> stage(
      Supplier<SSLEngine> engine) {
    return BidiFlow.fromFlows(
            Flow.of(ByteString.class).<TLSProtocol.SslTlsOutbound>map(TLSProtocol.SendBytes::new),
            Flow.of(TLSProtocol.SslTlsInbound.class)
                .collectType(TLSProtocol.SessionBytes.class)
                .map(TLSProtocol.SessionBytes::bytes))
        .atop(TLS.create(engine, IgnoreComplete$.MODULE$));
  }

  private static Flow<ByteString, ByteString, NotUsed> echo(Supplier<SSLEngine> server) {
    return stage(server).reversed().join(Flow.<ByteString>create());
  }

  /** Completes when the server has closed its side, which it must do without being asked. */
  private CompletionStage<?> send(Source<ByteString, ?> input, String kind) {
    return input.via(echo(server(kind))).run(system).handle((done, failure) -> true);
  }

  private static Source<ByteString, NotUsed> leftOpen(byte[] bytes) {
    return Source.single(ByteString.fromArray(bytes)).concat(Source.never());
  }

  private void assertServes(String kind, Supplier<SSLEngine> client) {
    CompletionStage<Integer> echoed =
        leftOpen(new byte[LARGE])
            .via(stage(client).join(echo(server(kind))))
            .scan(0, (sum, part) -> sum + part.size())
            .filter(sum -> sum == LARGE)
            .runWith(Sink.head(), system);
    assertThat(echoed).succeedsWithin(CEILING);
  }

  private static byte[] record(int length) {
    return ByteBuffer.allocate(LARGE).put(new byte[] {22, 3, 3}).putShort((short) length).array();
  }

  @ParameterizedTest
  @ValueSource(strings = {"remoting", "https"})
  void largeInputThatIsNoTls_endsItsConnectionOnly(String kind) {
    byte[] upload = Arrays.copyOf(new byte[] {'P', 'U', 'T', ' ', '/'}, LARGE);
    byte[] helloOfSsl2 = Arrays.copyOf(new byte[] {(byte) 0xce, 0x20, 1, 3, 3}, LARGE);
    for (byte[] input : List.of(upload, helloOfSsl2, record(20_000), record(18_709), record(-1))) {
      assertThat(send(leftOpen(input), kind)).succeedsWithin(CEILING);
    }
    assertServes(kind, this::client);
    if (kind.equals("remoting")) {
      assertThat(n1.refusals()).containsExactly("handshake", "plain-text");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"receives", "sends"})
  void refusalOfAnOpenConnection_endsOnlyThat_whileMuchDataWaits(String direction) {
    Supplier<SSLEngine> refusing = server("remoting");
    boolean sends = direction.equals("sends");
    var more = new CompletableFuture<ByteString>();
    var inChunks = Flow.of(ByteString.class).groupedWithin(8, Duration.ofMillis(20));
    var answers =
        Source.single(ByteString.fromString("x"))
            .concat(Source.completionStage(more))
            .concat(Source.never())
            .via(
                stage(sends ? refusing : this::client)
                    .join(
                        inChunks
                            .map(parts -> parts.stream().reduce(ByteString::concat).orElseThrow())
                            .via(echo(sends ? this::client : refusing))))
            .toMat(Sink.queue(), Keep.right())
            .run(system);
    assertThat(answers.pull()).succeedsWithin(CEILING);
    n1.advanceTo(11);
    more.complete(ByteString.fromArray(new byte[LARGE]));
    assertThat(answers.pull().handle((answer, failure) -> failure != null || answer.isEmpty()))
        .succeedsWithin(CEILING)
        .isEqualTo(true);
    assertThat(n1.refusals()).containsExactly("expired");
    n1.advanceTo(1);
    assertServes("remoting", this::client);
  }

  @ParameterizedTest
  @ValueSource(strings = {"remoting", "https"})
  void damagedFirstBytes_endTheirConnectionOnly(String kind) throws SSLException {
    Random random = new Random(SEED);
    ByteBuffer hello = ByteBuffer.allocate(1 << 15);
    client().wrap(ByteBuffer.allocate(0), hello);
    byte[] valid = Arrays.copyOf(hello.array(), hello.position());
    for (int i = 0; i < CASES; i++) {
      ByteString input = ByteString.fromArray(FirstBytes.damaged(valid, random));
      int cut = random.nextInt(8);
      assertThat(send(Source.from(List.of(input.take(cut), input.drop(cut))), kind))
          .as("case %d of seed %d", i, SEED)
          .succeedsWithin(CEILING);
    }
    assertServes(kind, this::client);
  }

  @Test
  void httpsEngine_servesTls12AndNegotiatesAProtocol() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new PeerCheck(n2.tls(), Set::of, (a, b) -> {})}, null);
    SSLEngine client = context.createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = new SSLParameters(null, new String[] {"TLSv1.2"});
    parameters.setApplicationProtocols(new String[] {"h2"});
    client.setSSLParameters(parameters);
    SSLEngine server = server("https").get();
    server.setHandshakeApplicationProtocolSelector((engine, offered) -> offered.get(0));
    assertThat(
            leftOpen(new byte[1])
                .via(stage(() -> client).join(echo(() -> server)))
                .runWith(Sink.head(), system))
        .succeedsWithin(CEILING);
    assertThat(server.getApplicationProtocol()).isEqualTo("h2");
  }
}
