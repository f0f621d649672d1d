package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.examples.process.Folders;

/** The launcher: for each round starts nodes, measures, and lets a peer do the same. */
public final class Benchmark {

  private static final String DATA = "raft-actors-benchmark-";

  /** One round: its measurement, and the action that ends its nodes. */
  record Run(Callable<Boolean> measurement, Runnable end) {}

  /** Starts the nodes of a round in a new directory. */
  interface Start {
    Run in(Path root) throws Exception;
  }

  private Benchmark() {}

  /**
   * Runs all rounds.
   *
   * @param arguments see {@code --help}
   * @throws Exception if a node fails
   */
  public static void main(String[] arguments) throws Exception {
    if (List.of(arguments).contains("--help")) {
      System.out.print(Help.of(List.of(arguments)));
      return;
    }
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      System.err.println("benchmark: " + e.getMessage() + " (--help shows what there is)");
      System.exit(2);
      return;
    }
    if (Boolean.getBoolean("benchmark.only-check")) {
      return; // The script asks for this before it installs a peer.
    }
    System.exit(run(options, System.out) ? 0 : 1);
  }

  /** Runs all rounds; false if something failed. The results go out, everything else to stderr. */
  static boolean run(Options options, PrintStream out) throws Exception {
    Results results = new Results(out);
    boolean good =
        switch (options.scenario()) {
          case TABLE -> new Table(options, results).run();
          case WALLET ->
              inNewDirectory(options, root -> WalletScenario.prepare(options, root, results));
          case SERVICE ->
              inNewDirectory(options, root -> ServiceScenario.prepare(options, root, results));
          case FEATURES ->
              inNewDirectory(options, root -> FeatureTable.prepare(options, root, out));
          default -> rounds(options, results);
        };
    if (!options.chart().toString().isEmpty()) {
      Files.writeString(
          options.chart(),
          switch (options.scenario()) {
            case OVERLOAD -> OverloadChart.svg(results.lines());
            case TABLE -> TableChart.svg(results.lines());
            default -> Chart.svg(results.lines());
          });
    }
    return good;
  }

  private static boolean rounds(Options options, Results results) throws Exception {
    boolean good = true;
    for (int round = 1; round <= options.rounds(); round++) {
      good &= ours(options, results);
      if (!options.peerCommand().isBlank()) {
        good &= Peer.run(options, results);
      }
    }
    results.compare();
    return good;
  }

  static boolean ours(Options options, Results results) throws Exception {
    return inNewDirectory(options, root -> prepare(options, root, results));
  }

  /** Makes one measurement, and ends its nodes before it returns; false if it failed. */
  static boolean inNewDirectory(Options options, Start start) throws Exception {
    // A new directory in any case: it is deleted afterwards, and whatever else is there stays.
    Path root =
        options.dataDir().toString().isEmpty()
            ? Files.createTempDirectory(DATA)
            : Files.createTempDirectory(Files.createDirectories(options.dataDir()), DATA);
    AtomicBoolean keep = new AtomicBoolean(options.keep());
    Run run = start.in(root);
    // A hook, so that Ctrl-C cleans up as well.
    Thread cleaning = new Thread(() -> cleanUp(run, root, keep.get()));
    Runtime.getRuntime().addShutdownHook(cleaning);
    boolean good = false;
    try {
      good = run.measurement().call();
    } catch (IllegalStateException | UncheckedIOException e) {
      System.err.println("benchmark: " + e.getMessage());
    }
    keep.set(options.keep() || !good);
    if (isStillWanted(cleaning)) {
      cleanUp(run, root, keep.get());
    }
    return good;
  }

  private static Run prepare(Options options, Path root, Results results) throws Exception {
    if (options.scenario() == Scenario.STATE) {
      StateNodes nodes = new StateNodes(options, root);
      return new Run(new StateScenario(options, nodes, results)::run, nodes::kill);
    }
    BenchmarkCluster cluster = new BenchmarkCluster(options, root);
    return new Run(() -> measure(options, cluster, results), cluster::close);
  }

  /** Takes back a hook; false if the program is being ended, and the hook is at work. */
  static boolean isStillWanted(Thread hook) {
    try {
      return Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      return false;
    }
  }

  private static boolean measure(Options options, BenchmarkCluster cluster, Results results)
      throws Exception {
    return switch (options.scenario()) {
      case LOAD -> new LoadScenario(options, cluster, results).run();
      case OVERLOAD -> new OverloadScenario(options, cluster, results).run();
      case REQUESTS -> new LoadScenario(options, cluster, results).runEachRequest();

      case FAILOVER -> new FailoverScenario(options, cluster, results).run();
      case RESTART -> new RestartScenario(options, cluster, results).run();
      case SLEEP -> new SleepScenario(options, cluster, results).run();
      case SPLIT -> new ElasticScenario(options, cluster, results).split();
      case JOIN -> new ElasticScenario(options, cluster, results).join();
      case IDLE -> new IdleScenario(options, cluster, results).run();
      case STATE, TABLE, WALLET, SERVICE, FEATURES ->
          throw new IllegalArgumentException(options.scenario() + " starts its own nodes");
    };
  }

  private static void cleanUp(Run run, Path root, boolean keep) {
    run.end().run();
    if (keep) {
      System.err.println("The data and logs of the nodes are in " + root);
      return;
    }
    try {
      Folders.delete(root);
    } catch (IOException e) {
      System.err.println("benchmark: " + root + " could not be removed: " + e);
    }
  }
}
