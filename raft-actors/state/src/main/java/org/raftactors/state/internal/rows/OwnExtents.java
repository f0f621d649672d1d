package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.internal.core.invariant.InvariantViolation;

/**
 * The extents that one replica may change. All replicas of a node share the database, and no digest
 * would notice a change of another replica's rows. So each change is checked before it is written.
 * A violation stops the replica that made it, and writes nothing.
 *
 * @param tables the spaces in the replica's record, and those that splits and merges have brought
 *     since that record
 */
record OwnExtents(List<Spaces> tables) {

  static OwnExtents of(Spaces spaces) {
    return new OwnExtents(List.of(spaces));
  }

  OwnExtents and(Spaces gained) {
    return new OwnExtents(Stream.concat(tables.stream(), Stream.of(gained)).toList());
  }

  void checkRow(byte[] address) {
    long space = Section.ROWS.of(Layout.spaceOf(address));
    long position = Layout.positionOf(address);
    for (Spaces table : tables) {
      if (table.spaceOf(position) == space) {
        return;
      }
    }
    throw violation("a row at " + placeOf(address));
  }

  /** Other replicas have rows between any two sections, so a range must stay within one section. */
  void checkRange(byte[] start, byte[] end) {
    checkRow(start);
    if (!Arrays.equals(start, 0, Layout.PORTABLE, end, 0, Layout.PORTABLE)
        && !areExtentsOfIds(start, end)) {
      throw violation("all rows from " + placeOf(start) + " to " + placeOf(end));
    }
  }

  /** Tells whether a range is one whole extent of request ids, or several that touch each other. */
  private boolean areExtentsOfIds(byte[] start, byte[] end) {
    return Section.holdsIds(Layout.spaceOf(start))
        && Section.ofAll(tables.get(0).extents()).stream()
            .filter(each -> Arrays.equals(each.start(), start))
            .anyMatch(each -> Arrays.equals(each.end(), end) || areExtentsOfIds(each.end(), end));
  }

  void checkExtent(Extent extent) {
    for (Spaces table : tables) {
      if (table.within(extent.first(), extent.last()).equals(List.of(extent))) {
        return;
      }
    }
    throw violation("all rows of " + extent);
  }

  private static String placeOf(byte[] address) {
    return "position %d of space %d".formatted(Layout.positionOf(address), Layout.spaceOf(address));
  }

  private InvariantViolation violation(String rows) {
    return new InvariantViolation(
        "the state store refuses to change " + rows + ", because the replica owns only " + tables);
  }
}
