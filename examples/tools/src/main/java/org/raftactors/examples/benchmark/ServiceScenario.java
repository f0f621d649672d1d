package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.raftactors.examples.benchmark.ServiceOptions.Case;
import org.raftactors.examples.service.EtcdService;
import org.raftactors.examples.service.Host;
import org.raftactors.examples.service.MoneyService;
import org.raftactors.examples.service.Network;
import org.raftactors.examples.service.NetworkTrial;
import org.raftactors.examples.service.Priorities;
import org.raftactors.examples.service.RestateService;
import org.raftactors.examples.service.Service;
import org.raftactors.examples.service.ServiceWithLeaders;
import org.raftactors.examples.service.Starter;
import org.raftactors.examples.service.StarterService;

/**
 * The first service as its callers see it, beside etcd, Restate and other starters. Under load, the
 * systems take turns, in reverse order in every second round, and in most cases all others are
 * frozen meanwhile. The faults of the network mostly wait, so all systems get those at the same
 * time.
 */
final class ServiceScenario {

  private static final int FILL_STEP = 500_000;

  /**
   * Without a remedy, a firewall that has forgotten its connections stops a cluster for minutes.
   */
  private static final int MOST_OUTAGE_SECONDS = 20;

  private final Options options;
  private final ServiceOptions sizes;
  private final Path root;
  private final Results results;
  private final List<Starter> starters = new ArrayList<>();

  /** Kills the processes that may run. A shutdown hook may run these at any time. */
  private final List<Runnable> ends = new ArrayList<>();

  private boolean isClosed;
  private boolean moneyAddsUp = true;

  private ServiceScenario(Options options, Path root, Results results) {
    this.options = options;
    this.sizes = options.service();
    this.root = root;
    this.results = results;
  }

  static Benchmark.Run prepare(Options options, Path root, Results results) {
    ServiceScenario scenario = new ServiceScenario(options, root, results);
    return new Benchmark.Run(scenario::run, scenario::close);
  }

  /** Returns false if a wallet's money does not add up. */
  private boolean run() throws Exception {
    List<Case> faults = sizes.cases().stream().filter(Case::needsNetwork).toList();
    List<Case> loads =
        sizes.cases().stream().filter(each -> each.hasEtcd() && !each.needsNetwork()).toList();
    Optional<String> obstacle = faults.isEmpty() ? Optional.empty() : Network.obstacle();
    if (obstacle.isPresent()) {
      throw new IllegalStateException(obstacle.get());
    }
    if (sizes.etcdProgram().isEmpty() && sizes.cases().stream().anyMatch(Case::hasEtcd)) {
      System.err.println(
          "benchmark: measuring only the wallet, because etcd was not found. Install it, or name"
              + " its directory with --etcd.");
    }
    makeClassArchives();
    if (sizes.cases().contains(Case.RATES)) {
      rates();
    }
    if (!loads.isEmpty()) {
      underLoad(loads);
    }
    if (sizes.cases().contains(Case.START)) {
      starts();
    }
    if (!faults.isEmpty()) {
      onNetworks(faults);
    }
    return moneyAddsUp;
  }

  private void makeClassArchives() throws Exception {
    Map<Path, Path> archives = new HashMap<>();
    for (Starter each : sizes.starters()) {
      if (!each.hasClassArchive() && !archives.containsKey(each.checkout())) {
        System.err.println("benchmark: making the class archive of " + each.name());
        Path archive = root.resolve(each.name() + ".jsa");
        own(new StarterService(each, List.of(), 0, root)).train(archive);
        archives.put(each.checkout(), archive);
      }
      Path made = each.hasClassArchive() ? null : archives.get(each.checkout());
      starters.add(made == null ? each : each.withClassArchive(made));
    }
  }

  /** Prepares a cluster of each system. */
  private List<ServiceWithLeaders> clusters(Callable<List<? extends Host>> hosts, Path home)
      throws Exception {
    List<ServiceWithLeaders> all = new ArrayList<>();
    for (Starter starter : starters) {
      all.add(own(new StarterService(starter, hosts.call(), sizes.accounts(), home)));
    }
    Optional<Path> etcd = sizes.etcdProgram();
    if (etcd.isPresent()) {
      all.add(own(new EtcdService(etcd.get(), hosts.call(), sizes.accounts(), home)));
    }
    return all;
  }

  private static void open(Service service) throws Exception {
    System.err.println("benchmark: starting " + service.name() + ", and opening its accounts");
    service.start();
    service.openAccounts();
  }

