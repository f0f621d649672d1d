package org.raftactors.internal.network.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.support.codec.ClientFrame;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.security.NodeTls;
import org.raftactors.internal.support.security.TestCa;
import org.raftactors.internal.support.security.TestCa.Node;

@Tag("long")
class TlsLinksTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";
  private static final long GROUP = 99;

  private final List<TcpLinks> all = new ArrayList<>();
  private final TestInbox<RaftPartition.Command> inbox = TestInbox.create();
  private TestCa ca;
  private Node n1;
  private Node n2;
  private TcpLinks receiver;
  private OutboundLink link;

  private TcpLinks links(@Nullable NodeTls tls) throws IOException {
    return links(tls, CEILING);
  }

  private TcpLinks links(@Nullable NodeTls tls, Duration timeout) throws IOException {
    LinkSettings settings =
        new LinkSettings(true, HOST, HOST, 0, 64 << 20, LinkSettings.LEAST_FRAME_LIMIT, timeout);
    TcpLinks made = new TcpLinks(HOST, settings, tls, task -> new Thread(task).start());
    all.add(made);
    return made;
  }

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    ca = new TestCa();
    n1 = ca.node(directory, "n1").expecting("");
    n2 = ca.node(directory, "n2").expecting("");
    receiver = links(n2.tls());
    receiver.attach(GROUP, new ReplicaId(2), inbox.getRef());
    link = (OutboundLink) links(n1.tls()).to(receiver.address());
    await().atMost(CEILING).until(() -> link.send(message(1, 2, 1)));
    await().atMost(CEILING).until(() -> !inbox.getAllReceived().isEmpty());
  }

  @AfterEach
  void close() {
    all.forEach(TcpLinks::close);
  }

  private static PeerMessage message(long from, long to, int bytes) {
    byte[] payload = new byte[bytes];
    new SplittableRandom(bytes).nextBytes(payload);
    LogEntry entry = new LogEntry(2, 7, 1, EntryKind.COMMAND, Payload.of(payload));
    return new PeerMessage(
        GROUP,
        new ReplicaId(from),
        new ReplicaId(to),
        new AppendRequest(7, new LogPosition(1, 6), List.of(entry), 0));
  }

  @Test
  void messages_arriveWholeAndInOrder() {
    List<ByteBuffer> sent = new ArrayList<>();
    for (int bytes : new int[] {1, 16_300, 16_384, 256 << 10, 3, 6 << 20, 5, 900 << 10, 7}) {
      PeerMessage message = message(1, 2, bytes);
      sent.add(PeerFrames.encode(message));
      assertThat(link.send(message)).isTrue();
    }
    List<RaftPartition.Command> arrived = new ArrayList<>();
    await()
        .atMost(CEILING)
        .until(() -> arrived.addAll(inbox.getAllReceived()) && arrived.size() >= sent.size());
    assertThat(arrived).map(each -> PeerFrames.encode((PeerMessage) each)).isEqualTo(sent);
  }

  private void assertEndsUndelivered(PeerMessage message, String reason) {
    link.send(message);
    await().atMost(CEILING).until(() -> !link.isOpen() || inbox.hasMessages());
    assertThat(inbox.hasMessages()).isFalse();
    assertThat(n2.refusals()).containsExactly(reason);
  }

  @Test
  @DisplayName("L-13: the sender of each message is checked against the link's certificate")
  void messageInTheNameOfAnotherNode_endsTheLink() {
    assertEndsUndelivered(message(3, 2, 1), "wrong-name");
  }

  @Test
  void messageForAnotherNode_isNotSent() {
    assertThat(link.send(message(1, 3, 1))).isFalse();
    assertThat(n1.refusals()).containsExactly("wrong-name");
  }

  private ReplicaLinks.Carrier carrier(TcpLinks from, Collection<String> senders) {
    receiver.receiveClientFrames(frame -> senders.add(frame.sender()));
    return await()
        .atMost(CEILING)
        .until(() -> from.carrier(receiver.address(), "n2"), Objects::nonNull);
  }

  @Test
  void clientFrameInTheNameOfAnotherNode_endsOnlyTheClientLink() {
    List<String> senders = new CopyOnWriteArrayList<>();
    ReplicaLinks.Carrier carrier = carrier(all.get(1), senders);

    carrier.send(new ClientFrame("n1", "path", "b", new byte[1]));
    carrier.send(new ClientFrame("n3", "path", "b", new byte[1]));

    await().atMost(CEILING).until(() -> !carrier.isOpen() || senders.size() == 2);
    assertThat(senders).containsExactly("n1");
    assertThat(n2.refusals()).containsExactly("wrong-name");
    assertThat(link.isOpen()).isTrue();
  }

  @Test
  void clientLink_isNotOffered_whenTheCertificateNamesAnotherNode() {
    assertThat(carrier(all.get(1), new ArrayList<>()).isOpen()).isTrue();

    assertThat(all.get(1).carrier(receiver.address(), "n3")).isNull();
    assertThat(n1.refusals()).containsExactly("wrong-name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void newCertificate_replacesAClientLinkWithoutLosingAFrame(String renewed) throws Exception {
    TcpLinks sender = links(n1.tls(), Duration.ofSeconds(12));
    Collection<String> arrived = new ConcurrentLinkedQueue<>();
    ReplicaLinks.Carrier carrier = carrier(sender, arrived);
    AtomicInteger sent = new AtomicInteger();

    ca.renew(renewed.equals("n1") ? n1 : n2, renewed);
    await()
        .atMost(CEILING)
        .pollInterval(Duration.ofMillis(5))
        .until(
            () -> {
              if (!carrier.isClosing()) {
                carrier.send(new ClientFrame("n1", "path", "b", new byte[1]));
                sent.incrementAndGet();
              }
              return !carrier.isOpen();
            });

    assertThat(carrier.isBroken()).isFalse();
    assertThat(arrived).hasSize(sent.get());
    assertThat(carrier(sender, arrived).isClosing()).isFalse();
    carrier.send(new ClientFrame("n1", "path", "b", new byte[1]));
    assertThat(carrier.isBroken()).as("after a frame that came too late").isTrue();
  }

  @Test
  void link_endsAndStaysClosed_onceTheCertificateHasExpired() {
    n2.advanceTo(11);
    assertEndsUndelivered(message(1, 2, 1), "expired");
    await()
        .atMost(CEILING)
        .until(() -> link.send(message(1, 2, 1)) || n1.refusals().contains("refused-by-peer"));
    assertThat(link.isOpen()).isFalse();
  }

  @Test
  void plainLink_isRefused_despiteTheRightToken() throws IOException {
    ReplicaLinks.Link plain = links(null).to(receiver.address());
    await().atMost(CEILING).until(() -> plain.send(message(1, 2, 1)) || !n2.refusals().isEmpty());
    assertThat(n2.refusals()).containsExactly("plain-text");
  }
}
