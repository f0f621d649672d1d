package org.raftactors.state.internal.rows;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.raftactors.state.internal.storage.Reader;

/**
 * Keeps the rows of messages and request ids apart from the rows of the application. The section is
 * in the four highest bits of an address's space. Each extent covers its positions in all sections,
 * so splits and merges move the messages of a key with its rows.
 */
enum Section {
  /** The rows of the application. */
  ROWS(0),
  /** The letters that a key has sent, until they are settled. */
  WAITING(1),
  /** The mark of the last letter that a key has sent to each target. */
  SENT(2),
  /** The mark of the last letter that a key has received from each sender. */
  RECEIVED(3),
  /** The mark of the first letter that a key holds back from a target. */
  STALLED(4),
  /** The first of the four sections that hold request ids in turns. */
  IDS_0(5),
  IDS_1(6),
  IDS_2(7),
  IDS_3(8),
  /** The commands that a key has scheduled, in the order of their times. */
  SCHEDULED(9),
  /** The time of each scheduled command by its name. */
  TIMES(10),
  /** The record of a key that is suspended, or was resumed lately. */
  SUSPENDED(11),
  /** The pending calls of a key to other systems, by their ids. */
  CALLS(12);

  static final List<Section> OF_IDS = List.of(IDS_0, IDS_1, IDS_2, IDS_3);

  private static final int SHIFT = 60;
  private static final List<Section> ALL = Arrays.asList(values());

  private final long number;

  Section(int number) {
    this.number = number;
  }

  static Optional<Section> numbered(int number) {
    return ALL.stream().filter(section -> section.number == number).findFirst();
  }

  static int numberOf(long space) {
    return (int) (space >>> SHIFT);
  }

  static boolean holdsIds(long space) {
    return numberOf(space) >= IDS_0.number && numberOf(space) <= IDS_3.number;
  }

  /** Tells whether an address of the database lies in this section. */
  boolean contains(byte[] address) {
    return address.length >= Layout.PORTABLE
        && address[0] == Layout.rowsStart()[0]
        && numberOf(Layout.spaceOf(address)) == number;
  }

  /** Returns a quick test of whether an address of the database lies in one of some sections. */
  static Predicate<byte[]> anyOf(Section... sections) {
    int bits = Arrays.stream(sections).mapToInt(each -> 1 << each.number).sum();
    byte row = Layout.rowsStart()[0];
    return key ->
        key.length >= Layout.PORTABLE
            && key[0] == row
            && (bits & (1 << numberOf(Layout.spaceOf(key)))) != 0;
  }

  boolean hasRows(Reader reader, Spaces spaces) {
    for (Extent extent : spaces.extents()) {
      try (Reader.Cursor rows = reader.cursor(of(extent).start(), of(extent).end(), false)) {
        if (rows.next()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Moves a space of any section into this section. */
  long of(long space) {
    return (number << SHIFT) | (space & ((1L << SHIFT) - 1));
  }

  Extent of(Extent extent) {
    return new Extent(of(extent.space()), extent.first(), extent.last());
  }

  /** Lists the extents in each section, one section after the other. */
  static List<Extent> ofAll(List<Extent> extents) {
    return extents.isEmpty()
        ? extents
        : ALL.stream().flatMap(section -> extents.stream().map(section::of)).toList();
  }
}
