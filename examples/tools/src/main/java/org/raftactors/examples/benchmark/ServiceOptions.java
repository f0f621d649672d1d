package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;

/**
 * The options that only the scenario {@code service} has.
 *
 * @param cases the chosen cases, in the order in which they run
 * @param accounts the number of the wallet's accounts, and of etcd's keys
 * @param restartRate the requests a second in the cases {@code roll} and {@code kill}
 * @param ids the number of request ids in the case {@code start}
 * @param etcd the directory with etcd's program, or null to search for it
 */
record ServiceOptions(
    List<Case> cases, int accounts, int restartRate, int ids, @Nullable Path etcd) {

  static final String ALL_CASES = "latency,roll,kill,start";

  /** The latency comes first, because a restart loses the work of the JIT compilers. */
  enum Case {
    LATENCY,
    ROLL,
    KILL,
    START;

    String word() {
      return ProgramOptions.wordOf(this);
    }

    /** The figures that get medians and ratios. */
    List<String> figures() {
      return switch (this) {
        case LATENCY -> List.of("p50_ms", "p99_ms", "cpu_us");
        case ROLL, KILL -> List.of("gap_ms", "slowest_ms");
        case START -> List.of("cpu_s", "ready_s");
      };
    }
  }
}
