package org.raftactors.internal.core.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;

/**
 * Entries as text: {@code index/term payload}, {@code 1/1 no-op}, {@code 2/1 a}. A payload that is
 * padded to a size is written {@code a*500}. A configuration is written as in {@link MembersText}.
 */
final class EntryText {

  private static final String NO_OP = "no-op";
  private static final String MEMBERS = "members=";

  private EntryText() {}

  static String format(LogEntry entry) {
    return entry.position() + " " + content(entry);
  }

  static String format(List<LogEntry> entries) {
    return entries.stream().map(EntryText::format).collect(Collectors.joining(", ", "[", "]"));
  }

  static String content(LogEntry entry) {
    return switch (entry.kind()) {
      case NO_OP -> NO_OP;
      case COMMAND, HOSTED -> content(entry.payload());
      case CONFIGURATION -> MEMBERS + MembersText.format(entry.configuration());
    };
  }

  static String content(Payload payload) {
    String padded = new String(payload.bytes(), payload.offset(), payload.length(), UTF_8);
    String text = padded.stripTrailing();
    return text.length() == payload.length() ? text : text + "*" + payload.length();
  }

  /** The name under which a payload was proposed. */
  static String name(Payload payload) {
    return new String(payload.bytes(), payload.offset(), payload.length(), UTF_8).stripTrailing();
  }

  static Payload payload(String text) {
    int star = text.indexOf('*');
    if (star < 0) {
      return Payload.of(text.getBytes(UTF_8));
    }
    int size = Integer.parseInt(text.substring(star + 1));
    return Payload.of(String.format("%-" + size + "s", text.substring(0, star)).getBytes(UTF_8));
  }

  static LogPosition position(String text) {
    int slash = text.indexOf('/');
    return new LogPosition(
        Long.parseLong(text.substring(0, slash)), Long.parseLong(text.substring(slash + 1)));
  }

  /** Reads what {@link #format(List)} wrote, without the brackets. */
  static List<LogEntry> parse(String text) {
    List<LogEntry> entries = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      if (!part.isBlank()) {
        int space = part.strip().indexOf(' ');
        LogPosition position = position(part.strip().substring(0, space));
        entries.add(entry(position, part.strip().substring(space + 1)));
      }
    }
    return entries;
  }

  static LogEntry entry(LogPosition position, String content) {
    EntryKind kind = EntryKind.COMMAND;
    Payload payload;
    if (content.equals(NO_OP)) {
      kind = EntryKind.NO_OP;
      payload = Payload.EMPTY;
    } else if (content.startsWith(MEMBERS)) {
      kind = EntryKind.CONFIGURATION;
      Configuration configuration = MembersText.parse(content.substring(MEMBERS.length()));
      payload = Payload.of(ConfigurationFormat.writeEntry(configuration));
    } else {
      payload = payload(content);
    }
    return new LogEntry(position.index(), position.term(), position.index(), kind, payload);
  }
}
