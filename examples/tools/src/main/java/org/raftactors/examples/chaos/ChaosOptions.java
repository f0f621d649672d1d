package org.raftactors.examples.chaos;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.ProgramOptions.Range;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command line.
 *
 * @param workload what the nodes run
 * @param size the size of the workloads other than the key-value service
 * @param nodes 3 or 5, in the beginning
 * @param seconds seconds of load and faults
 * @param faults kinds of faults that may strike the nodes
 * @param state where the nodes keep their keys and values
 * @param snapshots settings for the frequency of snapshots and the length of the log behind them
 * @param load amount of writes beside those of the clients
 * @param increments number of increments of the counter; 0 for as many as the time allows
 * @param driftPercent by how much the slowest clock is slower than the fastest
 * @param sleep true if partitions sleep after 200 ms, and the load pauses now and then
 * @param shippedSettings true if the wallet keeps its own periods and the sizes of its buffers
 * @param seed of the faults and of the load
 * @param report path of the report; empty for none
 * @param dataDir directory of the nodes' data and logs; empty for a temporary one
 * @param patienceSeconds seconds within which all nodes must be back, once all is well
 * @param keep true if that directory stays even if all is well
 * @param script the program of a node
 */
record ChaosOptions(
    Workload workload,
    Size size,
    int nodes,
    int seconds,
    Set<Fault.Kind> faults,
    State state,
    Snapshots snapshots,
    Amount load,
    int increments,
    int driftPercent,
    boolean sleep,
    boolean shippedSettings,
    long seed,
    Path report,
    Path dataDir,
    int patienceSeconds,
    boolean keep,
    Path script) {

  static final Path NONE = Path.of("");

  private static final int MOST_NODES = 5;

  /** The application of the nodes. */
  enum Workload {
    KV("--nodes --faults --snapshots --state --load --increments --drift --sleep --report"),
    JOURNAL("--nodes --faults --snapshots --entities --rate --event-bytes"),
    WALLET("--entities --rate --shipped-settings"),
    WAREHOUSE("--rate"),
    BILLING("--entities --rate");

    /** Its options, apart from those that all workloads have. */
    private final String options;

    Workload(String options) {
      this.options = options;
    }

    private boolean has(String option) {
      return List.of(options.split(" ", -1)).contains(option);
    }

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The number of accounts, the size of an event, and the requests a second. */
  record Size(int entities, int eventBytes, int rate) {}

  /** The option {@code --state} of the nodes. */
  enum State {
    HEAP,
    DISK
  }

  /** Amount of load. */
  enum Amount {
    /** Clients that pause between their requests. */
    LIGHT,

    /** Also sessions within the nodes that write as fast as they can. */
    FULL
  }

  /** Snapshot settings of the partitions. */
  enum Snapshots {
    /** The defaults. */
    USUAL,

    /** Each after a few seconds, and next to nothing kept of the log: who was away gets one. */
    EAGER,

    /** The settings for large states, which need less room on the disk. */
    LEAN;

    private static final String PREFIX = "raft-actors.partition.";

    /** For the JVM of a node, each as {@code key=value}. */
    List<String> settings() {
      return switch (this) {
        case USUAL -> List.of();
        case LEAN ->
            List.of(
                PREFIX + "snapshots-kept=1",
                PREFIX + "snapshot-growth=0.25",
                PREFIX + "snapshot-after-bytes=32MiB");
        case EAGER ->
            List.of(
                PREFIX + "snapshot-after-entries=200",
                PREFIX + "snapshot-growth=0",
                PREFIX + "log-state-every-bytes=1MiB",
                PREFIX + "log-kept-entries=20",
                PREFIX + "log-kept-bytes=16KiB",
                PREFIX + "log-kept-for-followers-bytes=16KiB",
                PREFIX + "compare-state-every=100");
      };
    }
  }

  ChaosOptions {
    faults = Set.copyOf(faults);
    if (workload == Workload.WALLET && seconds > AgingPlan.MOST_SECONDS) {
      throw new IllegalArgumentException(
          "--seconds is '%d', but must be at most %d with --workload wallet"
              .formatted(seconds, AgingPlan.MOST_SECONDS));
    }
    if (workload == Workload.JOURNAL
        && (faults.contains(Fault.Kind.DAMAGE) || faults.contains(Fault.Kind.FULL))) {
      throw new IllegalArgumentException(
          "--faults has damage or full, but --workload journal has only the other faults");
    }
    if (faults.contains(Fault.Kind.RESHAPE) && nodes != 3) {
      throw new IllegalArgumentException(
          "--nodes is '" + nodes + "', but must be 3 if --faults has reshape");
    }
    if (faults.contains(Fault.Kind.MEMBERS)) {
      if (nodes != 3) {
        throw new IllegalArgumentException(
            "--nodes is '" + nodes + "', but must be 3 if --faults has members");
      } else if (faults.contains(Fault.Kind.DAMAGE)) {
        throw new IllegalArgumentException(
            "--faults has damage and members, but each may cost a partition a replica: choose one");
      }
    }
  }

  /** True if the nodes run accounts on the journal, instead of the key-value service. */
  boolean runsJournal() {
    return workload == Workload.JOURNAL;
  }

  /** True if the nodes keep their state in rows on disk. */
  boolean onDisk() {
    return state == State.DISK;
  }

  /** True if nodes join and leave. */
  boolean membersChange() {
    return faults.contains(Fault.Kind.MEMBERS);
  }

  /** True if partitions split, merge and move. */
  boolean reshapes() {
    return faults.contains(Fault.Kind.RESHAPE);
  }

  /** True if the nodes write as fast as they can. */
  boolean fullLoad() {
    return load == Amount.FULL;
  }

  /** True if changes of partitions are slow, so that a run has to make room for them. */
  boolean reshapesUnderFullLoad() {
    return reshapes() && fullLoad();
  }

  /** Number of partitions in the beginning. */
  int partitions() {
    return reshapesUnderFullLoad() ? 9 : 3;
  }

  /** Number of nodes in the beginning, with one more to which replicas can move. */
  int firstNodes() {
    return reshapes() && !runsJournal() ? nodes + 1 : nodes;
  }

  /** Number of nodes that there may be at a time. */
  int places() {
    return membersChange() && !runsJournal() ? MOST_NODES : firstNodes();
  }

  static ChaosOptions parse(Path script, String... arguments) {
    Builder builder = new Builder();
    ProgramOptions.parse(builder, List.of(arguments));
    for (String argument : arguments) {
      String option = argument.replaceFirst("=.*", "");
      List<String> owners =
          Stream.of(Workload.values())
              .filter(each -> each.has(option))
              .map(Workload::label)
              .toList();
      if (!owners.isEmpty() && !builder.workload.has(option)) {
        throw new IllegalArgumentException(
            option + " belongs to --workload " + String.join(" or ", owners));
      }
    }
    if (builder.nodes == 4) {
      throw new IllegalArgumentException("--nodes is '4', but must be 3 or 5");
    }
    return new ChaosOptions(
        builder.workload,
        new Size(builder.entities, builder.eventBytes, builder.rate),
        builder.nodes,
        builder.seconds,
        builder.faults == null ? Fault.Kind.usual() : Builder.faults(builder.faults),
        builder.state,
        builder.snapshots,
        builder.load,
        builder.increments,
        builder.driftPercent,
        builder.sleep,
        builder.shippedSettings,
        builder.seed,
        builder.report == null ? NONE : builder.report.toAbsolutePath(),
        builder.dataDir == null ? NONE : builder.dataDir.toAbsolutePath(),
        builder.patienceSeconds,
        builder.keep,
        builder.workload == Workload.KV
            ? script
            : script.resolveSibling("chaos-" + builder.workload.label() + "-node"));
  }

  static String help() {
    return ProgramOptions.help(new Builder(), ChaosOptions.class);
  }

  @Command(name = "chaos")
  static final class Builder {
    @Option(names = "--workload", paramLabel = "kv|journal|wallet|warehouse|billing")
    Workload workload = Workload.KV;

    @Option(names = "--nodes", paramLabel = "3|5")
    @Range(min = 3, max = 5)
    int nodes = 3;

    @Option(names = "--seconds", paramLabel = "N")
    @Range(min = 10, max = 86_400)
    int seconds = 60;

    @Option(names = "--faults", paramLabel = "LIST")
    @Nullable String faults;

    @Option(names = "--state", paramLabel = "heap|disk")
    State state = State.HEAP;

    @Option(names = "--snapshots", paramLabel = "usual|eager|lean")
    Snapshots snapshots = Snapshots.USUAL;

    @Option(names = "--load", paramLabel = "light|full")
    Amount load = Amount.LIGHT;

    @Option(names = "--increments", paramLabel = "N")
    @Range(min = 1, max = 1_000_000)
    int increments;

    @Option(names = "--drift", paramLabel = "PERCENT")
    @Range(min = 0, max = 90)
    int driftPercent = 10;

    @Option(names = "--sleep")
    boolean sleep;

    @Option(names = "--shipped-settings")
    boolean shippedSettings;

    @Option(names = "--entities", paramLabel = "N")
    @Range(min = 100, max = 2_000_000)
    int entities = 1_000;

    @Option(names = "--event-bytes", paramLabel = "N")
    @Range(min = 1, max = 262_144)
    int eventBytes = 256;

    @Option(names = "--rate", paramLabel = "N")
    @Range(min = 1, max = 1_000)
    int rate = 50;

    @Option(names = "--seed", paramLabel = "N")
    @Range(min = 0)
    long seed = System.nanoTime();

    @Option(names = "--report", paramLabel = "FILE")
    @Nullable Path report;

    @Option(names = "--data-dir", paramLabel = "DIR")
    @Nullable Path dataDir;

    @Option(names = "--patience", paramLabel = "SECONDS")
    @Range(min = 10, max = 3_600)
    int patienceSeconds = 120;

    @Option(names = "--keep")
    boolean keep;

    private static Set<Fault.Kind> faults(String value) {
      Set<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
      for (String name : value.split(",", -1)) {
        try {
          kinds.add(Fault.Kind.valueOf(name.toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException(
              "--faults has '"
                  + name
                  + "', but there are kill, terminate, pause, cut, slow, narrow, hang, damage,"
                  + " full, members and reshape",
              e);
        }
      }
      return kinds;
    }
  }
}
