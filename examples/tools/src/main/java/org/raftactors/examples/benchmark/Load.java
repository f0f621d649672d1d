package org.raftactors.examples.benchmark;

import java.util.List;

/**
 * The load that a generator is to make.
 *
 * @param cell size of a command, and maximum number of operations in flight
 * @param mode way of the operations to the leader
 * @param readPercent percentage of reads among the operations
 * @param reads consistency level of the reads
 * @param rate operations a second, begun when their time has come whatever became of those before;
 *     0 for as many as the window lets through
 * @param warmSeconds seconds of load before the measurement
 * @param measureSeconds seconds of load that are measured
 */
record Load(
    Cell cell,
    Mode mode,
    int readPercent,
    Reads reads,
    long rate,
    int warmSeconds,
    int measureSeconds) {

  /** As a command to a generator, of which {@link #parse} makes the same again. */
  String command() {
    return String.join(
        " ",
        "load",
        Integer.toString(cell.payload()),
        Integer.toString(cell.window()),
        mode.name(),
        Integer.toString(readPercent),
        reads.name(),
        Long.toString(rate),
        Integer.toString(warmSeconds),
        Integer.toString(measureSeconds));
  }

  static Load parse(List<String> words) {
    return new Load(
        new Cell(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2))),
        Mode.valueOf(words.get(3)),
        Integer.parseInt(words.get(4)),
        Reads.valueOf(words.get(5)),
        Long.parseLong(words.get(6)),
        Integer.parseInt(words.get(7)),
        Integer.parseInt(words.get(8)));
  }
}
