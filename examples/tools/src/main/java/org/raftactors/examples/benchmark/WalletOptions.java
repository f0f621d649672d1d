package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.benchmark.Bank.Operation;

/**
 * The options that only the scenario {@code wallet} has.
 *
 * @param cases the chosen cases
 * @param accounts the number of accounts
 * @param manyAccounts that number in the case {@code many}
 * @param ids the number of request ids before the case {@code late}
 * @param besideRocksDbLog true if a cluster with the log form {@code rocksdb} takes turns, too
 * @param besideForgetting true if a cluster that forgets idle pairs within seconds takes turns, too
 * @param steadySeconds the length of a turn in the case {@code steady}
 * @param steadyRounds the number of rounds in that case
 * @param postgres the directory with PostgreSQL's programs, or null to search for it
 */
record WalletOptions(
    List<Case> cases,
    int accounts,
    int manyAccounts,
    int ids,
    boolean besideRocksDbLog,
    boolean besideForgetting,
    int steadySeconds,
    int steadyRounds,
    @Nullable Path postgres) {

  static final String ALL_CASES = "deposit,transfer,read,hot,steady,many,late";

  enum Case {
    DEPOSIT,
    TRANSFER,
    READ,
    HOT,
    STEADY,
    MANY,
    LATE;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    Operation operation() {
      return switch (this) {
        case TRANSFER -> Operation.TRANSFER;
        case READ -> Operation.READ;
        default -> Operation.DEPOSIT;
      };
    }

    /** The numbers of requests in flight, in rising order. */
    List<Integer> windows() {
      return switch (this) {
        case HOT -> List.of(64);
        case STEADY -> List.of(1_024);
        case MANY, LATE -> List.of(64, 1_024);
        default -> List.of(1, 64, 1_024);
      };
    }

    /** Tells whether the clusters with other settings take turns. Their reads are the same. */
    boolean hasVariants() {
      return this == DEPOSIT || this == TRANSFER;
    }
  }

  int accountsOf(Case chosen) {
    return switch (chosen) {
      case HOT -> 1;
      case MANY -> manyAccounts;
      default -> accounts;
    };
  }
}
