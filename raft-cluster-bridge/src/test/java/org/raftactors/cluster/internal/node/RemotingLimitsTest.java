package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.internal.node.RemotingConnections.Connection;
import org.raftactors.internal.support.memory.HeapShare;

class RemotingLimitsTest {

  private static final ByteString GREETING = ByteString.fromString("AKKA\1");

  private static final int HEAP = 1 << 30;
  private static final int BUDGET = HEAP / 8;

  private RemotingConnections table =
      new RemotingConnections(HEAP, HeapShare.of(HEAP / 8), 8 << 20, true);
  private final List<String> closed = new ArrayList<>();

  private static ByteString frame(int length, int bytes) {
    return ByteString.fromArray(
        ByteBuffer.allocate(4 + bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(length).array());
  }

  private Connection open(String name) {
    Connection connection = new Connection(reason -> closed.add(name));
    table.opened(connection);
    return connection;
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 0, -4, Integer.MAX_VALUE})
  void badLength_neverReachesPekko_whenTheBytesAreCutAnywhere(int length) {
    ByteString good = GREETING.concat(frame(300, 300)).concat(frame(1, 1));
    ByteString all = good.concat(frame(length, 9));
    for (int cut = 0; cut < good.size() + 4; cut++) {
      RemotingFrames frames = new RemotingFrames(300);
      ByteString first = frames.admit(all.take(cut));
      assertThat(frames.hasFrame()).isEqualTo(cut >= 309);
      assertThat(frames.unfinishedBytes()).isEqualTo(cut > 9 && cut < 309 ? cut - 9 : 0);
      assertThat(frames.refusedLength()).isEmpty();
      assertThat(first.concat(frames.admit(all.drop(cut))).toArray())
          .isEqualTo(all.take(good.size() + 3).toArray());
      assertThat(frames.refusedLength()).hasValue(length);
    }
  }

  @Test
  void silentConnections_displaceOnlyEachOther() {
    table.received(open("node"), true, 0);
    table.closed(open("probe"));
    for (int i = 0; i < RemotingConnections.MAX_NEW + 2; i++) {
      open("silent " + i);
    }
    assertThat(closed).containsExactly("silent 0", "silent 1");
  }

  @Test
  void idleConnection_givesWay_atTheLimit() {
    Connection busy = open("busy");
    for (int i = 0; i < RemotingConnections.MAX_ESTABLISHED; i++) {
      table.received(busy, true, 0);
      table.received(open("idle " + i), true, 0);
    }
    assertThat(closed).containsExactly("idle 0");
  }

  @Test
  void largeMessagesOfManyNodes_closeNoConnection_whileTheyFitTheHeap() {
    table = new RemotingConnections(HEAP, HeapShare.of(HEAP / 8), 4 * (10 << 20), true);
    for (int i = 0; i < 12; i++) {
      table.received(open("node " + i), true, 10 << 20);
    }
    assertThat(closed).isEmpty();
  }

  @Test
  void guest_closesNoConnectionThatHasSentAMessage() {
    table = new RemotingConnections(64 << 20, HeapShare.of(8 << 20), 8 << 20, false);
    for (int i = 0; i <= 256; i++) {
      table.received(open("member " + i), true, 1 << 20);
    }
    for (int i = 0; i <= 128; i++) {
      open("silent " + i);
    }
    assertThat(closed).containsExactly("silent 0");
  }

  @Test
  void smallHeap_lowersTheNumbersOfConnections() {
    table = new RemotingConnections(64 << 20, HeapShare.of(8 << 20), 8 << 20, true);
    for (int i = 0; i <= 256; i++) {
      table.received(open("idle " + i), true, 0);
    }
    for (int i = 0; i <= 128; i++) {
      open("silent " + i);
    }
    assertThat(closed).containsExactly("idle 0", "silent 0");
  }

  @Test
  void unfinishedFrames_shareOneBudget() {
    Connection stalled = open("stalled");
    Connection node = open("node");
    table.received(stalled, false, BUDGET - 10);
    table.received(node, true, 10);
    assertThat(closed).isEmpty();
    table.received(node, true, 11);
    table.received(stalled, false, BUDGET - 5);
    table.closed(stalled);
    table.received(node, true, BUDGET);
    assertThat(closed).containsExactly("stalled");
    table.received(node, true, BUDGET + 1);
    assertThat(closed).containsExactly("stalled", "node");
  }
}