  /** No system is frozen here, because its recovery from that could count in its rates. */
  private void rates() throws Exception {
    Path home = root.resolve("rates");
    List<MoneyService> wallets = new ArrayList<>();
    for (Starter starter : starters) {
      List<Host> hosts = Collections.nCopies(ServiceOptions.NODES, Host.LOCAL);
      wallets.add(own(new StarterService(starter, hosts, sizes.accounts(), home)));
    }
    if (sizes.besideRestate()) {
      wallets.add(own(new RestateService(ServiceOptions.restate(), sizes.accounts(), home)));
    }
    for (MoneyService wallet : wallets) {
      open(wallet);
      ServiceRates.prewarm(wallet, options.prewarmSeconds());
    }
    List<MoneyService> order = new ArrayList<>(wallets);
    for (int round = 1; round <= options.rounds(); round++) {
      results.beginRound(round);
      for (ServiceRates load : ServiceRates.MEASURED) {
        for (MoneyService wallet : order) {
          results.add(load.turn(wallet, options.warmSeconds(), options.measureSeconds()));
        }
      }
      Collections.reverse(order);
    }
    ServiceRates.MEASURED.forEach(load -> compare(load.kind(), load.figures(), wallets));
    for (MoneyService wallet : wallets) {
      countMoney(wallet, 0);
      wallet.close();
    }
  }

  private void underLoad(List<Case> cases) throws Exception {
    Priorities.obstacle()
        .ifPresent(
            failure ->
                System.err.println(
                    "benchmark: starting nodes and callers compete with the running nodes, which"
                        + " is unfair to JVMs. Run as root on Linux to avoid that. "
                        + failure));
    List<ServiceWithLeaders> clusters =
        clusters(() -> Collections.nCopies(ServiceOptions.NODES, Host.LOCAL), root);
    List<ServiceTurns> systems = clusters.stream().map(c -> new ServiceTurns(c, options)).toList();
    for (ServiceTurns system : systems) {
      open(system.service());
      if (system.service() instanceof StarterService wallet) {
        wallet.locateAccounts();
      }
      system.prewarm();
      system.service().freeze();
    }
    for (Case chosen : cases) {
      List<ServiceTurns> order = new ArrayList<>(systems);
      for (int round = 1; round <= options.rounds(); round++) {
        results.beginRound(round);
        for (ServiceTurns system : order) {
          turn(chosen, system);
        }
        Collections.reverse(order);
      }
      compare(chosen, clusters);
    }
    for (Service service : clusters) {
      service.thaw();
      countMoney(service, 0);
      service.close();
    }
  }

  private void turn(Case chosen, ServiceTurns system) throws Exception {
    Service service = system.service();
    service.thaw();
    ObjectNode figures =
        switch (chosen) {
          case LATENCY -> system.latency();
          case OVERLOAD -> system.overload();
          case DEPLOY -> system.deploy();
          case ROLL -> system.roll();
          case KILL -> system.kill();
          case RATES, START, FORGET, CUT, VANISH ->
              throw new IllegalArgumentException(chosen.word());
        };
    service.requireAllAlive();
    results.add(Results.line(chosen.word(), service.name()).setAll(figures));
    if (service instanceof StarterService wallet) {
      wallet.settleDepositsAndWithdrawals();
    }
    service.freeze();
  }

  /** Each system has a network of its own, so that the machine of its own leader can vanish. */
  private void onNetworks(List<Case> cases) throws Exception {
    List<Network> networks = new ArrayList<>();
    Callable<List<? extends Host>> machines =
        () -> {
          Network network = new Network();
          atEnd(network::close);
          networks.add(network);
          return Stream.generate(network::addMachine).limit(ServiceOptions.NODES).toList();
        };
    List<ServiceWithLeaders> clusters = clusters(machines, root.resolve("network"));
    for (Service service : clusters) {
      open(service);
    }
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      // A system that heals early does not wait, so the slowest system alone decides the length.
      List<Future<List<ObjectNode>>> running = new ArrayList<>();
      for (ServiceWithLeaders service : clusters) {
        Network network = networks.get(running.size());
        running.add(threads.submit(() -> faults(cases, network, service)));
      }
      for (Future<List<ObjectNode>> each : running) {
        each.get().forEach(results::add);
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a fault was not measured: " + e.getCause(), e);
    } finally {
      threads.shutdownNow();
    }
    cases.forEach(chosen -> compare(chosen, clusters));
    for (Service service : clusters) {
      countMoney(service, 0);
    }
  }

