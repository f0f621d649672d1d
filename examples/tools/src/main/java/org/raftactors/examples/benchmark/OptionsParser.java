package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.ProgramOptions.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options of the benchmark, and the defaults that depend on its scenario. */
@Command(name = "benchmark")
final class OptionsParser {

  enum Switch {
    ON,
    OFF
  }

  /** The seconds of a measurement whose rate does not depend on whether a compaction ran in it. */
  private static final int WITH_COMPACTIONS = 60;

  @Option(names = "--scenario", paramLabel = "NAME")
  Scenario scenario = Scenario.LOAD;

  @Option(names = "--cells", paramLabel = "LIST")
  @Nullable String cells;

  @Option(names = "--mode", paramLabel = "MODE")
  Mode mode = Mode.EMBEDDED;

  @Option(names = "--reads", paramLabel = "PERCENT")
  @Range(min = 0, max = 100)
  int reads;

  @Option(names = "--read-level", paramLabel = "LEVEL")
  Reads readLevel = Reads.LINEARIZABLE;

  @Option(names = "--rate", paramLabel = "N")
  @Range(min = 0, max = 10_000_000)
  int rate;

  @Option(names = "--partitions", paramLabel = "N")
  @Range(min = 1, max = 100_000)
  int partitions = 1;

  @Option(names = "--keys", paramLabel = "N")
  @Range(min = 0, max = 10_000_000)
  int keys;

  @Option(names = "--apply-micros", paramLabel = "N")
  @Range(min = 0, max = 1_000_000)
  int applyMicros;

  @Option(names = "--absence")
  boolean absence;

  @Option(names = "--entries", paramLabel = "N")
  @Range(min = 1, max = 99_999_999)
  int entries = 1_000_000;

  @Option(names = "--mebibytes", paramLabel = "N")
  @Range(min = 1, max = 1_000_000)
  int mebibytes;

  @Option(names = "--cases", paramLabel = "LIST")
  String cases = "rates,split,sleep,large,transfers";

  @Option(names = "--large-mebibytes", paramLabel = "N")
  @Range(min = 10, max = 1_000_000)
  int largeMebibytes = 10_240;

  @Option(names = "--value-bytes", paramLabel = "N")
  @Range(min = 16, max = 65_536)
  int valueBytes = 4_096;

  @Option(names = "--accounts", paramLabel = "N")
  @Range(min = 2, max = 100_000_000)
  int accounts = 100_000;

  @Option(names = "--many-accounts", paramLabel = "N")
  @Range(min = 2, max = 100_000_000)
  int manyAccounts = 5_000_000;

  @Option(names = "--ids", paramLabel = "N")
  @Range(min = 1, max = 100_000_000)
  int ids = 5_000_000;

  @Option(names = "--beside-rocksdb-log")
  boolean besideRocksDbLog;

  @Option(names = "--beside-forgetting")
  boolean besideForgetting;

  @Option(names = "--beside-restate")
  boolean besideRestate;

  @Option(names = "--steady", paramLabel = "SECONDS")
  @Range(min = 1, max = 3600)
  int steady = WITH_COMPACTIONS;

  @Option(names = "--steady-rounds", paramLabel = "N")
  @Range(min = 1, max = 100)
  int steadyRounds = 1;

  @Option(names = "--restart-rate", paramLabel = "N")
  @Range(min = 1, max = 100_000)
  int restartRate = 200;

  @Option(names = "--restarts", paramLabel = "N")
  @Range(min = 1, max = ServiceOptions.NODES)
  int restarts = ServiceOptions.NODES;

  @Option(names = "--cut", paramLabel = "SECONDS")
  @Range(min = 1, max = 240)
  int cut = 60;

  @Option(names = "--starter", paramLabel = "NAME=LIST")
  List<String> starters = new ArrayList<>();

  @Option(names = "--etcd", paramLabel = "DIR")
  @Nullable Path etcd;

  @Option(names = "--postgres", paramLabel = "DIR")
  @Nullable Path postgres;

  @Option(names = "--class-archive")
  boolean classArchive;

  @Option(names = "--tls")
  boolean tls;

  @Option(names = "--sync", paramLabel = "on|off")
  Switch sync = Switch.ON;

  @Option(names = "--prewarm", paramLabel = "SECONDS")
  @Range(min = 0, max = 3600)
  int prewarm = 45;

  @Option(names = "--prewarm-window", paramLabel = "N")
  @Range(min = 1, max = 1_000_000)
  int prewarmWindow = 256;

  @Option(names = "--warm", paramLabel = "SECONDS")
  @Range(min = 0, max = 3600)
  int warm = 10;

  @Option(names = "--measure", paramLabel = "SECONDS")
  @Range(min = 1, max = 3600)
  int measure = 15;

