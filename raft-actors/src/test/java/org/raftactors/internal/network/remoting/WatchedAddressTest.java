package org.raftactors.internal.network.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.internal.network.remoting.WatchedAddress.Lane;
import org.raftactors.internal.support.process.RemotingSockets.Socket;

/** The rule for silent connections, in ticks of half a second. */
class WatchedAddressTest {

  private static final Set<Lane> BOTH = Set.of(Lane.values());
  private static final Set<Lane> NONE = Set.of();

  private final class TestSocket implements Socket {
    private boolean isEstablished;
    private boolean drains;

    @Override
    public boolean isEstablished() {
      return isEstablished;
    }

    @Override
    public boolean hasDrainedSince(Socket earlier) {
      return drains;
    }

    @Override
    public void reset() {
      sockets.remove(this);
    }
  }

  private final List<Socket> sockets = new ArrayList<>();
  private WatchedAddress watched = new WatchedAddress(Duration.ofMillis(500), 3);
  private boolean isUsed = true;
  private int pings;
  private long leastTicks;

  @BeforeEach
  void connect() {
    open(true);
    open(true);
    run(1, BOTH);
  }

  private TestSocket open(boolean isEstablished) {
    TestSocket socket = new TestSocket();
    socket.isEstablished = isEstablished;
    sockets.add(socket);
    return socket;
  }

  private void run(int ticks, Set<Lane> answering) {
    for (int tick = 0; tick < ticks; tick++) {
      if (isUsed) {
        watched.use();
      }
      List<Lane> lanes =
          watched.tick(watched.awaitsAnswer() ? List.copyOf(sockets) : List.of(), leastTicks);
      pings += lanes.size();
      lanes.stream().filter(answering::contains).forEach(watched::answered);
    }
  }

  private int ticksUntilReset(Set<Lane> answering) {
    int ticks = 0;
    for (; !sockets.isEmpty() && ticks < 1000; ticks++) {
      run(1, answering);
    }
    return ticks;
  }

  @Test
  void answeringAddress_getsOnePingASecondAndNoReset() {
    pings = 0;
    run(1000, BOTH);

    assertThat(sockets).hasSize(2);
    assertThat(pings).isEqualTo(500);
  }

  @Test
  void silence_endsBothConnectionsFiveTicksAfterThePing() {
    run(6, NONE);
    assertThat(sockets).hasSize(2);

    run(1, NONE);

    assertThat(sockets).isEmpty();
    assertThat(watched.resets()).isOne();
  }

  @Test
  void pausesOfTwoSeconds_causeNoReset() {
    for (int pause = 0; pause < 100; pause++) {
      run(4, NONE);
      BOTH.forEach(watched::answered);
      run(pause % 3, BOTH);
    }

    assertThat(sockets).hasSize(2);
  }

  @Test
  void pausedProcess_isResetEverMoreRarely_untilItHasBeenCalm() {
    List<Integer> times = new ArrayList<>();
    for (int round = 0; round < 4; round++) {
      times.add(ticksUntilReset(NONE));
      open(true);
      open(true);
    }
    assertThat(times).containsExactly(7, 9, 13, 13);

    run(40, BOTH);

    assertThat(ticksUntilReset(NONE)).isLessThanOrEqualTo(7);
  }

  @Test
  void longCut_endsEachAttemptEarlyAndSparesTheConnectionAfterIt() {
    ticksUntilReset(NONE);
    pings = 0;
    for (int attempt = 0; attempt < 1000; attempt++) {
      open(false);
      assertThat(ticksUntilReset(NONE)).isEqualTo(4);
    }
    assertThat(pings).isZero();
    assertThat(watched.resets()).isOne();

    TestSocket last = open(false);
    run(3, NONE);
    last.isEstablished = true;
    run(4, NONE); // The way back takes a little longer.
    run(100, BOTH);

    assertThat(sockets).containsExactly(last);
    assertThat(watched.resets()).isZero();
  }

  @Test
  void backlog_causesNoReset_whileItDrains() {
    TestSocket full = (TestSocket) sockets.get(0);
    full.drains = true;
    run(1000, NONE);
    assertThat(sockets).hasSize(2);

    full.drains = false;

    assertThat(ticksUntilReset(NONE)).isEqualTo(4);
  }

