package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.raftactors.examples.benchmark.ServiceOptions.Case;
import org.raftactors.examples.service.Balancer;
import org.raftactors.examples.service.Node;
import org.raftactors.examples.service.Patience;
import org.raftactors.examples.service.Priorities;
import org.raftactors.examples.service.Service;
import org.raftactors.examples.service.ServiceLoad;
import org.raftactors.examples.service.ServiceWithLeaders;
import org.raftactors.examples.service.StarterService;
import org.raftactors.examples.service.Waits;

/** The turns of one running cluster on loopback. Each turn returns its figures. */
final class ServiceTurns {

  /** More new connections at once could overflow the servers' backlogs. */
  private static final int USUALLY_IN_FLIGHT = 150;

  /** Requests that hang at one node must leave room for those that show the end of a gap. */
  private static final int IN_FLIGHT_IN_RESTARTS = 800;

  static final int IN_FLIGHT_AT_CAPACITY = 192;
  private static final int WARMING_STEP_SECONDS = 2;
  private static final int DRAINING_MILLIS = 500;
  private static final int AFTER_KILL_MILLIS = 3_500;
  private static final int AFTER_ROLL_SECONDS = 3;

  /** A node that has just opened its port is slow for longer than it takes to start. */
  private static final int AFTER_DEPLOYMENT_SECONDS = 15;

  private final ServiceWithLeaders service;
  private final Options options;
  private final ServiceOptions sizes;
  private int restarted;

  ServiceTurns(ServiceWithLeaders service, Options options) {
    this.service = service;
    this.options = options;
    this.sizes = options.service();
  }

  Service service() {
    return service;
  }

  /** Raises the load in short steps, so that no long backlog arises. Etcd has no JIT compiler. */
  void prewarm() throws Exception {
    LongPredicate inTime =
        Callers.during(service instanceof StarterService ? options.prewarmSeconds() : 0);
    try (var load = new ServiceLoad(service, Patience.PATIENT, USUALLY_IN_FLIGHT)) {
      for (int step = 0; inTime.test(step); step++) {
        double share =
            Math.min(1, 0.4 + 2.0 * step * WARMING_STEP_SECONDS / options.prewarmSeconds());
        // Code for large batches that was still cold would make the capacity seem too low.
        boolean isFull = share == 1 && step % 3 == 2 && sizes.cases().contains(Case.OVERLOAD);
        double rate = isFull ? ServiceLoad.CLOSED : share * options.rate();
        Waits waits = load.offer(rate, WARMING_STEP_SECONDS);
        if (step % 5 == 0) {
          System.err.println("benchmark: warming up " + service.name() + " " + waits.figures());
        }
      }
    }
  }

  ObjectNode latency() throws Exception {
    try (var load = new ServiceLoad(service, Patience.PATIENT, USUALLY_IN_FLIGHT)) {
      load.offer((double) options.rate(), options.warmSeconds());
      double ofLoad = ownCpuSeconds();
      double ofNodes = cpuSeconds(service);
      ObjectNode figures = load.offer((double) options.rate(), options.measureSeconds()).figures();
      double scale = 1e6 / Math.max(1, figures.path("requests").asInt());
      return figures
          .put("rate", options.rate())
          .put("cpu_us", Math.round(scale * (cpuSeconds(service) - ofNodes)))
          .put("load_cpu_us", Math.round(scale * (ownCpuSeconds() - ofLoad)));
    }
  }

  ObjectNode overload() throws Exception {
    return overload(service, List.of(2, 4), options.warmSeconds(), options.measureSeconds());
  }

  /** Finds the capacity, and then offers multiples of it. */
  static ObjectNode overload(Service service, List<Integer> multiples, int warm, int measure)
      throws Exception {
    double capacity;
    try (var load = new ServiceLoad(service, Patience.PATIENT, IN_FLIGHT_AT_CAPACITY)) {
      capacity = period(load, ServiceLoad.CLOSED, warm, measure).answeredRate;
    }
    if (capacity == 0) {
      throw new IllegalStateException(service.name() + " has answered nothing within --measure");
    }
    ObjectNode figures = JsonNodeFactory.instance.objectNode().put("ops_s", Math.round(capacity));
    for (int times : multiples) {
      long before = service.tallies();
      Period period;
      try (var load = ServiceLoad.impatient(service)) {
        load.countInTallies();
        period = period(load, times * capacity, warm, measure);
      }
      long applied = settledTallies(service) - before;
      double wasted = applied == 0 ? 0 : 1 - (double) period.waits.answeredCounts() / applied;
      String suffix = "_" + times + "x";
      figures
          .put("timely" + suffix, Results.thousandths(period.answeredRate / capacity))
          .put("wasted" + suffix, Results.thousandths(wasted))
          .put("counted" + suffix, applied)
          .put("load_cores" + suffix, Results.thousandths(period.ownCores))
          .set("load" + suffix, period.waits.figures());
    }
    return figures;
  }

