package org.raftactors.examples.kv;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;
import org.raftactors.cluster.RequestId;

/**
 * The header by which a client names a write, so that it can send it again.
 *
 * @param text the name, without quotes and escapes
 */
record IdempotencyKey(String text) {

  static final String HEADER = "Idempotency-Key";
  static final String UNTIL = "Idempotency-Until";

  private static final int MAX_LENGTH = 255;
  private static final Pattern PRINTABLE = Pattern.compile("[ -~]+");
  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\[\"\\\\])*+)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  IdempotencyKey {
    if (text.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          HEADER + " has " + text.length() + " characters, but may have at most " + MAX_LENGTH);
    }
    if (!PRINTABLE.matcher(text).matches()) {
      throw new IllegalArgumentException(
          HEADER + " is '" + text + "', but must be one or more printable ASCII characters");
    }
  }

  /**
   * Reads the header: a quoted string, as the IETF's draft has it, or the same text bare.
   *
   * @param values of all headers of that name
   * @throws IllegalArgumentException saying what is wrong with it
   */
  static IdempotencyKey parse(List<String> values) {
    if (values.size() != 1) {
      throw new IllegalArgumentException(
          HEADER + " is given " + values.size() + " times, but a request may have only one");
    }
    return new IdempotencyKey(unquoted(values.get(0).strip()));
  }

  private static String unquoted(String value) {
    if (!value.startsWith("\"")) {
      return value;
    }
    Matcher quoted = QUOTED.matcher(value);
    if (!quoted.matches()) {
      throw new IllegalArgumentException(
          HEADER
              + " is '"
              + value
              + "', but must end with its closing quote, and escape only \" and \\");
    }
    return ESCAPE.matcher(quoted.group(1)).replaceAll("$1");
  }

  /** Returns the value of the header. */
  String quoted() {
    return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /**
   * Returns the id of a request. Its fingerprint covers what the client asked for: neither the
   * layout of its JSON, nor the encoding in the log, which another release may change.
   */
  RequestId idOf(KvCommand command) {
    return RequestId.of(text, content(command).toArrayUnsafe());
  }

  /** Gives an id the end that the header {@code Idempotency-Until} names. */
  static RequestId until(Optional<RequestId> id, String end) {
    if (id.isEmpty()) {
      throw new IllegalArgumentException(UNTIL + " needs the header " + HEADER);
    }
    try {
      return id.get().until(Instant.parse(end));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          UNTIL + " is '" + end + "', but must be a time such as 2030-01-31T12:00:00Z", e);
    }
  }

  private static ByteString content(KvCommand command) {
    if (command instanceof KvCommand.Put put) {
      return ByteString.fromString("put ").concat(put.value());
    }
    if (command instanceof KvCommand.Delete) {
      return ByteString.fromString("delete");
    }
    if (command instanceof KvCommand.Add add) {
      return ByteString.fromString("add " + add.by());
    }
    KvCommand.CompareAndSet cas = (KvCommand.CompareAndSet) command;
    String expect = cas.expect() == null ? "absent" : cas.expect().length() + " " + cas.expect();
    return ByteString.fromString("cas " + expect + " " + cas.update());
  }
}
