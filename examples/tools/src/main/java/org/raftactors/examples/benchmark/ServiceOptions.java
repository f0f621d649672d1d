package org.raftactors.examples.benchmark;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.service.EtcdService;
import org.raftactors.examples.service.NetworkTrial;
import org.raftactors.examples.service.RestateService;
import org.raftactors.examples.service.Starter;

/**
 * The options that only the scenario {@code service} has.
 *
 * @param cases the chosen cases, in the order of their constants
 * @param starters this checkout's starter project, and then those that it is compared with
 * @param accounts the number of the wallet's accounts, and of etcd's keys
 * @param restartRate the requests a second in the cases {@code roll} and {@code kill}
 * @param restarts the number of nodes that a round of {@code deploy} or {@code roll} restarts
 * @param cutSeconds the length of the fault in the case {@code cut}
 * @param ids the number of request ids in the case {@code start}
 * @param etcd the directory with etcd's program, or null to search for it
 * @param besideRestate true if Restate takes part in the case {@code rates}
 */
record ServiceOptions(
    List<Case> cases,
    List<Starter> starters,
    int accounts,
    int restartRate,
    int restarts,
    int cutSeconds,
    int ids,
    @Nullable Path etcd,
    boolean besideRestate) {

  static final String USUAL_CASES = "latency,overload,deploy,roll,kill,start";
  static final int NODES = 3;

  /** The restarts come late, because they lose the work of the JIT compilers. */
  enum Case {
    LATENCY,
    OVERLOAD,
    DEPLOY,
    ROLL,
    KILL,
    START,
    FORGET,
    CUT,
    VANISH,
    RATES;

    String word() {
      return ProgramOptions.wordOf(this);
    }

    boolean hasEtcd() {
      return this != START && this != RATES;
    }

    boolean needsNetwork() {
      return this == FORGET || this == CUT || this == VANISH;
    }

    /** The figures that get medians and ratios. */
    List<String> figures() {
      return switch (this) {
        case LATENCY -> List.of("p50_ms", "p99_ms", "cpu_us");
        case OVERLOAD -> List.of("ops_s", "timely_2x", "timely_4x", "wasted_2x", "wasted_4x");
        case DEPLOY -> List.of("timely_share");
        case ROLL, KILL -> List.of("gap_ms", "slowest_ms");
        case START -> List.of("cpu_s", "ready_s");
        case FORGET -> List.of(NetworkTrial.OUTAGE);
        case CUT -> List.of("first_write_s", NetworkTrial.OUTAGE);
        case VANISH -> List.of("leaders_s");
        case RATES -> throw new IllegalStateException("each load of rates has its own figures");
      };
    }
  }

  /** Reads the values of {@code --starter}. The JVM options of the command line apply to all. */
  static List<Starter> starters(List<String> values, List<String> jvm) {
    Path own = ownCheckout();
    List<Starter> all = new ArrayList<>(List.of(new Starter(Results.OURS, own, List.copyOf(jvm))));
    List<String> taken =
        new ArrayList<>(List.of(Results.OURS, EtcdService.NAME, RestateService.NAME));
    for (String value : values) {
      String[] parts = value.split("=", 2);
      if (parts.length < 2 || !parts[0].matches("\\w[\\w.-]*") || taken.contains(parts[0])) {
        throw new IllegalArgumentException(
            "--starter is '%s', but must be NAME=LIST, with a name of letters, digits, . or - other than %s"
                .formatted(value, String.join(" and ", taken)));
      }
      taken.add(parts[0]);
      all.add(starter(parts[0], parts[1], own, jvm));
    }
    return all;
  }

  private static Path ownCheckout() {
    Path bin = Path.of(System.getProperty("benchmark.bin", "examples/tools/bin")).toAbsolutePath();
    return bin.resolve("../../..").normalize();
  }

  /** Returns what the script has installed for {@code --beside-restate}. */
  static RestateService.Installation restate() {
    String folder = System.getProperty("benchmark.restate");
    String java = System.getProperty("benchmark.restate-java");
    if (folder == null || java == null) {
      throw new IllegalStateException(
          "--beside-restate must be given without a value to examples/tools/bin/benchmark, which"
              + " installs Restate");
    }
    Path wallet = ownCheckout().resolve("examples/tools/restate/Wallet.java");
    return new RestateService.Installation(Path.of(folder), Path.of(java), wallet);
  }

  private static Starter starter(String name, String list, Path own, List<String> common) {
    Path checkout = own;
    List<String> jvm = new ArrayList<>(common);
    for (String word : list.split(",", -1)) {
      if (word.startsWith("@") && !Files.isReadable(Path.of(word.substring(1)))) {
        throw new IllegalArgumentException(
            "--starter " + name + " has '" + word + "', but that file cannot be read");
      } else if (word.startsWith("@") || word.startsWith("-")) {
        jvm.add(word);
      } else {
        checkout = Path.of(word).toAbsolutePath().normalize();
        Starter.jarOf(checkout);
      }
    }
    return new Starter(name, checkout, jvm);
  }

  /** Looks for etcd's program in the given directory, or without one on the PATH. */
  Optional<Path> etcdProgram() {
    return (etcd == null ? Machine.searchPath() : Stream.of(etcd))
        .map(directory -> directory.resolve(EtcdService.NAME).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }
}
