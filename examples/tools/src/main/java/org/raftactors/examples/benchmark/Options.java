package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.List;

/**
 * The command line of the benchmark.
 *
 * @param scenario kind of measurement
 * @param cells the loads, in order
 * @param mode way of the operations to the leader
 * @param readPercent percentage of reads among the operations
 * @param reads consistency level of the reads
 * @param rate operations a second, 0 for as many as possible
 * @param partitions number of partitions that share the load
 * @param keys number of latest commands in the state of a partition; 0 for a checksum only
 * @param applyMicros time for which the state machine blocks in each command
 * @param absence true if a follower is down during the warm-up of each cell, and comes back for its
 *     measurement
 * @param entries length of the log before a restart, in entries
 * @param mebibytes size of the state that is split, or of all that a new node gets its share of
 * @param classArchive true if restarted nodes load their classes from an archive
 * @param tls true if the nodes talk to each other by mutual TLS
 * @param sync true if each commit is synced to disk
 * @param prewarmSeconds seconds of load before the first cell
 * @param prewarmWindow operations in flight meanwhile
 * @param warmSeconds seconds of load before the measurement of each cell
 * @param measureSeconds seconds that each cell, or the idle cluster, is measured
 * @param rounds number of repetitions, each with a new cluster
 * @param peerCommand a command that is run after each of them, empty for none
 * @param chart path of the chart, empty for none
 * @param dataDir parent of the directory that the nodes write to
 * @param keep true if that new directory stays afterwards
 * @param jvm options for the JVMs of the nodes
 */
record Options(
    Scenario scenario,
    List<Cell> cells,
    Mode mode,
    int readPercent,
    Reads reads,
    long rate,
    int partitions,
    int keys,
    int applyMicros,
    boolean absence,
    long entries,
    int mebibytes,
    boolean classArchive,
    boolean tls,
    boolean sync,
    int prewarmSeconds,
    int prewarmWindow,
    int warmSeconds,
    int measureSeconds,
    int rounds,
    String peerCommand,
    Path chart,
    Path dataDir,
    boolean keep,
    List<String> jvm) {

  static final String USAGE =
      """
      Usage: benchmark [--scenario load|failover|restart|idle|overload|requests|sleep|split|join]
                       [--cells PAYLOAD:WINDOW,...] [--apply-micros N] [--mebibytes N]
                       [--mode embedded|client|session|http] [--reads PERCENT] [--read-level LEVEL]
                       [--rate N] [--partitions N] [--keys N] [--absence] [--entries N]
                       [--class-archive] [--sync on|off] [--prewarm SECONDS] [--prewarm-window N] [--warm SECONDS]
                       [--measure SECONDS] [--rounds N] [--peer-command CMD] [--chart FILE]
                       [--data-dir DIR] [--keep] [--tls] [-D...|-X...]
             benchmark --beside-etcd [--help]

      Starts three nodes on this machine, each in a JVM of its own, and measures. Prints one line of
      JSON per figure on stdout, and how it goes on stderr; lines of kind "prewarm" are no results.

        --scenario load      operations a second and their latency, for each cell, all partitions led
                             by the first node (the default)
        --scenario failover  the leader is killed under load: until the others commit, and until a
                             client on one of them has something committed; with --cells (one),
                             --keys, and --prewarm for how long the load runs before
        --scenario restart   the nodes are stopped with a log and no snapshot, and started: until all
                             is applied; with --cells (one), --keys, --entries and
                             --class-archive
        --scenario idle      processors and memory while nothing happens; with --warm and --measure
        --scenario sleep     the same, and: the first answer after the start, first writes to deferred
                             and to sleeping partitions, the heap, 100 busy partitions (after
                             --prewarm), and new leaders after a kill while all sleep
        --scenario overload  finds the peak with --cells (one), then offers a client 0.5, 1, 2, 4 and
                             again 0.5 times as much, each for --measure seconds; --chart draws it
        --scenario requests  for each cell, by a client: plain writes, writes in a session, and reads
                             of each level
        --scenario split     the first of 4 --partitions is filled with values of 1 KiB, then split and
                             merged five times while a session writes to all at --rate (1000; with
                             0, 1024 are in flight): the longest wait of its keys, and the latency of the
                             others until a second after the change, beside that of --measure quiet seconds
        --scenario join      a fourth node joins 16 --partitions under the same load: the time until it
                             has its share. Needs four times --mebibytes on disk, but not in memory

      An option that would have no effect is refused.

        --cells LIST        payload in bytes and operations in flight (256:1,256:64,256:1024; to fail
                            over 256:64, to restart 256:1024, overload 256:4096, requests 256:1,256:256)
        --mode M            embedded: messages to the partitions from inside the leader's JVM; client:
                            a RaftClient there; session: a session of that; http: requests from
                            another JVM (embedded; overload: client)
        --reads PERCENT     how many of the operations are reads, 0 to 100 (0)
        --read-level LEVEL  linearizable, lease, token (atLeast) or stale (linearizable)
        --rate N            operations a second, each begun when its time has come, and its latency
                            counted from then, so that a stall shows with all it delays (0: as many as
                            the window lets through; "corrected" figures estimate the same)
        --partitions N      partitions that share the load (1)
        --keys N            a state of so many commands, the latest, in each partition (0: a checksum only)
        --apply-micros N    the state machine blocks so long in each command, as on a database (0)
        --absence           the third node is killed before a cell's warm-up and comes back when it is
                            measured; the line says after how many seconds it had what it had missed
        --entries N         length of the log before a restart (1000000)
        --mebibytes N       size of the partition that is split (100), or of all before a join (1024)
        --class-archive     a node leaves an archive of its classes when it stops, and all have it when
                            they are restarted, as src-docs/operating.md advises
        --tls               the nodes talk to each other by mutual TLS, with a throw-away CA
        --sync on|off       off: commits are not synced, and a power cut loses them (on)
        --prewarm SECONDS   load before the first cell, for the JIT compilers (45)
        --prewarm-window N  operations in flight meanwhile (256)
        --warm SECONDS      load before a cell is measured (10)
        --measure SECONDS   how long a cell, or the idle cluster, is measured (15)
        --rounds N          so many times from the beginning, each with a new cluster (1)
        --peer-command CMD  a command that is run after each round, with {cells}, {partitions},
                            {prewarm}, {prewarm-window}, {warm}, {measure} and {entries} replaced; its
                            lines of JSON of the same form are printed, and lines of kind "ratio" compare
        --chart FILE        draws throughput against latency of all cells as SVG
        --data-dir DIR      where a new directory is made for what the nodes keep (that for temporary
                            files)
        --keep              do not delete that new directory afterwards
        -D..., -X...        for the JVMs of the nodes; a -Xmx of 1g is the default
      """;

  Options {
    cells = List.copyOf(cells);
    jvm = List.copyOf(jvm);
  }

  static Options parse(String... arguments) {
    return OptionsParser.parse(List.of(arguments));
  }

  Load load(Cell cell, int warm, int measure) {
    return load(cell, rate, warm, measure);
  }

  Load load(Cell cell, long atRate, int warm, int measure) {
    return new Load(cell, mode, readPercent, reads, atRate, warm, measure);
  }
}
