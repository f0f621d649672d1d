package org.raftactors.state.internal.rows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.post.KeyItems;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.state.internal.storage.Reader;

/**
 * Answers {@code Packet.Kind.ROWS} for an operator. The token of a page must fit into a URL, so it
 * has the section, the beginning of a name, and the number of rows to skip from there.
 */
final class KeyPage {

  private static final List<Section> SHOWN =
      List.of(Section.WAITING, Section.CALLS, Section.SCHEDULED, Section.ROWS);

  /** The digit of each section in a token. Nodes of another release may continue such pages. */
  private static final String DIGITS = "0312";

  private static final int MOST_ITEMS = 100;
  private static final int BEGINNING = 256;
  private static final HexFormat HEX = HexFormat.of();

  private KeyPage() {}

  static List<Letter> read(Call call, Letter query) {
    String[] token = (query.to().isEmpty() ? "0.0." : query.to()).split("\\.", 3);
    int first = DIGITS.indexOf(token[0]);
    long position = call.keySpace.position(query.from());
    List<Letter> page = new ArrayList<>();
    long bytes = 0;
    for (int i = first; i < SHOWN.size(); i++) {
      long space = SHOWN.get(i).of(call.spaces.spaceOf(position));
      byte[] prefix = Layout.prefix(space, position, Text.encode(query.from()));
      byte[] start = Layout.join(prefix, HEX.parseHex(i == first ? token[2] : ""));
      String before = null;
      try (Reader.Cursor rows = call.reader.cursor(start, Layout.afterKey(prefix), false)) {
        for (int alike = 0; rows.next(); alike++) {
          byte[] name = Arrays.copyOfRange(rows.key(), prefix.length, rows.key().length);
          String beginning = HEX.formatHex(name, 0, Math.min(BEGINNING, name.length));
          alike = beginning.equals(before) ? alike : 0;
          before = beginning;
          if (page.size() == MOST_ITEMS || bytes >= Letter.MAX_WEIGHT) {
            page.add(Letter.none("next", DIGITS.charAt(i) + "." + alike + "." + beginning));
            return page;
          } else if (i > first
              || !beginning.equals(token[2])
              || alike >= Long.parseLong(token[1])) {
            byte[] value = rows.value();
            bytes += name.length + value.length;
            page.add(describe(SHOWN.get(i), rows.key(), name, value));
          }
        }
      }
    }
    LetterRows marks = new LetterRows(call);
    boolean hasMarks =
        marks.hasAny(Section.SENT, query.from()) || marks.hasAny(Section.RECEIVED, query.from());
    page.add(Letter.none(hasMarks ? "marks" : "next", ""));
    return page;
  }

  private static Letter describe(Section section, byte[] address, byte[] name, byte[] value) {
    if (section == Section.WAITING) {
      Letter it = LetterRows.decode(section, address, value);
      return KeyItems.of("message", Text.encode(it.to()), it.number(), it.sentAt(), it.body());
    } else if (section == Section.CALLS) {
      PendingCall it = CallRows.decode(address, value);
      return KeyItems.of(
          "call " + it.kind(), name, 0, it.madeAtMillis(), CallValue.requestOf(value));
    } else if (section == Section.SCHEDULED) {
      return KeyItems.of(
          "scheduled", ScheduledRows.nameOf(address), 0, ScheduledRows.timeOf(address), value);
    }
    return KeyItems.of("row", name, 0, 0, value);
  }
}
