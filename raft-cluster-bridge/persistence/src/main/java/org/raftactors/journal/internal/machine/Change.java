package org.raftactors.journal.internal.machine;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * An event, or a revision of a durable state.
 *
 * @param millis its time since the epoch; in a command, {@link #LOG_TIME} unless it is imported
 * @param tags the tags under which queries find it
 * @param body what the plugin has serialized
 */
public record Change(long millis, List<String> tags, ByteString body) {

  /** Asks for the time of the log entry. */
  public static final long LOG_TIME = 0;

  /** Gives an upper bound of its encoded size. */
  public int size() {
    int size = 20 + body.size();
    for (String tag : tags) {
      size += 3 * tag.length() + 5;
    }
    return size;
  }

  /** Gives a digest of the body. It decides how commands are applied, so it must never change. */
  UUID digest() {
    return UUID.nameUUIDFromBytes(body.toArrayUnsafe());
  }

  /** The client compares each command with its copy, and {@link ByteString} would box each byte. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Change that
        && millis == that.millis
        && tags.equals(that.tags)
        && Arrays.equals(body.toArrayUnsafe(), that.body.toArrayUnsafe());
  }

  @Override
  public int hashCode() {
    return Objects.hash(millis, tags, body);
  }

  static Out write(Out out, Change change) {
    return out.number(change.millis).list(change.tags, Out::text).bytes(change.body);
  }

  static Change read(In in) {
    return new Change(in.number(), in.list(In::text), in.bytes());
  }
}
