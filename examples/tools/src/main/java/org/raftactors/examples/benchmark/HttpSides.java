package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.benchmark.FeatureRow.Side;
import org.raftactors.examples.service.MoneyService;
import org.raftactors.examples.service.Patience;
import org.raftactors.examples.service.Request;
import org.raftactors.examples.service.Service;
import org.raftactors.examples.service.ServiceLoad;
import org.raftactors.examples.service.Waits;

/** The sides on which the launcher itself sends requests over HTTP, to all three nodes. */
final class HttpSides {

  private static final int OVERLOAD_IN_TURNS = 3;

  /** The mix of the overload runs code that deposits have left cold. */
  private static final int WARM_UP_IN_TURNS = 12;

  private HttpSides() {}

  static Side writes(Rig rig, int window) {
    return Side.of(
        ProgramOptions.wordOf(rig) + ": HTTP, " + window,
        rig,
        s -> closedLoad(s, rig, window, true, 1));
  }

  private static ObjectNode closedLoad(
      FeatureSystems s, Rig rig, int window, boolean onlyDeposits, int turns) throws Exception {
    try (var load = new ServiceLoad(audited(s, rig), Patience.PATIENT, window)) {
      if (onlyDeposits) {
        load.sendOnly(Request.Action.DEPOSIT);
      }
      long began = System.nanoTime();
      Waits waits =
          load.offer(
              ServiceLoad.CLOSED, _ -> TimeUnit.MILLISECONDS.sleep((long) turns * s.millis()));
      double rate = waits.rateBetween(began, System.nanoTime());
      ObjectNode figures = waits.figures();
      return figures
          .put("ops_s", Results.thousandths(rate))
          .put("p50_us", Math.round(1e3 * figures.path("p50_ms").asDouble()))
          .put("p99_us", Math.round(1e3 * figures.path("p99_ms").asDouble()))
          .retain("ops_s", "p50_us", "p99_us", "errors", Callers.FIRST_ERROR);
    }
  }

  static Side overload() {
    FeatureRow.Turn turn =
        s -> {
          boolean isSmoke = s.options().features().smoke();
          int seconds = s.options().measureSeconds() * (isSmoke ? 1 : OVERLOAD_IN_TURNS);
          ObjectNode figures =
              ServiceTurns.overload(audited(s, Rig.STARTER), List.of(4), isSmoke ? 0 : 1, seconds);
          // A capacity that has grown meanwhile must not flatter the share.
          double before = figures.path("ops_s").asDouble();
          double capacity = Math.max(before, mix(s, OVERLOAD_IN_TURNS).path("ops_s").asDouble());
          String remark =
              "The capacity was %s requests a second, and %s %% of the work was wasted."
                  .formatted(
                      FeatureLines.number(capacity),
                      Math.round(100 * figures.path("wasted_4x").asDouble()));
          double timely = figures.path("timely_4x").asDouble() * before;
          return figures.put("percent", 100 * timely / capacity).put(FeatureRow.REMARK, remark);
        };
    return Side.of("overload", Rig.STARTER, turn).warmedBy(s -> mix(s, WARM_UP_IN_TURNS)).rarely();
  }

  private static ObjectNode mix(FeatureSystems s, int turns) throws Exception {
    return closedLoad(s, Rig.STARTER, ServiceTurns.IN_FLIGHT_AT_CAPACITY, false, turns);
  }

  private static Service audited(FeatureSystems s, Rig rig) {
    Service service = s.service(rig);
    if (service instanceof MoneyService wallet) {
      s.auditLater(
          rig,
          "wallet",
          () -> {
            long missing = wallet.missingCents(0);
            if (missing != 0) {
              throw new IllegalStateException(missing + " cents are missing");
            }
          });
    }
    return service;
  }
}
