package org.raftactors.examples.chaos;

import static org.raftactors.examples.Arguments.integer;
import static org.raftactors.examples.Arguments.number;
import static org.raftactors.examples.Arguments.word;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.raftactors.examples.Arguments;

/**
 * The command line.
 *
 * @param nodes 3 or 5, in the beginning
 * @param seconds seconds of load and faults
 * @param faults kinds of faults that may strike the nodes
 * @param snapshots settings for the frequency of snapshots and the length of the log behind them
 * @param load amount of writes beside those of the clients
 * @param increments number of increments of the counter; 0 for as many as the time allows
 * @param driftPercent by how much the slowest clock is slower than the fastest
 * @param sleep true if partitions sleep after 200 ms, and the load pauses now and then
 * @param seed of the faults and of the load
 * @param report path of the report; empty for none
 * @param dataDir directory of the nodes' data and logs; empty for a temporary one
 * @param patienceSeconds seconds within which all nodes must be back, once all is well
 * @param keep true if that directory stays even if all is well
 * @param script {@code chaos-node}
 */
record ChaosOptions(
    int nodes,
    int seconds,
    Set<Fault.Kind> faults,
    Snapshots snapshots,
    Amount load,
    int increments,
    int driftPercent,
    boolean sleep,
    long seed,
    Path report,
    Path dataDir,
    int patienceSeconds,
    boolean keep,
    Path script) {

  static final Path NONE = Path.of("");

  private static final int MOST_NODES = 5;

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
    EAGER;

    private static final String PREFIX = "raft-actors.partition.";

    /** For the JVM of a node, each as {@code key=value}. */
    List<String> settings() {
      return switch (this) {
        case USUAL -> List.of();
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

  private static final String PROGRAM = "chaos";

  static final String USAGE =
      """
      Usage: chaos [--nodes 3|5] [--seconds N] [--faults LIST] [--snapshots usual|eager] [--seed N]
                   [--increments N] [--drift N] [--report FILE] [--data-dir DIR] [--patience N] [--keep]
                   [--sleep] [--load light|full]

      Starts nodes of the key-value service on this machine, strikes them at random under load, and
      then checks all that the clients were told: linearizability of each key, one log per partition
      that explains every answer, nothing acknowledged lost, nothing applied twice, stale reads within
      their bound, one leader per term, an answer to every request in time, and equal replicas. It
      checks reads under a lease and with a token, too, and that ids, sessions, batches, tickets, timers
      and streams give each effect once.

        --nodes N        3 or 5 (3)
        --seconds N      how long load and faults last, 10 to 86400 (60)
        --faults LIST    of kill, terminate, pause, cut, slow, damage, full, members and reshape, with
                         commas between (the first five).
                         damage: a killed node's files are damaged, of one
                         node of three, two of five. full: a node's disk fills up; each gets a small
                         one of its own, for which this program needs the right to mount. members:
                         nodes join and leave, up to five, and down to three; others lose their disk
                         and are replaced. Begins with three nodes, and not together with damage.
                         reshape: a split, a merge, a move and a change of leaders every few seconds.
                         Begins with three nodes, and a fourth joins
        --snapshots S    usual: the defaults; eager: a snapshot every 200 entries of a partition, and
                         hardly any log kept, so that whoever was away is sent one (usual)
        --load L         light: clients that pause between their requests; full: also a session in each
                         node with 512 writes in flight. With reshape, other faults then come one at a
                         time, and only changes that can succeed are asked for (light)
        --increments N   how often one counter is incremented, with retries; the run goes on until all
                         are made (up to 10 a second, until the time is up)
        --drift N        the percentage by which the monotonic clock of every other node is slow, 0 to
                         90. Leases are promised to hold up to 10 (10)
        --sleep          partitions fall asleep after 200 ms, and all clients pause now and then
        --seed N         repeats a schedule of faults and a load; process timing stays real (by the clock)
        --report FILE    writes a page with a timeline of faults, leaders, operations and latencies
        --data-dir DIR   where the nodes keep their data and logs (a temporary directory)
        --patience N     how many seconds nodes may take to come back once all is well (120); more
                         for a machine that has much else to do
        --keep           do not delete that afterwards

      The last line on stdout is one JSON object. Exit status: 0 all is well, 1 a violation was
      found, 2 inconclusive, for instance because too little succeeded, 64 bad command line.
      Needs Linux: every node gets addresses of its own from 127.0.0.0/8.
      """;

  ChaosOptions {
    faults = Set.copyOf(faults);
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
    return reshapes() ? nodes + 1 : nodes;
  }

  /** Number of nodes that there may be at a time. */
  int places() {
    return membersChange() ? MOST_NODES : firstNodes();
  }

  static ChaosOptions parse(Path script, String... arguments) {
    Builder builder = new Builder();
    Arguments.read(PROGRAM, Set.of("--keep", "--sleep"), List.of(arguments), builder::set);
    return new ChaosOptions(
        builder.nodes,
        builder.seconds,
        builder.faults,
        builder.snapshots,
        builder.load,
        builder.increments,
        builder.driftPercent,
        builder.sleep,
        builder.seed,
        builder.report,
        builder.dataDir,
        builder.patienceSeconds,
        builder.keep,
        script);
  }

  private static final class Builder {
    private int nodes = 3;
    private int seconds = 60;
    private Set<Fault.Kind> faults = Fault.Kind.usual();
    private Snapshots snapshots = Snapshots.USUAL;
    private Amount load = Amount.LIGHT;
    private int increments;
    private int driftPercent = 10;
    private long seed = System.nanoTime();
    private Path report = NONE;
    private Path dataDir = NONE;
    private int patienceSeconds = 120;
    private boolean keep;
    private boolean sleep;

    void set(String name, String value) {
      switch (name) {
        case "--sleep" -> sleep = true;
        case "--keep" -> keep = true;
        case "--nodes" -> {
          nodes = integer(name, value, 3, 5);
          if (nodes == 4) {
            throw new IllegalArgumentException("--nodes is '4', but must be 3 or 5");
          }
        }
        case "--seconds" -> seconds = integer(name, value, 10, 86_400);
        case "--increments" -> increments = integer(name, value, 1, 1_000_000);
        case "--drift" -> driftPercent = integer(name, value, 0, 90);
        case "--patience" -> patienceSeconds = integer(name, value, 10, 3_600);
        case "--seed" -> seed = number(name, value, 0, Long.MAX_VALUE);
        case "--faults" -> faults = faults(value);
        case "--snapshots" -> snapshots = word(name, value, Snapshots.class);
        case "--load" -> load = word(name, value, Amount.class);
        case "--report" -> report = Path.of(value).toAbsolutePath();
        case "--data-dir" -> dataDir = Path.of(value).toAbsolutePath();
        default -> throw Arguments.unknown(PROGRAM, name);
      }
    }

    private static Set<Fault.Kind> faults(String value) {
      Set<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
      for (String name : value.split(",", -1)) {
        try {
          kinds.add(Fault.Kind.valueOf(name.toUpperCase(Locale.ROOT)));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException(
              "--faults has '"
                  + name
                  + "', but there are kill, terminate, pause, cut, slow, damage, full, members and"
                  + " reshape",
              e);
        }
      }
      return kinds;
    }
  }
}
