package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.raftactors.examples.benchmark.ServiceOptions.Case;
import org.raftactors.examples.process.NodeProcess;

/**
 * The first service as its callers see it, beside etcd: at a moderate load, through a rolling
 * restart, and after a kill. Both systems stay up and take turns, in reverse order in every second
 * round. Afterwards, a single node with a long history takes turns in starting with an empty one.
 */
final class ServiceScenario {

  /** More new connections at once could overflow the servers' backlogs. */
  private static final int USUALLY_IN_FLIGHT = 150;

  /** Requests that hang at one node must leave room for those that show the end of a gap. */
  private static final int IN_FLIGHT_IN_RESTARTS = 800;

  private static final int WARMING_STEP_SECONDS = 2;
  private static final int MOST_SETTLING_SECONDS = 3;
  private static final int DRAINING_MILLIS = 500;
  private static final int AFTER_KILL_MILLIS = 3_500;

  private final Options options;
  private final ServiceOptions sizes;
  private final Results results;
  private final StarterService wallet;
  private final StarterService aged;
  private final StarterService empty;
  private final List<Service> clusters = new ArrayList<>();

  private ServiceScenario(Options options, Path root, Results results) {
    this.options = options;
    this.sizes = options.service();
    this.results = results;
    wallet = new StarterService(Results.OURS, 3, options, root);
    aged = new StarterService("long-history", 1, options, root);
    empty = new StarterService("empty", 1, options, root);
    clusters.add(wallet);
    EtcdService.find(sizes.etcd()).ifPresent(found -> clusters.add(new EtcdService(found, root)));
  }

  static Benchmark.Run prepare(Options options, Path root, Results results) {
    ServiceScenario scenario = new ServiceScenario(options, root, results);
    return new Benchmark.Run(scenario::run, scenario::close);
  }

  /** Returns false if the wallet's money does not add up. */
  private boolean run() throws Exception {
    wallet.makeClassArchive();
    boolean good = true;
    List<Case> loads = sizes.cases().stream().filter(each -> each != Case.START).toList();
    if (!loads.isEmpty()) {
      startClusters();
      for (Case each : loads) {
        rounds(each, clusters);
      }
      good = results.addMoney(wallet.name, wallet.missingCents());
      clusters.forEach(Service::close);
    }
    if (sizes.cases().contains(Case.START)) {
      aged.fill(sizes.ids());
      aged.start();
      good &= results.addMoney(aged.name, aged.missingCents());
      aged.nodes.get(0).terminate();
      startAndStop(empty);
      rounds(Case.START, List.of(aged, empty));
    }
    return good;
  }

  private void startClusters() throws Exception {
    if (clusters.size() == 1) {
      System.err.println(
          "benchmark: measuring only the wallet, because etcd was not found. Install it, or name"
              + " its directory with --etcd.");
    }
    for (Service service : clusters) {
      System.err.println("benchmark: starting " + service.name + ", and opening its accounts");
      service.start();
      ServiceLoad.forEachAccount(
          service, sizes.accounts(), Service.Action.DEPOSIT, Bank.OPENING_CENTS);
    }
    wallet.locateAccounts();
    prewarm();
  }

  /** Raises the load in short steps, so that no long backlog arises. Etcd has no JIT compiler. */
  private void prewarm() throws Exception {
    LongPredicate inTime = Callers.during(options.prewarmSeconds());
    try (var load = new ServiceLoad(wallet, sizes.accounts(), USUALLY_IN_FLIGHT)) {
      for (int step = 0; inTime.test(step); step++) {
        double share =
            Math.min(1, 0.4 + 2.0 * step * WARMING_STEP_SECONDS / options.prewarmSeconds());
        ObjectNode figures = load.offer(share * options.rate(), WARMING_STEP_SECONDS);
        if (step % 5 == 0) {
          System.err.println("benchmark: warming up " + figures);
        }
      }
    }
  }

