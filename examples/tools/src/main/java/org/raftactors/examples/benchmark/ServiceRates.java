package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.service.MoneyService;
import org.raftactors.examples.service.Patience;
import org.raftactors.examples.service.Request.Action;
import org.raftactors.examples.service.ServiceLoad;
import org.raftactors.examples.service.StarterService;
import org.raftactors.examples.service.Waits;

/** One closed load of the case {@code rates}, in which all requests have the same action. */
record ServiceRates(Action action, int inFlight) {

  static final List<ServiceRates> MEASURED = loads(1, 64, 512);

  private static final List<ServiceRates> WARMING = loads(4, 64, 256);

  private static List<ServiceRates> loads(Integer... inFlight) {
    return Stream.of(Action.DEPOSIT, Action.TRANSFER)
        .flatMap(action -> Stream.of(inFlight).map(each -> new ServiceRates(action, each)))
        .toList();
  }

  /** Restate's server has no JIT compiler, so it gets a third of the time, for its handlers. */
  static void prewarm(MoneyService service, int seconds) throws Exception {
    System.err.println("benchmark: warming up " + service.name());
    LongPredicate inTime =
        Callers.during(service instanceof StarterService ? seconds : seconds / 3);
    for (int step = 0; inTime.test(step); step++) {
      WARMING.get(step % WARMING.size()).turn(service, 0, 2);
    }
  }

  String kind() {
    return ProgramOptions.wordOf(action) + "-" + inFlight;
  }

  /** The figures that get medians and ratios. Under more load, a latency only shows the queue. */
  List<String> figures() {
    return action == Action.DEPOSIT && inFlight == 1
        ? List.of("ops_s", "p50_ms")
        : List.of("ops_s");
  }

  /** The time begins when no credit is on its way, and ends with the last answer or credit. */
  ObjectNode turn(MoneyService service, int warmSeconds, int seconds) throws Exception {
    ObjectNode line = Results.line(kind(), service.name());
    try (var load = new ServiceLoad(service, Patience.PATIENT, inFlight)) {
      load.sendOnly(action);
      load.offer(ServiceLoad.CLOSED, warmSeconds);
      service.awaitCredits();
      long began = System.nanoTime();
      Waits waits = load.offer(ServiceLoad.CLOSED, seconds);
      long answered = System.nanoTime();
      if (action == Action.TRANSFER) {
        service.awaitCredits();
      }
      long ended = System.nanoTime();
      line.put("ops_s", Results.thousandths(waits.rateBetween(began, ended)))
          .put("last_credit_ms", (ended - answered) / 1_000_000)
          .setAll(waits.figures());
    }
    service.requireAllAlive();
    Machine.awaitIdle(() -> ServiceTurns.cpuSeconds(service), Duration.ofSeconds(1));
    return line.without("gap_ms");
  }
}
