package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A row of the table of features.
 *
 * @param group names rows that warm up together
 * @param name its name in the table and in {@code --rows}
 * @param title says what our side does
 * @param unit the figure of a turn that counts
 * @param ours the measured side
 * @param peer the side by whose figure ours is divided, or null
 * @param goal the project's goal for the ratio, or without a peer for the figure, or empty
 */
record FeatureRow(
    String group,
    String name,
    String title,
    Unit unit,
    Side ours,
    @Nullable Side peer,
    String goal) {

  /** The field of a turn's figures with a text for the table. */
  static final String REMARK = "remark";

  /** The field of a turn's figures that counts, and the symbol behind its number. */
  record Unit(String figure, String symbol) {
    static final Unit RATE = new Unit("ops_s", "/s");
    static final Unit ROWS = new Unit("ops_s", " rows/s");
    static final Unit MILLIS = new Unit("ms", " ms");
  }

  /** A measurement. Its figures may include {@code p50_us}, {@code p99_us} and {@code errors}. */
  interface Turn {
    ObjectNode take(FeatureSystems systems) throws Exception;
  }

  /**
   * One side of a comparison. Rows that follow each other share the turns of an equally named side.
   *
   * @param name names it in the table
   * @param needs the systems that it uses, of which the first gets its load
   * @param turn measures it
   * @param warming warms it up
   * @param isLong true if it has a turn only in every third round
   */
  record Side(String name, List<Rig> needs, Turn turn, Turn warming, boolean isLong) {

    static Side of(String name, Rig rig, Turn turn) {
      return new Side(name, List.of(rig), turn, turn, false);
    }

    Side alsoNeeding(Rig rig) {
      return new Side(
          name, Stream.concat(needs.stream(), Stream.of(rig)).toList(), turn, warming, isLong);
    }

    Side warmedBy(Turn other) {
      return new Side(name, needs, turn, other, isLong);
    }

    Side rarely() {
      return new Side(name, needs, turn, warming, true);
    }

    Rig rig() {
      return needs.getFirst();
    }
  }

  /**
   * True for the name of this row or of its group, and for the words with which its name begins.
   */
  boolean isIn(String choice) {
    return List.of(FeatureOptions.ALL_ROWS, group, name).contains(choice)
        || name.startsWith(choice + "-");
  }

  List<Side> sides() {
    return peer == null ? List.of(ours) : List.of(ours, peer);
  }

  FeatureRow withoutPeer() {
    return new FeatureRow(group, name, title, unit, ours, null, "");
  }
}
