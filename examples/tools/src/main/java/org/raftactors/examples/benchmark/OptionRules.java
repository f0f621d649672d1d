package org.raftactors.examples.benchmark;

import static org.raftactors.examples.ProgramOptions.wordOf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Refuses what would have no effect: a figure that was measured otherwise than the command line
 * seems to say is worse than none.
 */
final class OptionRules {

  /** Of the options that are not for every scenario, those that each knows. */
  private static final Map<Scenario, Set<String>> OWN =
      Map.of(
          Scenario.LOAD,
          Set.of(
              "--cells",
              "--mode",
              "--reads",
              "--read-level",
              "--rate",
              "--keys",
              "--absence",
              "--apply-micros",
              "--prewarm",
              "--prewarm-window",
              "--warm",
              "--measure",
              "--chart"),
          Scenario.FAILOVER,
          Set.of("--cells", "--keys", "--prewarm"),
          Scenario.RESTART,
          Set.of("--cells", "--keys", "--entries", "--class-archive"),
          Scenario.OVERLOAD,
          Set.of(
              "--cells",
              "--mode",
              "--keys",
              "--apply-micros",
              "--prewarm",
              "--prewarm-window",
              "--warm",
              "--measure",
              "--chart"),
          Scenario.REQUESTS,
          Set.of("--cells", "--keys", "--prewarm", "--prewarm-window", "--warm", "--measure"),
          Scenario.SPLIT,
          Set.of("--mebibytes", "--rate", "--prewarm", "--measure"),
          Scenario.JOIN,
          Set.of("--mebibytes", "--rate", "--prewarm", "--measure"),
          Scenario.SLEEP,
          Set.of("--prewarm", "--warm", "--measure"),
          Scenario.IDLE,
          Set.of("--warm", "--measure"));

  private static final Set<String> OF_STATE =
      Set.of(
          "--cases",
          "--cells",
          "--large-mebibytes",
          "--value-bytes",
          "--mebibytes",
          "--rate",
          "--prewarm",
          "--warm",
          "--measure");

  private static final Set<String> OF_TABLE =
      Set.of("--rows", "--peer", "--mebibytes", "--prewarm", "--warm", "--measure", "--chart");

  private static final Set<String> OF_WALLET =
      Set.of(
          "--cases",
          "--accounts",
          "--many-accounts",
          "--ids",
          "--beside-rocksdb-log",
          "--beside-forgetting",
          "--steady",
          "--steady-rounds",
          "--postgres",
          "--prewarm",
          "--warm",
          "--measure");

  private static final Set<String> OF_SERVICE =
      Set.of(
          "--cases",
          "--accounts",
          "--rate",
          "--restart-rate",
          "--restarts",
          "--cut",
          "--starter",
          "--ids",
          "--etcd",
          "--beside-restate",
          "--prewarm",
          "--warm",
          "--measure");

  private static final Set<String> OF_FEATURES =
      Set.of(
          "--rows", "--smoke", "--profile", "--accounts", "--postgres", "--prewarm", "--measure");

  /** These would make the comparisons with other systems unequal. */
  private static final Set<String> NOT_OF_TABLE =
      Set.of("--partitions", "--tls", "--sync", "--peer-command");

  private OptionRules() {}

  /** Refuses options of other scenarios, naming those that have them. */
  static void check(Scenario scenario, Set<String> given) {
    for (String name : given) {
      List<Scenario> owners =
          Arrays.stream(Scenario.values()).filter(each -> has(each, name)).toList();
      if (!owners.isEmpty() && !owners.contains(scenario)) {
        throw new IllegalArgumentException(
            name
                + " has no effect with --scenario "
                + wordOf(scenario)
                + ", only with "
                + owners.stream().map(each -> wordOf(each)).collect(Collectors.joining(", ")));
      }
    }
  }

  private static boolean has(Scenario scenario, String name) {
    if (scenario == Scenario.TABLE) {
      return OF_TABLE.contains(name);
    } else if (scenario == Scenario.WALLET) {
      return OF_WALLET.contains(name);
    } else if (scenario == Scenario.SERVICE) {
      return OF_SERVICE.contains(name);
    } else if (scenario == Scenario.FEATURES) {
      return OF_FEATURES.contains(name);
    }
    return NOT_OF_TABLE.contains(name)
        || (scenario == Scenario.STATE ? OF_STATE : OWN.getOrDefault(scenario, Set.of()))
            .contains(name);
  }