  private List<ObjectNode> faults(List<Case> cases, Network network, ServiceWithLeaders service)
      throws Exception {
    NetworkTrial trial = new NetworkTrial(network, service, MOST_OUTAGE_SECONDS);
    // TCP's back-off can make an outage last as long again as its cause.
    var afterCut = new NetworkTrial(network, service, MOST_OUTAGE_SECONDS + sizes.cutSeconds());
    List<ObjectNode> lines = new ArrayList<>();
    for (int round = 1; round <= options.rounds(); round++) {
      for (Case chosen : cases) {
        ObjectNode figures =
            switch (chosen) {
              case FORGET -> trial.forget();
              case CUT -> afterCut.cut(sizes.cutSeconds());
              case VANISH -> trial.vanish();
              default -> throw new IllegalArgumentException(chosen.word());
            };
        System.err.println("benchmark: " + chosen.word() + " " + service.name() + " " + figures);
        lines.add(Results.line(chosen.word(), service.name()).put("round", round).setAll(figures));
      }
    }
    return lines;
  }

  /** A single node with a long history takes turns in starting with an empty one. */
  private void starts() throws Exception {
    StarterService aged = single("long-history");
    StarterService empty = single("empty");
    fill(aged);
    aged.start();
    countMoney(aged, sizes.ids());
    aged.nodes().get(0).process().terminate();
    startAndStop(empty);
    List<Service> order = new ArrayList<>(List.of(aged, empty));
    for (int round = 1; round <= options.rounds(); round++) {
      results.beginRound(round);
      for (Service each : order) {
        results.add(Results.line(Case.START.word(), each.name()).setAll(startAndStop(each)));
      }
      Collections.reverse(order);
    }
    compare(Case.START, List.of(aged, empty));
  }

  private StarterService single(String name) throws IOException {
    Starter ours = starters.get(0);
    Starter named = new Starter(name, ours.checkout(), ours.jvm());
    return own(new StarterService(named, List.of(Host.LOCAL), sizes.accounts(), root.resolve("1")));
  }

  /** Stores deposits in the only node, which must be stopped. That is much faster without HTTP. */
  private void fill(StarterService single) throws Exception {
    List<String> jvm = new ArrayList<>(single.optionsOfFirstNode());
    jvm.add("-D" + WalletServer.ACCOUNTS + "=" + sizes.accounts());
    ServerProcess filler =
        new NodeLauncher(single.home(), single.remotingPorts(), options.partitions())
            .start(1, jvm, WalletServer.class);
    try {
      filler.await("ready", Service.PATIENCE_SECONDS);
      for (int from = 0; from < sizes.ids(); from += FILL_STEP) {
        int to = Math.min(sizes.ids(), from + FILL_STEP);
        filler.ask("fill 1024 0 " + from + " " + to, "done", Service.PATIENCE_SECONDS);
        System.err.println("benchmark: " + to + " request ids are stored");
      }
    } finally {
      filler.stop();
    }
  }

  private static ObjectNode startAndStop(Service single) throws Exception {
    long launched = System.nanoTime();
    single.start();
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    figures.put("cpu_s", ServiceTurns.cpuSeconds(single));
    figures.put("ready_s", Results.thousandths((System.nanoTime() - launched) / 1e9));
    single.nodes().get(0).process().terminate();
    return figures;
  }

  private void countMoney(Service service, long furtherCents) throws Exception {
    if (service instanceof MoneyService wallet) {
      moneyAddsUp &= results.addMoney(wallet.name(), wallet.missingCents(furtherCents));
    }
  }

  private void compare(Case chosen, List<? extends Service> services) {
    compare(chosen.word(), chosen.figures(), services);
  }

  /** Reports the medians of each system, and the ratios of each system to the last. */
  private void compare(String kind, List<String> figures, List<? extends Service> services) {
    results.beginRound(0);
    TableRatios ratios = new TableRatios(results.lines(), options.rounds());
    List<String> names = services.stream().map(Service::name).toList();
    for (String name : names) {
      ObjectNode medians = ratios.medians(kind, name, figures);
      if (kind.equals(Case.DEPLOY.word())) {
        List<JsonNode> rounds = ratios.inAllRounds(kind, name);
        medians.put("timely_share_of_all", ServiceTurns.timelyShare(rounds));
      }
      results.add(medians);
      System.err.println(TableRatios.textOfMedians(medians, figures));
    }
    String base = names.get(names.size() - 1);
    for (String name : names.subList(0, names.size() - 1)) {
      for (String figure : figures) {
        ObjectNode row = ratios.ofService(kind, figure, name, base);
        results.add(row);
        System.err.println(TableRatios.text(row, options.rounds()));
      }
    }
  }

  private <S extends Service> S own(S service) {
    atEnd(service::close);
    return service;
  }

  private synchronized void atEnd(Runnable end) {
    if (isClosed) {
      end.run();
      throw new IllegalStateException("the benchmark is ending");
    }
    ends.add(end);
  }

  private synchronized void close() {
    isClosed = true;
    ends.forEach(Runnable::run);
  }
}