  @Test
  void backlog_causesNoReset_whileMarksArrive() {
    for (int mark = 0; mark < 100; mark++) {
      watched.marked();
      run(12, NONE);
    }
    assertThat(sockets).hasSize(2);

    assertThat(ticksUntilReset(NONE)).isOne();
  }

  @Test
  void deadControlConnection_isNoticed_whileMarksArrive() {
    for (int tick = 0; tick < 20; tick++) {
      watched.marked();
      run(1, Set.of(Lane.MESSAGES));
    }

    assertThat(sockets).isEmpty();
  }

  @Test
  void marks_endAfterAReset_untilTheNextAnswer() {
    assertThat(watched.isMarkDue(100 << 10)).isFalse();
    assertThat(watched.isMarkDue(100 << 10)).isTrue();

    ticksUntilReset(NONE);
    assertThat(watched.isMarkDue(200 << 10)).isFalse();

    open(true);
    run(4, BOTH);
    assertThat(watched.isMarkDue(200 << 10)).isTrue();
  }

  @Test
  void sharedSockets_areSparedForTheLeastTime_whileTheyConnectToo() {
    leastTicks = 40;
    open(false);
    run(42, NONE);
    assertThat(sockets).hasSize(3);

    assertThat(ticksUntilReset(NONE)).isOne();
  }

  /** The sockets are found in the third tick of the silence. */
  @ParameterizedTest
  @CsvSource({
    "40, 5, 0, 38",
    "40, 5, 10, 28",
    "40, 5, 1000, 12",
    "40, 35, 1000, 8",
    "40, 2, 1000, 41",
    "0, 5, 1000, 2"
  })
  void ownPause_shortensTheLeastTimeOfAnEarlierSilenceDownToSixSeconds(
      int least, int silentTicks, int missedTicks, int ticksLeft) {
    leastTicks = least;
    run(silentTicks, NONE);

    watched.paused(missedTicks, leastTicks);

    assertThat(ticksUntilReset(NONE)).isEqualTo(ticksLeft);
  }

  @Test
  void oneDeadConnectionOfTwo_isNoticed() {
    assertThat(ticksUntilReset(Set.of(Lane.MESSAGES))).isEqualTo(7);
  }

  @Test
  void workingConnection_isSpared_whileTheOtherHasYetToConnect() {
    sockets.remove(1);

    run(1000, Set.of(Lane.MESSAGES));

    assertThat(sockets).hasSize(1);
  }

  /**
   * Two more ticks pass before the silence counts: one sends the ping, and one finds the socket.
   */
  @ParameterizedTest
  @CsvSource({"500, 12", "700, 9", "750, 8", "1000, 6", "5000, 4"})
  void processThatHasNeverAnswered_getsSixSecondsOrTheUsualTicks(int tickMillis, int ticks) {
    watched = new WatchedAddress(Duration.ofMillis(tickMillis), 3);

    assertThat(ticksUntilReset(NONE)).isEqualTo(2 + ticks);
  }

  @ParameterizedTest
  @CsvSource({"500, 12", "750, 8", "1000, 6", "5000, 4"})
  void recurringSilence_getsSixSecondsOrTheUsualTicks(int tickMillis, int ticks) {
    watched = new WatchedAddress(Duration.ofMillis(tickMillis), 3);
    run(10, BOTH);
    for (int round = 0; round < 4; round++) {
      ticksUntilReset(NONE);
      open(true);
      open(true);
    }

    assertThat(ticksUntilReset(NONE)).isEqualTo(1 + ticks);
  }

  @ParameterizedTest
  @CsvSource({"500, 12", "750, 8"})
  void lastMark_sparesASilentConnection_forSixSeconds(int tickMillis, int ticks) {
    watched = new WatchedAddress(Duration.ofMillis(tickMillis), 3);
    run(10, BOTH);
    watched.marked();

    assertThat(ticksUntilReset(NONE)).isEqualTo(1 + ticks);
  }

  @Test
  void clientThatDiesAfterItsLastRequest_isResetAndThenForgotten() {
    isUsed = false;
    run(25, BOTH);
    assertThat(pings).isEqualTo(3);

    assertThat(ticksUntilReset(NONE)).isLessThanOrEqualTo(15);
    assertThat(watched.isForgotten()).isFalse();
    run(30, NONE);
    assertThat(watched.isForgotten()).isTrue();
  }
}