  /** Refuses combinations without effect, or that cannot work. */
  static void check(Options options, Set<String> given) {
    refuse(
        options.scenario() != Scenario.LOAD
            && options.scenario() != Scenario.REQUESTS
            && options.scenario() != Scenario.STATE
            && options.cells().size() > 1,
        "--cells may name one cell only with --scenario " + wordOf(options.scenario()));
    refuse(
        given.contains("--read-level") && options.readPercent() == 0,
        "--read-level has no effect without --reads");
    refuse(
        given.contains("--prewarm-window") && options.prewarmSeconds() == 0,
        "--prewarm-window has no effect without a --prewarm");
    boolean byClient = options.mode() == Mode.CLIENT || options.mode() == Mode.SESSION;
    refuse(
        options.reads() == Reads.TOKEN && !byClient,
        "--read-level token needs --mode client or session");
    refuse(
        options.scenario() == Scenario.OVERLOAD && !byClient,
        "--scenario overload needs --mode client or session");
    refuse(
        options.scenario().isElastic() && options.partitions() < 2,
        "--scenario " + wordOf(options.scenario()) + " needs two --partitions at least");
    refuse(
        options.scenario() == Scenario.STATE && (options.tls() || options.rate() == 0),
        "--scenario state needs a --rate above 0, and has no --tls");
    refuse(
        given.contains("--peer") && options.table().of("peers").isEmpty(),
        "--peer has no effect unless --rows has a row of the group peers");
    refuse(
        options.scenario() == Scenario.TABLE
            && given.contains("--mebibytes")
            && options.table().of("split").isEmpty(),
        "--mebibytes has no effect unless --rows has split");
    refuse(
        options.features().smoke() && given.contains("--measure"),
        "--measure has no effect with --smoke");
    if (options.scenario() == Scenario.SERVICE) {
      checkService(options, given);
    } else {
      checkWallet(options.wallet(), given);
    }
    Path chart = options.chart().getParent();
    refuse(
        chart != null && !Files.isDirectory(chart),
        "--chart is to be drawn in " + chart + ", which is not a directory");
    int largest = options.cells().stream().mapToInt(Cell::window).max().orElse(0);
    refuse(
        options.mode() == Mode.HTTP
            && Math.max(largest, options.prewarmWindow()) > HttpLoader.CONNECTIONS,
        "--mode http has a connection for each operation in flight, "
            + HttpLoader.CONNECTIONS
            + " at most");
  }

  private static void checkWallet(WalletOptions wallet, Set<String> given) {
    Cases cases = new Cases(wallet.cases(), given);
    cases.need("--many-accounts", "many");
    refuse(
        wallet.cases().contains(WalletOptions.Case.MANY)
            && wallet.manyAccounts() <= wallet.accounts(),
        "--many-accounts is " + wallet.manyAccounts() + ", but must be above --accounts");
    cases.need("--ids", "late");
    cases.need("--beside-rocksdb-log", "deposit", "transfer");

    cases.need("--beside-forgetting", "deposit", "transfer");
    cases.need("--steady", "steady");
    cases.need("--steady-rounds", "steady");
  }

  private static void checkService(Options options, Set<String> given) {
    refuse(options.rate() == 0, "--scenario service needs a --rate above 0");
    Cases cases = new Cases(options.service().cases(), given);
    cases.need("--measure", "latency", "overload", "rates");
    cases.need("--beside-restate", "rates");
    cases.need("--restarts", "deploy", "roll");
    cases.need("--cut", "cut");
    cases.need("--restart-rate", "roll", "kill");
    cases.need("--ids", "start");
    cases.need("--rate", "latency", "overload", "deploy", "roll", "kill");
    for (String option : List.of("--prewarm", "--warm")) {
      cases.need(option, "latency", "overload", "deploy", "roll", "kill", "rates");
    }
    refuse(
        given.contains("--starter") && cases.chosen().equals(List.of(ServiceOptions.Case.START)),
        "--starter has no effect if --cases has only start");
    refuse(
        given.contains("--etcd")
            && options.service().cases().stream().noneMatch(ServiceOptions.Case::hasEtcd),
        "--etcd has no effect if --cases has only start or rates");
  }

  private record Cases(List<? extends Enum<?>> chosen, Set<String> given) {
    /** Refuses a given option unless one of these cases is chosen. */
    void need(String option, String... any) {
      refuse(
          given.contains(option)
              && chosen.stream().noneMatch(each -> List.of(any).contains(wordOf(each))),
          option + " has no effect unless --cases has " + String.join(" or ", any));
    }
  }

  private static void refuse(boolean bad, String message) {
    if (bad) {
      throw new IllegalArgumentException(message);
    }
  }
}