  private void rounds(Case chosen, List<Service> services) throws Exception {
    List<Service> turns = new ArrayList<>(services);
    for (int round = 1; round <= options.rounds(); round++) {
      results.beginRound(round);
      for (Service service : turns) {
        ObjectNode figures =
            switch (chosen) {
              case LATENCY -> latency(service);
              case ROLL -> disturb(service, balancer -> roll(service, balancer));
              case KILL -> kill(service);
              case START -> startAndStop(service);
            };
        results.add(Results.line(chosen.word(), service.name).setAll(figures));
        if (services.size() > 1 && chosen != Case.START) {
          Machine.awaitIdle(service::cpuSeconds, MOST_SETTLING_SECONDS);
        }
      }
      Collections.reverse(turns);
    }
    results.beginRound(0);
    compare(chosen, services.stream().map(service -> service.name).toList());
  }

  private ObjectNode latency(Service service) throws Exception {
    try (var load = new ServiceLoad(service, sizes.accounts(), USUALLY_IN_FLIGHT)) {
      load.offer((double) options.rate(), options.warmSeconds());
      long self = ProcessHandle.current().pid();
      double ofLoad = Machine.cpuSeconds(self);
      double ofNodes = service.cpuSeconds();
      ObjectNode figures = load.offer((double) options.rate(), options.measureSeconds());
      service.requireAllAlive();
      double scale = 1e6 / Math.max(1, figures.path("requests").asInt());
      return figures
          .put("rate", options.rate())
          .put("cpu_us", Math.round(scale * (service.cpuSeconds() - ofNodes)))
          .put("load_cpu_us", Math.round(scale * (Machine.cpuSeconds(self) - ofLoad)));
    }
  }

  private ObjectNode disturb(Service service, ServiceLoad.Event event) throws Exception {
    try (var load = new ServiceLoad(service, sizes.accounts(), IN_FLIGHT_IN_RESTARTS)) {
      load.offer(sizes.restartRate(), options.warmSeconds());
      service.requireAllAlive();
      return load.offer(sizes.restartRate(), event).put("rate", sizes.restartRate());
    }
  }

  private static void roll(Service service, Balancer balancer) throws Exception {
    for (NodeProcess node : service.nodes) {
      TimeUnit.SECONDS.sleep(1);
      balancer.remove(node);
      TimeUnit.MILLISECONDS.sleep(DRAINING_MILLIS);
      node.terminate();
      service.start();
      balancer.add(node);
    }
    TimeUnit.SECONDS.sleep(3);
  }

  /** The killed node starts again after the measurement. */
  private ObjectNode kill(Service service) throws Exception {
    service.leader(); // A node's first answer to this question loads classes, which must not count.
    ObjectNode figures =
        disturb(
            service,
            balancer -> {
              TimeUnit.SECONDS.sleep(1);
              NodeProcess leader = service.leader();
              balancer.writeOff(leader);
              leader.kill();
              TimeUnit.MILLISECONDS.sleep(AFTER_KILL_MILLIS);
            });
    service.start();
    return figures;
  }

  private static ObjectNode startAndStop(Service single) throws Exception {
    long launched = System.nanoTime();
    single.start();
    ObjectNode figures = JsonNodeFactory.instance.objectNode().put("cpu_s", single.cpuSeconds());
    figures.put("ready_s", Results.thousandths((System.nanoTime() - launched) / 1e9));
    single.nodes.get(0).terminate();
    return figures;
  }

  private void compare(Case chosen, List<String> names) {
    TableRatios ratios = new TableRatios(results.lines(), options.rounds());
    names.forEach(name -> results.add(ratios.medians(chosen.word(), name, chosen.figures())));
    if (names.size() > 1) {
      for (String figure : chosen.figures()) {
        ObjectNode row = ratios.ofService(chosen.word(), figure, names.get(0), names.get(1));
        results.add(row);
        System.err.println(TableRatios.text(row, options.rounds()));
      }
    }
  }

  private void close() {
    clusters.forEach(Service::close);
    aged.close();
    empty.close();
  }
}
