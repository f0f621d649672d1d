package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.reshape.Attachment;

/** Prints a range of a log while it is read: a line of text or a JSON object for each entry. */
final class EntryListing {

  private static final String ROW = "%10s %6s  %-24s  %-13s %8s  %-9s  %s";

  private final OptionalLong from;
  private final OptionalLong to;
  private final boolean payloads;
  private final boolean json;

  EntryListing(String range, boolean payloads, boolean json) {
    String[] ends = range.split("-", 2);
    if (!range.matches("[0-9]{1,18}|[0-9]{0,18}-[0-9]{0,18}")) {
      throw new BadArgumentException(
          "--entries is '"
              + range
              + "', but must be an index or a range, such as 7, 100-120, 100- or -");
    }
    this.from = index(ends[0]);
    this.to = index(ends[ends.length - 1]);
    if (from.orElse(0) > to.orElse(Long.MAX_VALUE)) {
      throw new BadArgumentException(
          "--entries is '" + range + "', but must not end before it begins");
    }
    this.payloads = payloads;
    this.json = json;
  }

  private static OptionalLong index(String digits) {
    return digits.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(digits));
  }

  void print(ReplicaData replica, TextOutput output) throws IOException {
    if (!json) {
      output.say(
          ROW.formatted("INDEX", "TERM", "TIME", "KIND", "BYTES", "COMMITTED", "").stripTrailing());
    }
    long commit = replica.commitIndex();
    // An open end never makes the range empty: an index outside the log is refused as such.
    long first = from.orElse(Math.min(replica.base().index() + 1, to.orElse(Long.MAX_VALUE)));
    long last = to.orElse(Math.max(replica.last().index(), from.orElse(0)));
    replica.entries(
        first,
        last,
        entry ->
            output.say(
                json
                    ? json(entry, entry.index() <= commit)
                    : text(entry, entry.index() <= commit)));
  }

  private String text(LogEntry entry, boolean committed) {
    String content = payloads ? payload(entry) : "";
    if (entry.kind() == EntryKind.CONFIGURATION) {
      content =
          ReplicaListing.roles(entry.configuration())
              + reshaping(entry).map(text -> " " + text).orElse("");
    }
    return ROW.formatted(
            entry.index(),
            entry.term(),
            Instant.ofEpochMilli(entry.timestampMillis()),
            kind(entry),
            entry.payload().length(),
            committed ? "yes" : "unknown",
            content)
        .stripTrailing();
  }

  private String json(LogEntry entry, boolean committed) {
    ObjectNode one =
        JsonNodeFactory.instance
            .objectNode()
            .put("index", entry.index())
            .put("term", entry.term())
            .put("time", Instant.ofEpochMilli(entry.timestampMillis()).toString())
            .put("kind", kind(entry))
            .put("sizeBytes", entry.payload().length())
            .put("knownCommitted", committed);
    if (entry.kind() == EntryKind.CONFIGURATION) {
      ReplicaListing.roles(entry.configuration())
          .forEach(
              (role, ids) -> {
                ArrayNode members = one.putArray(role);
                ids.forEach(id -> members.add(id.value()));
              });
    }
    reshaping(entry).ifPresent(text -> one.put("reshaping", text));
    putReshaping(one, Attachment.of(entry));
    return (payloads ? one.put("payload", payload(entry)) : one).toString();
  }

  /** The field {@code reshaping} is a sentence, so these fields have its figures. */
  private static void putReshaping(ObjectNode entry, @Nullable Attachment attachment) {
    if (attachment instanceof Attachment.Split split) {
      entry.put("givesTo", split.child());
    } else if (attachment instanceof Attachment.Absorb absorb) {
      entry.put("takesFrom", absorb.source());
    }
    if (attachment != null) {
      entry.put("plan", attachment.plan());
    }
  }

  private static Optional<String> reshaping(LogEntry entry) {
    Attachment attachment = Attachment.of(entry);
    if (attachment instanceof Attachment.Split split) {
      return Optional.of("gives %s to partition %s".formatted(split.moved(), split.child()));
    } else if (attachment instanceof Attachment.Absorb absorb) {
      return Optional.of(
          "takes %s from partition %s".formatted(absorb.absorbed(), absorb.source()));
    }
    return Optional.ofNullable(attachment).map(seal -> "sealed for plan " + seal.plan());
  }

  private static String kind(LogEntry entry) {
    return entry.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String payload(LogEntry entry) {
    return Base64.getEncoder().encodeToString(entry.payload().toArray());
  }
}
