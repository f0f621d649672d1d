package org.raftactors.examples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.benchmark.Service.Action;
import org.raftactors.examples.benchmark.Service.Request;
import org.raftactors.examples.chaos.HttpConnection;
import org.raftactors.examples.process.NodeProcess;

class ServiceLoadTest {

  private static final long MILLI = 1_000_000;
  private static final Request READ = new Request(Action.READ, 0, 0, 0);

  private final Waits waits = new Waits();
  private final Scripted service = new Scripted();

  /** Answers without opening the connection. */
  private static final class Scripted extends Service {
    Function<Request, Integer> status = request -> 503;

    Scripted() {
      super("scripted");
      nodes.add(process(Path.of("unused"), "n1", 0, List.of(), Path.of("unused")));
    }

    @Override
    HttpConnection.Answer send(HttpConnection connection, Request request) {
      return new HttpConnection.Answer(status.apply(request), "");
    }

    @Override
    int partitionOf(int account) {
      return 0;
    }

    @Override
    int partitionsLedBy(NodeProcess node) {
      return 1;
    }

    @Override
    boolean isReady(NodeProcess node) {
      return true;
    }
  }

  @Test
  void gap_endsOnlyWithALaterWriteOfTheSamePartition() {
    waits.add(0, 15 * MILLI, 1, true);
    waits.add(10 * MILLI, 910 * MILLI, 1, true);
    waits.add(20 * MILLI, 21 * MILLI, 2, true);
    waits.add(30 * MILLI, 31 * MILLI, 1, false);
    waits.add(300 * MILLI, 310 * MILLI, 1, true);

    assertThat(waits.figures().path("gap_ms").asDouble()).isEqualTo(300);
    assertThat(waits.figures().path("slowest_ms").asDouble()).isEqualTo(900);
    assertThat(waits.figures().path("p50_ms").asDouble()).isEqualTo(10);
  }

  @Test
  void failedAttempt_isAnError_unlessItsNodeWasKilled() {
    try (var balancer = new Balancer(service)) {
      balancer.attempt(READ, waits);
      service.status =
          request -> {
            balancer.writeOff(service.nodes.get(0));
            return 0;
          };
      balancer.attempt(READ, waits);
    }

    assertThat(waits.figures().path("errors").asInt()).isEqualTo(1);
    assertThat(waits.figures().path("first_error").asText()).startsWith("503");
  }

  @Test
  void failedRequest_isRetriedWithItsId() {
    List<Request> attempts = new CopyOnWriteArrayList<>();
    service.status =
        request -> {
          attempts.add(request);
          return attempts.size() < 3 ? 504 : 200;
        };

    assertThat(ServiceLoad.forEachAccount(service, 1, Action.DEPOSIT, 5)).hasSize(1);
    assertThat(attempts).hasSize(3).containsOnly(attempts.get(0));
  }

  @Test
  void arrivals_keepTheirSchedule_whenTheSenderIsLate() {
    List<Long> times = new ArrayList<>();
    Arrivals.even(1_000, 5 * MILLI).run(due -> times.size() < 3, (i, due) -> times.add(due));

    assertThat(times).map(due -> due - times.get(0)).containsExactly(0L, MILLI, 2 * MILLI);
  }
}
