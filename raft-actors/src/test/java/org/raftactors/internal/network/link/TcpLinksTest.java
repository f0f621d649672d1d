package org.raftactors.internal.network.link;

import static jdk.net.ExtendedSocketOptions.TCP_KEEPCOUNT;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPIDLE;
import static jdk.net.ExtendedSocketOptions.TCP_KEEPINTERVAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.network.remoting.Congestion;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerFrames;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.internal.support.loop.SocketReader.Next;
import org.raftactors.internal.support.memory.HeapShare;

@Tag("long")
class TcpLinksTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final String HOST = "127.0.0.1";
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();
  private static final long GROUP = 99;
  private static final long PENDING = 1 << 20;
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final TestInbox<RaftPartition.Command> inbox = TestInbox.create();

  private static LinkSettings settings(Duration timeout) {
    return new LinkSettings(true, HOST, HOST, 0, PENDING, LinkSettings.LEAST_FRAME_LIMIT, timeout);
  }

  private TcpLinks links(Duration timeout) throws IOException {
    TcpLinks made = new TcpLinks(HOST, settings(timeout), null, Runnable::run);
    resources.add(made);
    return made;
  }

  private TcpLinks links() throws IOException {
    return links(Duration.ofSeconds(30));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private static PeerMessage small(long number) {
    return new PeerMessage(GROUP, ONE, TWO, new AppendAccepted(7, number));
  }

  private static PeerMessage large(long index, int bytes) {
    byte[] payload = new byte[bytes];
    Arrays.fill(payload, (byte) index);
    LogEntry entry = new LogEntry(index, 7, 1, EntryKind.COMMAND, Payload.of(payload));
    return new PeerMessage(
        GROUP, ONE, TWO, new AppendRequest(7, new LogPosition(index - 1, 6), List.of(entry), 0));
  }

  private static ByteBuffer bytes(PeerMessage message) {
    return PeerFrames.encode(message);
  }

  /** Tries until the link takes a message: one that is sent while it opens goes another way. */
  private static void awaitOpen(Callable<Boolean> sends) {
    await().atMost(CEILING).until(sends);
  }

  private static List<RaftPartition.Command> received(
      TestInbox<RaftPartition.Command> inbox, int count) {
    List<RaftPartition.Command> all = new ArrayList<>();
    await()
        .atMost(CEILING)
        .until(
            () -> {
              all.addAll(inbox.getAllReceived());
              return all.size() >= count;
            });
    return all;
  }

  @Test
  void links_takeAFreePort_whenAnotherProcessHasTheirs() throws IOException {
    int taken = links().address().port();
    var same =
        new LinkSettings(true, HOST, HOST, taken, PENDING, LinkSettings.LEAST_FRAME_LIMIT, CEILING);

    try (TcpLinks second = new TcpLinks(HOST, same, null, Runnable::run)) {
      assertThat(second.address().port()).isPositive().isNotEqualTo(taken);
    }
  }

  @Test
  void incomingLink_isClosedAlone_whenThereIsNoMemoryForItsBuffer() throws IOException {
    SocketChannel channel = SocketChannel.open();
    resources.add(channel);
    InvocationHandler withoutMemory =
        (self, method, arguments) -> {
          if (method.getName().equals("allocate")) {
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
          }
          return method.invoke(new Wire.Plain(channel), arguments);
        };
    Wire wire =
        (Wire)
            Proxy.newProxyInstance(
                Wire.class.getClassLoader(), new Class<?>[] {Wire.class}, withoutMemory);
    TcpLinks links = links();

    // The future catches the error, for which JUnit would end the whole run.
    assertThat(CompletableFuture.runAsync(() -> links.accepted(wire), Runnable::run)).isCompleted();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void link_isLost_whenTheOtherSideEnds() throws IOException {
    TcpLinks to = links();
    ReplicaLinks.Link link = links().to(to.address());
    assertThat(link.isLost()).isFalse();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    var unused = link.onLoss(() -> lost.complete(link.isLost()));
    awaitOpen(() -> link.send(small(0)));

    to.close();

    assertThat(lost).succeedsWithin(CEILING).isEqualTo(true);
  }

  @Test
  void link_isBlocked_whenItCannotBeOpened() throws IOException {
    TcpLinks to = links();
    ReplicaLinks.Link link = links().to(to.address());
    assertThat(link.isBlocked()).as("before it is needed").isFalse();
    CompletableFuture<Boolean> blockedAtLoss = new CompletableFuture<>();
    var unused = link.onLoss(() -> blockedAtLoss.complete(link.isBlocked()));
    awaitOpen(() -> link.send(small(0)));

    to.close();

    assertThat(blockedAtLoss).succeedsWithin(CEILING).isEqualTo(false);
    await().atMost(CEILING).until(() -> !link.send(small(1)) && link.isBlocked());
  }

  @Test
  void incomingLink_isGivenUpByTheOperatingSystem_afterNinetySeconds() throws IOException {
    CompletableFuture<SocketChannel> accepted = new CompletableFuture<>();
    LinkLoop.Acceptor acceptor =
        new LinkLoop.Acceptor() {
          @Override
          public boolean isWelcome(byte[] greeting) {
            return true;
          }

          @Override
          public void accepted(Wire wire) {
            accepted.complete(wire.channel());
          }
        };
    ServerSocketChannel server = ServerSocketChannel.open().bind(new InetSocketAddress(LOCAL, 0));
    LinkLoop loop = new LinkLoop(server, acceptor, settings(CEILING), null, Runnable::run);
    resources.add(loop::stop);
    new Thread(loop).start();

    try (Socket other = new Socket(LOCAL, server.socket().getLocalPort())) {
      other.getOutputStream().write(new byte[LinkGreeting.BYTES]);
      SocketChannel channel = done(accepted);
      resources.add(channel);

      assertThat(channel.socket().getKeepAlive()).as("keepalive").isTrue();
      int probing = channel.getOption(TCP_KEEPCOUNT) * channel.getOption(TCP_KEEPINTERVAL);
      assertThat(channel.getOption(TCP_KEEPIDLE) + probing).isEqualTo(90);
    }
  }

  @Test
  void resetLink_isLostOnlyUntilItOpensAgain() throws IOException {
    TcpLinks to = links();
    ReplicaLinks.Link link = links().to(to.address());
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    var unused = link.onLoss(() -> lost.complete(link.isLost()));
    awaitOpen(() -> link.send(small(0)));

    to.closeInbound();

    await().atMost(CEILING).until(() -> link.send(small(1)) && lost.isDone() && !link.isLost());
    assertThat(lost).isCompletedWithValue(true);
  }

  @Test
  void messagesFromALoop_arrive_whenTheirSenderHangs() throws Exception {
    TcpLinks to = links(Duration.ofHours(1));
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link link = links(Duration.ofHours(1)).to(to.address());
    awaitOpen(() -> link.send(small(0)));
    received(inbox, 1);
    Loops loops = new Loops(1, Thread::new);
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    resources.add(loops::stop);
    resources.add(() -> gate.complete(true));

    loops.execute(
        0,
        () -> {
          link.send(small(1));
          link.send(small(2));
          gate.join();
        });

    await().atMost(CEILING).until(loops::rescue);
    assertThat(received(inbox, 2)).containsExactly(small(1), small(2));
  }

  @Test
  void longFrame_holdsUpItsLinkButNoThread_untilThereIsRoom() throws Exception {
    LongFrames room = new LongFrames(HeapShare.of(1), Duration.ofHours(1));
    LongFramesTest.Link other = new LongFramesTest.Link();
    room.claim(other, 1, System.nanoTime());
    List<PeerMessage> arrived = new CopyOnWriteArrayList<>();
    List<PeerMessage> sent = List.of(small(1), large(2, 300 << 10), small(3));
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(LOCAL, 0));
        SocketChannel out = SocketChannel.open(server.getLocalAddress());
        SocketChannel in = server.accept()) {
      in.configureBlocking(false);
      InboundLink link =
          new InboundLink(
              new Wire.Plain(in), CEILING, 1 << 20, room, arrived::add, frame -> {}, any -> {});
      ByteBuffer[] frames = sent.stream().map(TcpLinksTest::bytes).toArray(ByteBuffer[]::new);
      new Thread(new FutureTask<>(() -> out.write(frames))).start();

      await().atMost(CEILING).until(() -> link.read() == Next.LATER);
      assertThat(arrived).containsExactly(small(1));
      room.release(other);
      await().atMost(CEILING).until(() -> link.read() != Next.LATER && arrived.size() == 3);
    }
    assertThat(arrived)
        .map(TcpLinksTest::bytes)
        .isEqualTo(sent.stream().map(TcpLinksTest::bytes).toList());
    assertThat(room.claim(other, 1, System.nanoTime())).as("the room is free again").isTrue();
  }

  @Test
  void link_staysOpen_whileTheOtherSideReadsWhatPrecedesThePing() throws Exception {
    long timeout = Duration.ofHours(1).toNanos();
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(LOCAL, 0));
        SocketChannel out = SocketChannel.open(server.getLocalAddress());
        SocketChannel in = server.accept()) {
      LongFrames room = new LongFrames(HeapShare.of(1), Duration.ZERO);
      InboundLink reader =
          new InboundLink(
              new Wire.Plain(in), Duration.ZERO, 1 << 20, room, any -> {}, any -> {}, any -> {});
      var settings = new LinkSettings(true, HOST, HOST, 0, PENDING, 1 << 20, Duration.ofHours(1));
      LinkLoop loop = new LinkLoop(server, links(), settings, null, Runnable::run);
      loop.stop();
      resources.add(loop::run); // A stopped loop only closes its selector.
      OutboundLink link =
          new OutboundLink(
              false, new LinkAddress(HOST, 1, 1, 1), loop, settings, new Congestion(() -> 0));
      var connection = new OutboundLink.Connection(new Wire.Plain(out));
      link.opening(connection, System.nanoTime() - 2 * timeout);
      assertThat(link.isSilent(connection, System.nanoTime(), timeout)).isTrue();

      out.write(bytes(large(1, 600 << 10)).limit(100));
      assertThat(reader.read()).isEqualTo(Next.WHEN_READABLE);
      out.socket().setSoTimeout((int) CEILING.toMillis());
      link.heard(connection, (byte) out.socket().getInputStream().read());

      assertThat(link.isSilent(connection, System.nanoTime(), timeout)).isFalse();
      assertThat(link.isOpen()).as("the ping itself has no answer yet").isFalse();
      assertThat(link.isSilent(connection, System.nanoTime() + 2 * timeout, timeout)).isTrue();
    }
  }

  @Test
  void openLink_mayBeSilentTenTimesAsLong_whileItsHostIsCongested() throws IOException {
    long timeout = Duration.ofHours(1).toNanos();
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(LOCAL, 0));
        SocketChannel out = SocketChannel.open(server.getLocalAddress())) {
      var settings = new LinkSettings(true, HOST, HOST, 0, PENDING, 1 << 20, Duration.ofHours(1));
      LinkLoop loop = new LinkLoop(server, links(), settings, null, Runnable::run);
      resources.add(loop::stop);
      resources.add(loop::run);
      Congestion congestion = new Congestion(() -> 0);
      var link =
          new OutboundLink(false, new LinkAddress(HOST, 1, 1, 1), loop, settings, congestion);
      var connection = new OutboundLink.Connection(new Wire.Plain(out));
      link.opening(connection, System.nanoTime());
      link.heard(connection, (byte) 0);
      congestion.answered(HOST, 0); // A slow machine may have made that answer late.
      link.heard(connection, InboundLink.STILL_READING);
      link.heard(connection, InboundLink.STILL_READING);
      long pingedAt = System.nanoTime() + timeout;
      assertThat(link.isSilent(connection, pingedAt, timeout)).isFalse();
      assertThat(link.isSilent(connection, pingedAt + 2 * timeout, timeout)).isTrue();

      link.heard(connection, InboundLink.STILL_READING);

      long heardAt = System.nanoTime();
      assertThat(link.isSilent(connection, heardAt, timeout)).isFalse();
      assertThat(link.send(small(1))).isTrue();
      assertThat(link.isSilent(connection, heardAt + 9 * timeout, timeout)).isFalse();
      assertThat(link.send(small(2))).as("the spared link takes a message").isFalse();
      assertThat(link.isSilent(connection, heardAt + 11 * timeout, timeout)).isTrue();
    }
  }

  @Test
  void idleLink_isFoundSilent_afterACheck() throws IOException {
    long second = Duration.ofSeconds(1).toNanos();
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(new InetSocketAddress(LOCAL, 0));
        SocketChannel out = SocketChannel.open(server.getLocalAddress())) {
      LinkSettings settings = settings(Duration.ofSeconds(2));
      LinkLoop loop = new LinkLoop(server, links(), settings, null, Runnable::run);
      loop.stop();
      resources.add(loop::run);
      var address = new LinkAddress(HOST, 1, 1, 1);
      var link = new OutboundLink(false, address, loop, settings, new Congestion(() -> 0));
      var connection = new OutboundLink.Connection(new Wire.Plain(out));
      long openedAt = System.nanoTime();
      link.opening(connection, openedAt);
      link.heard(connection, (byte) 0);
      assertThat(link.isSilent(connection, openedAt + second, 2 * second)).isFalse();
      assertThat(link.isSilent(connection, openedAt + 4 * second, 2 * second)).isFalse();

      link.check();

      assertThat(link.isSilent(connection, openedAt + 5 * second, 2 * second)).isFalse();
      assertThat(link.isSilent(connection, openedAt + 8 * second, 2 * second)).isTrue();
    }
  }

  @Test
  void messages_arriveWholeAndInOrder() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link link = from.to(to.address());
    List<PeerMessage> sent = new ArrayList<>();
    sent.add(small(0));
    awaitOpen(() -> link.send(small(0)));
    int[] sizes = {1, 100, (256 << 10) - 70, 256 << 10, 600 << 10, 3, 900 << 10};
    for (int i = 1; i <= 200; i++) {
      PeerMessage message = i % 10 == 0 ? large(i, sizes[i / 10 % sizes.length]) : small(i);
      sent.add(message);
      assertThat(link.send(message)).isTrue();
      if (i % 10 == 0) { // else more than the bound may wait
        assertThat(received(inbox, sent.size()).stream().map(m -> bytes((PeerMessage) m)).toList())
            .isEqualTo(sent.stream().map(TcpLinksTest::bytes).toList());
        sent.clear();
      }
    }
    assertThat(inbox.hasMessages()).isFalse();
  }

  @Test
  void concurrentSenders_doNotMixTheirMessages() throws Exception {
    TcpLinks from = links();
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link link = from.to(to.address());
    awaitOpen(() -> link.send(small(Long.MAX_VALUE)));
    received(inbox, 1);
    int senders = 4;
    int each = 3000;
    List<Thread> threads = new ArrayList<>();
    List<Boolean> refused = new CopyOnWriteArrayList<>();
    for (int sender = 0; sender < senders; sender++) {
      long base = sender * 1_000_000L;
      Thread thread =
          new Thread(
              () -> {
                for (int i = 0; i < each; i++) {
                  if (!link.send(small(base + i))) {
                    refused.add(true);
                  }
                }
              });
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(refused).isEmpty();
    long[] next = new long[senders];
    for (RaftPartition.Command command : received(inbox, senders * each)) {
      long number = ((AppendAccepted) ((PeerMessage) command).message()).matchIndex();
      int sender = (int) (number / 1_000_000);
      assertThat(number % 1_000_000).isEqualTo(next[sender]++);
    }
    assertThat(next).containsOnly(each);
  }

  private static void write(Socket socket, ByteBuffer bytes) throws IOException {
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    socket.getOutputStream().write(copy);
  }

  @Test
  void connectionWithoutTheToken_isNotHeard() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    LinkAddress address = to.address();
    try (Socket socket = new Socket(LOCAL, address.port())) {
      LinkAddress wrong =
          new LinkAddress(HOST, address.port(), address.tokenHigh(), address.tokenLow() ^ 1);
      write(socket, LinkGreeting.to(wrong));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
    ReplicaLinks.Link right = from.to(address);
    awaitOpen(() -> right.send(small(1)));
    assertThat(received(inbox, 1)).containsExactly(small(1));
  }

  @Test
  void malformedMessage_endsItsLinkOnly() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link other = from.to(to.address());
    awaitOpen(() -> other.send(small(1)));
    ByteBuffer damaged = PeerFrames.encode(small(2));
    damaged.put(20, (byte) (damaged.get(20) ^ 4));
    ByteBuffer endless = ByteBuffer.allocate(4).putInt(0, -1);
    for (ByteBuffer bytes : List.of(damaged, endless)) {
      try (Socket socket = new Socket(LOCAL, to.address().port())) {
        write(socket, LinkGreeting.to(to.address()));
        write(socket, PeerFrames.encode(small(3)));
        write(socket, bytes);
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
    assertThat(other.send(small(4))).isTrue();
    assertThat(received(inbox, 4))
        .containsExactlyInAnyOrder(small(1), small(3), small(3), small(4));
  }

  @Test
  void frameLongerThanAnyMessage_endsItsLink_beforeItsBytesArrive() throws IOException {
    TcpLinks to = links();
    try (Socket socket = new Socket(LOCAL, to.address().port())) {
      socket.setSoTimeout((int) CEILING.toMillis());
      write(socket, LinkGreeting.to(to.address()));
      write(socket, ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(0, 18 << 20));
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void largestEntry_arrives() throws IOException {
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link link = links().to(to.address());
    PeerMessage largest = large(1, 16 << 20);
    awaitOpen(() -> link.send(largest));
    assertThat(bytes((PeerMessage) received(inbox, 1).get(0))).isEqualTo(bytes(largest));
  }

  /** A node of the next release may say something new while this one waits for its upgrade. */
  @Test
  void messageTypesOfALaterRelease_areSkipped() throws IOException {
    TcpLinks to = links();
    to.attach(GROUP, TWO, inbox.getRef());
    try (Socket socket = new Socket(LOCAL, to.address().port())) {
      write(socket, LinkGreeting.to(to.address()));
      write(socket, ofType(120, small(1)));
      write(socket, PeerFrames.encode(small(2)));
      assertThat(received(inbox, 1)).containsExactly(small(2));
    }
  }

  /** The same message with another type, and a checksum that fits. */
  private static ByteBuffer ofType(int type, PeerMessage message) {
    ByteBuffer frame = PeerFrames.encode(message).order(ByteOrder.LITTLE_ENDIAN);
    int typeAt = PeerFrames.LENGTH_BYTES + 1 + 3 * Long.BYTES;
    int checksumAt = frame.limit() - Integer.BYTES;
    frame.put(typeAt, (byte) type);
    CRC32C checksum = new CRC32C();
    checksum.update(frame.duplicate().position(PeerFrames.LENGTH_BYTES).limit(checksumAt));
    return frame.putInt(checksumAt, (int) checksum.getValue());
  }

  @Test
  void messages_areDropped_forReplicasThatAreNotHere() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    TestInbox<RaftPartition.Command> later = TestInbox.create();
    to.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link link = from.to(to.address());
    awaitOpen(() -> link.send(small(1)));
    received(inbox, 1);
    to.attach(GROUP, TWO, later.getRef());
    to.detach(GROUP, TWO, inbox.getRef()); // the old one is late
    link.send(new PeerMessage(GROUP, ONE, new ReplicaId(3), new AppendAccepted(7, 2)));
    link.send(new PeerMessage(GROUP + 1, ONE, TWO, new AppendAccepted(7, 3)));
    link.send(small(4));
    assertThat(received(later, 1)).containsExactly(small(4));
    assertThat(inbox.hasMessages()).isFalse();
  }

  @Test
  void link_isReplaced_whenTheOtherSystemRestarts() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    ReplicaLinks.Link link = from.to(to.address());
    awaitOpen(() -> link.send(small(1)));
    to.close();
    await().atMost(CEILING).until(() -> !link.send(small(2)));
    TcpLinks next = links();
    next.attach(GROUP, TWO, inbox.getRef());
    ReplicaLinks.Link again = from.to(next.address());
    assertThat(again).isNotSameAs(link).isSameAs(from.to(next.address()));
    awaitOpen(() -> again.send(small(3)));
    assertThat(received(inbox, 1)).containsExactly(small(3));
  }

  @Test
  void closedLink_opensAgain_whenItIsUsed() throws IOException {
    TcpLinks from = links();
    TcpLinks to = links();
    ReplicaLinks.Link link = from.to(to.address());
    awaitOpen(() -> link.send(small(1)));
    to.closeInbound();
    await().atMost(CEILING).until(() -> !from.isOpen(to.address()));
    to.attach(GROUP, TWO, inbox.getRef());
    awaitOpen(() -> link.send(small(3)));
    assertThat(received(inbox, 1)).containsExactly(small(3));
  }

  @Test
  void stuckReceiver_costsBoundedMemoryAndIsGivenUp() throws Exception {
    TcpLinks from = links(Duration.ofSeconds(1));
    try (ServerSocket deaf = new ServerSocket(0, 1, LOCAL)) {
      LinkAddress address = new LinkAddress(HOST, deaf.getLocalPort(), 1, 2);
      OutboundLink link = (OutboundLink) from.to(address);
      AtomicLong most = new AtomicLong();
      assertThat(link.send(small(0))).isFalse();
      Socket hears = deaf.accept();
      resources.add(hears);
      assertThat(link.send(small(0))).as("before it has answered").isFalse();
      hears.getOutputStream().write(0);
      awaitOpen(() -> link.send(small(0)));
      await()
          .atMost(CEILING)
          .until(
              () -> {
                boolean sent = true;
                for (int i = 0; sent && i < 100; i++) {
                  sent = link.send(large(1, 64 << 10));
                  most.accumulateAndGet(link.pendingBytes(), Math::max);
                }
                return !sent;
              });
      assertThat(most.get()).isBetween(1L, PENDING);
    }
  }

  /** Heartbeats go another way in time, not when the link is given up. */
  @Test
  void silentLink_takesNothingUrgent_beforeItIsGivenUp() throws Exception {
    TcpLinks from = links(Duration.ofSeconds(4));
    try (ServerSocket mute = new ServerSocket(0, 1, LOCAL)) {
      OutboundLink link = (OutboundLink) from.to(new LinkAddress(HOST, mute.getLocalPort(), 1, 2));
      assertThat(link.sendPromptly(small(0))).isFalse();
      Socket hears = mute.accept();
      resources.add(hears);
      hears.getOutputStream().write(0);
      awaitOpen(() -> link.sendPromptly(small(0)));
      await().atMost(CEILING).until(() -> link.send(small(0)) && !link.sendPromptly(small(0)));
      assertThat(link.isOpen()).isTrue();
    }
  }
}