  @Option(names = "--rounds", paramLabel = "N")
  @Range(min = 1, max = 100)
  int rounds = 1;

  @Option(names = "--peer-command", paramLabel = "COMMAND")
  String peerCommand = "";

  @Option(names = "--peer", paramLabel = "NAME=COMMAND")
  List<String> peers = new ArrayList<>();

  @Option(names = "--rows", paramLabel = "LIST")
  String rows = "peers,etcd,partitions,split";

  @Option(names = "--smoke")
  boolean smoke;

  @Option(names = "--profile", paramLabel = "DIR")
  @Nullable Path profile;

  @Option(names = "--chart", paramLabel = "FILE")
  @Nullable Path chart;

  @Option(names = "--data-dir", paramLabel = "DIR")
  @Nullable Path dataDir;

  @Option(names = "--keep")
  boolean keep;

  private final List<String> jvm = new ArrayList<>();
  private final Set<String> given = new LinkedHashSet<>();

  private OptionsParser() {}

  static Options parse(List<String> arguments) {
    return parse(arguments, List.of());
  }

  /** The JVM options of another run can have any form, and so are not read as arguments. */
  static Options parse(List<String> arguments, List<String> inheritedJvmOptions) {
    OptionsParser parser = new OptionsParser();
    parser.jvm.addAll(inheritedJvmOptions);
    Predicate<String> ofJvm = name -> name.startsWith("-D") || name.startsWith("-X");
    arguments.stream().filter(ofJvm).forEach(parser.jvm::add);
    parser.given.addAll(
        ProgramOptions.parse(parser, arguments.stream().filter(ofJvm.negate()).toList()));
    return parser.options();
  }

  static String help() {
    return ProgramOptions.help(new OptionsParser(), Options.class);
  }

  private Options options() {
    OptionRules.check(scenario, given);
    if (scenario.isElastic()) {
      elasticDefaults();
    } else if (scenario == Scenario.STATE) {
      stateDefaults();
    } else if (scenario == Scenario.TABLE) {
      tableDefaults();
    } else if (scenario == Scenario.WALLET) {
      walletDefaults();
    } else if (scenario == Scenario.SERVICE) {
      serviceDefaults();
    } else if (scenario == Scenario.FEATURES) {
      featuresDefaults();
    } else if (scenario == Scenario.LOAD && !given.contains("--measure")) {
      measure = WITH_COMPACTIONS;
    }
    Options options = build();
    OptionRules.check(options, given);
    return options;
  }

  private void elasticDefaults() {
    boolean joins = scenario == Scenario.JOIN;
    if (!given.contains("--partitions")) {
      partitions = joins ? 16 : 4;
    }
    if (!given.contains("--mebibytes")) {
      mebibytes = joins ? 1_024 : 100;
    }
    if (!given.contains("--rate")) {
      rate = 1_000;
    }
    if (joins) { // the small log of the ballast must not take the place of its snapshots
      jvm.add(0, "-Draft-actors.partition.log-kept-entries=1");
    }
  }

  /** The scenario has many measurements, so each is short. */
  private void stateDefaults() {
    partitions = given.contains("--partitions") ? partitions : 10_000;
    mebibytes = given.contains("--mebibytes") ? mebibytes : 100;
    rate = given.contains("--rate") ? rate : 500;
    prewarm = given.contains("--prewarm") ? prewarm : 20;
    warm = given.contains("--warm") ? warm : 2;
    measure = given.contains("--measure") ? measure : 6;
    if (jvm.stream().noneMatch(OptionsParser::isCollector)) {
      jvm.add("-XX:+UseParallelGC"); // as kv-node does
    }
  }

  private void walletDefaults() {
    cases = given.contains("--cases") ? cases : WalletOptions.ALL_CASES;
    rounds = given.contains("--rounds") ? rounds : 3;
    prewarm = given.contains("--prewarm") ? prewarm : 60;
    warm = given.contains("--warm") ? warm : 2;
    measure = given.contains("--measure") ? measure : 6;
    addNodeOptions();
  }

  private void serviceDefaults() {
    cases = given.contains("--cases") ? cases : ServiceOptions.USUAL_CASES;
    if (!given.contains(
        "--accounts")) { // The 512 requests of rates should rarely share an account.
      accounts = List.of(cases.split(",", -1)).contains("rates") ? 5_000 : 1_000;
    }
    rate = given.contains("--rate") ? rate : 1_000;
    rounds = given.contains("--rounds") ? rounds : 3;
    prewarm = given.contains("--prewarm") ? prewarm : 120;
    warm = given.contains("--warm") ? warm : 2;
  }

