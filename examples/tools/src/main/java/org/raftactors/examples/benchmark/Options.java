package org.raftactors.examples.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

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
 * @param state the cases and sizes of the scenario {@code state}
 * @param table the rows and peers of the scenario {@code table}
 * @param wallet the cases and sizes of the scenario {@code wallet}
 * @param service the cases and sizes of the scenario {@code service}
 * @param features the rows of the scenario {@code features}
 * @param classArchive true if restarted nodes load their classes from an archive
 * @param tls true if the nodes talk to each other by mutual TLS
 * @param sync true if each commit is synced to disk
 * @param prewarmSeconds seconds of load before the first cell
 * @param prewarmWindow operations in flight during the second half of that time
 * @param warmSeconds seconds of load before the measurement of each cell
 * @param measureSeconds seconds that each cell, or the idle cluster, is measured
 * @param rounds number of repetitions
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
    StateOptions state,
    TableOptions table,
    WalletOptions wallet,
    ServiceOptions service,
    FeatureOptions features,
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

  /** So few operations in flight make many small batches. */
  private static final int SMALL_WINDOW = 4;

  Options {
    cells = List.copyOf(cells);
    jvm = List.copyOf(jvm);
  }

  static Options parse(String... arguments) {
    return OptionsParser.parse(List.of(arguments));
  }

  /**
   * Returns the loads before the first cell. Large batches alone would leave the code cold that
   * runs once for each batch, so the first half of the time has small batches.
   *
   * @param kinds the number of kinds of requests that share the time, each with these loads
   */
  List<Load> prewarming(int kinds) {
    int seconds = prewarmSeconds == 0 ? 0 : Math.max(1, prewarmSeconds / kinds);
    int payload = cells.get(0).payload();
    return Stream.of(
            load(new Cell(payload, Math.min(SMALL_WINDOW, prewarmWindow)), 0, seconds / 2),
            load(new Cell(payload, prewarmWindow), 0, seconds - seconds / 2))
        .filter(load -> load.measureSeconds() > 0)
        .toList();
  }

  Load load(Cell cell, int warm, int measure) {
    return load(cell, rate, warm, measure);
  }

  Load load(Cell cell, long atRate, int warm, int measure) {
    return new Load(cell, mode, readPercent, reads, atRate, warm, measure);
  }
}