  private record Period(Waits waits, double answeredRate, double ownCores) {}

  /** The load does not pause after its warm-up, because the backlog belongs to an overload. */
  private static Period period(ServiceLoad load, double rate, int warm, int measure)
      throws Exception {
    double cpu = ownCpuSeconds();
    long began = System.nanoTime();
    int seconds = warm + measure;
    Waits waits = load.offer(rate, seconds);
    long from = began + TimeUnit.SECONDS.toNanos(warm);
    double answered = waits.rateBetween(from, began + TimeUnit.SECONDS.toNanos(seconds));
    return new Period(waits, answered, (ownCpuSeconds() - cpu) / seconds);
  }

  /** Returns the tallies once the service has worked off the requests of callers that have gone. */
  private static long settledTallies(Service service) throws Exception {
    long before;
    long now = service.tallies();
    do {
      before = now;
      TimeUnit.MILLISECONDS.sleep(300);
      now = service.tallies();
    } while (now != before);
    return now;
  }

  /** A starting node competes for the processors here, because this load leaves it too few. */
  ObjectNode deploy() throws Exception {
    if (restarted > 0 && restarted % ServiceOptions.NODES == 0) {
      prewarm();
    }
    try (var load = ServiceLoad.impatient(service)) {
      ObjectNode figures =
          disturb(
              load,
              options.rate(),
              waits -> {
                restart(load.balancer(), false);
                TimeUnit.SECONDS.sleep(AFTER_DEPLOYMENT_SECONDS);
              });
      return figures.put("timely_share", timelyShare(List.of(figures)));
    }
  }

  /** Returns the share of these lines' requests that succeeded within a second. */
  static double timelyShare(List<? extends JsonNode> lines) {
    double timely = lines.stream().mapToLong(line -> line.path("timely").asLong()).sum();
    long all = lines.stream().mapToLong(line -> line.path("requests").asLong()).sum();
    return Math.floor(1e4 * timely / Math.max(1, all)) / 1e4;
  }

  ObjectNode roll() throws Exception {
    try (var load = new ServiceLoad(service, Patience.PATIENT, IN_FLIGHT_IN_RESTARTS)) {
      ObjectNode figures =
          disturb(
              load,
              sizes.restartRate(),
              waits -> {
                restart(load.balancer(), true);
                TimeUnit.SECONDS.sleep(AFTER_ROLL_SECONDS);
              });
      return figures.put("idle_start", Priorities.obstacle().isEmpty());
    }
  }

  /** Restarts the nodes that have run for the longest time. */
  private void restart(Balancer balancer, boolean withSpareTime) throws Exception {
    for (int i = 0; i < sizes.restarts(); i++) {
      Node node = service.nodes().get(restarted++ % ServiceOptions.NODES);
      TimeUnit.SECONDS.sleep(1);
      balancer.remove(node);
      TimeUnit.MILLISECONDS.sleep(DRAINING_MILLIS);
      node.process().terminate();
      if (withSpareTime) {
        service.startWithSpareTime(node);
      } else {
        service.start();
      }
      balancer.add(node);
    }
  }

  /** The killed node starts again after the measurement. */
  ObjectNode kill() throws Exception {
    service.leader(); // A node's first answer to this question loads classes, which must not count.
    ObjectNode figures;
    try (var load = new ServiceLoad(service, Patience.PATIENT, IN_FLIGHT_IN_RESTARTS)) {
      figures =
          disturb(
              load,
              sizes.restartRate(),
              waits -> {
                TimeUnit.SECONDS.sleep(1);
                Node leader = service.leader();
                load.balancer().writeOff(leader);
                leader.process().kill();
                TimeUnit.MILLISECONDS.sleep(AFTER_KILL_MILLIS);
              });
    }
    service.start();
    return figures;
  }

  private ObjectNode disturb(ServiceLoad load, long rate, ServiceLoad.Event event)
      throws Exception {
    load.offer((double) rate, options.warmSeconds());
    service.requireAllAlive();
    return load.offer((double) rate, event).figures().put("rate", rate);
  }

  static double cpuSeconds(Service service) throws Exception {
    double sum = 0;
    for (Node node : service.nodes()) {
      sum += Machine.cpuSeconds(node.process().pid());
    }
    return sum;
  }

  private static double ownCpuSeconds() throws Exception {
    return Machine.cpuSeconds(ProcessHandle.current().pid());
  }
}