  private void featuresDefaults() {
    rows = given.contains("--rows") ? rows : FeatureOptions.ALL_ROWS;
    rounds = given.contains("--rounds") ? rounds : smoke ? 1 : 3;
    prewarm = given.contains("--prewarm") ? prewarm : smoke ? 0 : 25;
    measure = given.contains("--measure") ? measure : 1;
    if (profile != null) { // Otherwise the recorder blames the nearest safepoint.
      jvm.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:+DebugNonSafepoints"));
    }
    addNodeOptions();
  }

  private void tableDefaults() {
    rounds = given.contains("--rounds") ? rounds : 3;
    mebibytes = given.contains("--mebibytes") ? mebibytes : 100;
    warm = given.contains("--warm") ? warm : 3;
    prewarm = given.contains("--prewarm") ? prewarm : 60;
    measure = given.contains("--measure") ? measure : WITH_COMPACTIONS;
    addNodeOptions();
  }

  /** The script names the JVM options of bin/lib/node-options.sh. Those of the command line win. */
  private void addNodeOptions() {
    boolean hasCollector = jvm.stream().anyMatch(OptionsParser::isCollector);
    jvm.addAll(
        0,
        Stream.of(System.getProperty("benchmark.node-options", "").split(" ", -1))
            .filter(option -> !option.isEmpty() && !(hasCollector && isCollector(option)))
            .toList());
  }

  static boolean isCollector(String option) {
    return option.matches("-XX:\\+Use.*GC");
  }

  /** Returns the chosen cases in the order of their constants, or none in another scenario. */
  private <C extends Enum<C>> List<C> casesOf(Scenario owner, C[] all) {
    List<String> known = Stream.of(all).map(ProgramOptions::wordOf).toList();
    List<String> words = scenario == owner ? List.of(cases.split(",", -1)) : List.of();
    for (String word : words) {
      if (!known.contains(word)) {
        throw new IllegalArgumentException(
            "--cases has '%s', but the scenario %s has %s"
                .formatted(word, ProgramOptions.wordOf(owner), String.join(",", known)));
      }
    }
    return Stream.of(all).filter(each -> words.contains(ProgramOptions.wordOf(each))).toList();
  }

  private WalletOptions wallet() {
    return new WalletOptions(
        casesOf(Scenario.WALLET, WalletOptions.Case.values()),
        accounts,
        manyAccounts,
        ids,
        besideRocksDbLog,
        besideForgetting,
        steady,
        steadyRounds,
        postgres);
  }

  private FeatureOptions features() {
    return new FeatureOptions(
        scenario == Scenario.FEATURES ? FeatureOptions.choose(rows) : List.of(),
        smoke,
        profile == null ? null : profile.toAbsolutePath());
  }

  private void addSettings() {
    if (jvm.stream().noneMatch(option -> option.startsWith("-Xmx"))) {
      jvm.add("-Xmx1g");
    }
    if (sync == Switch.OFF) {
      jvm.add("-Draft-actors.persistence.rocksdb.store.sync=off");
    }
    if (scenario == Scenario.OVERLOAD) {
      jvm.add(0, "-XX:MaxHeapFreeRatio=100"); // measuring the live heap must not shrink it
    }
    if (applyMicros > 0) {
      jvm.add(
          0,
          "-Draft-actors.partition.state-machine-dispatcher=pekko.actor.default-blocking-io-dispatcher");
    }
    if (scenario == Scenario.REQUESTS || readLevel == Reads.LEASE) {
      jvm.add(0, "-Draft-actors.partition.lease-reads=on");
    }
  }

  private Options build() {
    addSettings();
    if (scenario == Scenario.REQUESTS
        || (scenario == Scenario.OVERLOAD && !given.contains("--mode"))) {
      mode = Mode.CLIENT;
    }
    return new Options(
        scenario,
        Cell.parse(cells == null ? scenario.cells() : cells),
        mode,
        reads,
        readLevel,
        rate,
        partitions,
        keys,
        applyMicros,
        absence,
        entries,
        mebibytes,
        new StateOptions(
            scenario == Scenario.STATE ? StateOptions.cases(cases) : List.of(),
            largeMebibytes,
            valueBytes),
        scenario == Scenario.FEATURES
            ? new TableOptions(List.of(), Map.of())
            : TableOptions.parse(rows, peers),
        wallet(),
        new ServiceOptions(
            casesOf(Scenario.SERVICE, ServiceOptions.Case.values()),
            ServiceOptions.starters(starters, jvm),
            accounts,
            restartRate,
            restarts,
            cut,
            ids,
            etcd,
            besideRestate),
        features(),
        classArchive,
        tls,
        sync == Switch.ON,
        prewarm,
        prewarmWindow,
        warm,
        measure,
        rounds,
        peerCommand,
        chart == null ? Path.of("") : chart.toAbsolutePath(),
        dataDir == null ? Path.of("") : dataDir.toAbsolutePath(),
        keep,
        jvm);
  }
}
