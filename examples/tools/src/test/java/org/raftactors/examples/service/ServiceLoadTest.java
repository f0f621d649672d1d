package org.raftactors.examples.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.service.Request.Action;
import org.raftactors.fixtures.Await;

class ServiceLoadTest {

  private static final long MILLI = 1_000_000;
  private static final Request DEPOSIT = new Request(Action.DEPOSIT, 1, 5, 77);

  private final Waits waits = new Waits(account -> account);
  private final List<String> received = new CopyOnWriteArrayList<>();
  private final List<Integer> recorded = new ArrayList<>();
  private ServerSocket server;
  private Service service;
  private Balancer balancer;

  private final class Scripted extends Service {
    Scripted() {
      super("scripted", 2);
      nodes.add(new Node("n1", Host.LOCAL, server.getLocalPort(), List.of(), Path.of("unused")));
    }

    @Override
    String text(Request request, long timeoutMillis) {
      return request.id() + "\n";
    }

    @Override
    void record(Request request, Answer last) {
      recorded.add(last.status());
    }

    @Override
    long tally(Answer answer) {
      return 0;
    }

    @Override
    int partitionOf(int account) {
      return 0;
    }

    @Override
    boolean isReady(Node node) {
      return true;
    }
  }

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    service = new Scripted();
    balancer = new Balancer(service.nodes());
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  /** Answers each attempt with the next status. With 0, it waits until the caller hangs up. */
  private CompletableFuture<Void> answer(int... statuses) {
    return CompletableFuture.runAsync(
        () -> {
          for (int status : statuses) {
            try (Socket socket = server.accept()) {
              var in =
                  new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
              received.add(in.readLine());
              String head = "HTTP/1.1 " + status + " X\r\nConnection: close\r\nContent-Length: 0";
              if (status == 0) {
                assertThat(in.read()).isEqualTo(-1);
              } else {
                socket.getOutputStream().write((head + "\r\n\r\n").getBytes(ISO_8859_1));
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        },
        task -> new Thread(task).start());
  }

  private void call(Patience patience, Request request) throws IOException {
    try (var loop = new CallerLoop(service, balancer, patience)) {
      loop.run(new ServiceLoad.Listed(new ArrayDeque<>(List.of(request))), 1, waits);
    }
  }

  private void addWait(int account, Action action, long due, long ended, boolean isDecided) {
    waits.add(new Request(action, account, 1, 0), due * MILLI, ended * MILLI, isDecided);
  }

  @Test
  void gap_endsOnlyWithALaterWriteOfTheSamePartition() {
    addWait(1, Action.DEPOSIT, 0, 15, true);
    addWait(1, Action.DEPOSIT, 10, 910, true);
    addWait(2, Action.DEPOSIT, 20, 21, true);
    addWait(1, Action.READ, 30, 31, true);
    addWait(1, Action.DEPOSIT, 40, 41, false);
    addWait(1, Action.DEPOSIT, 300, 310, true);

    assertThat(waits.figures().path("gap_ms").asDouble()).isEqualTo(300);
    assertThat(waits.figures().path("slowest_ms").asDouble()).isEqualTo(900);
    assertThat(waits.figures().path("p50_ms").asDouble()).isEqualTo(10);
  }

  @Test
  void request_isTimely_ifItSucceedsWithinASecond() {
    addWait(1, Action.DEPOSIT, 0, 1_000, true);
    addWait(1, Action.DEPOSIT, 0, 1_001, true);
    addWait(1, Action.DEPOSIT, 0, 5, false);

    assertThat(waits.figures().path("requests").asInt()).isEqualTo(3);
    assertThat(waits.figures().path("timely").asInt()).isEqualTo(1);
    assertThat(waits.rateBetween(0, 2_000 * MILLI)).isEqualTo(1);
  }

  @Test
  void failedRequest_isRetriedWithItsId() throws IOException {
    var serving = answer(504, 503, 504, 200);
    call(Patience.PATIENT, DEPOSIT);
    Await.done(serving);

    assertThat(received).containsExactly("77", "77", "77", "77");
    assertThat(recorded).containsExactly(200);
    assertThat(waits.figures().path("errors").asInt()).isEqualTo(3);
    assertThat(waits.figures().path("first_error").asText()).startsWith("504");
  }

  @Test
  void failedAttempt_isNoError_ifItsNodeWasWrittenOff() throws IOException {
    balancer.any().isWrittenOff = true;
    var serving = answer(504, 200);
    call(Patience.PATIENT, DEPOSIT);
    Await.done(serving);

    assertThat(waits.figures().path("errors").asInt(-1)).isZero();
  }

  @Test
  void additionToATally_hasANewIdInEachAttempt() throws IOException {
    var serving = answer(504, 200);
    call(Patience.PATIENT, Request.of(Action.COUNT, 0, 1));
    Await.done(serving);

    assertThat(received).hasSize(2).doesNotHaveDuplicates();
    assertThat(waits.answeredCounts()).isOne();
  }

  @Test
  void impatientCaller_hangsUpAndLeavesItsWriteInDoubt() throws IOException {
    var serving = answer(0);
    call(Patience.IMPATIENT, DEPOSIT);
    Await.done(serving);

    assertThat(recorded).containsExactly(0);
    assertThat(waits.figures().path("first_error").asText()).isEqualTo("0 timed out");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "content-length: 9||balance 7",
        "Transfer-Encoding: chunked||3|bal|6|ance 7|0|A: b||"
      })
  void answer_isComplete_withItsLastByte(String lines) {
    String text = ("HTTP/1.1 409 Conflict|" + lines).replace("|", "\r\n");
    for (int length = 0; length < text.length(); length++) {
      assertThat(Answer.parse(text.substring(0, length))).isNull();
    }
    assertThat(Answer.parse(text)).isEqualTo(new Answer(409, "balance 7", false));
  }
}
