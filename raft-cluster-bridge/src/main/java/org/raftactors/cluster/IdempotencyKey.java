package org.raftactors.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header by which a caller names a write: a quoted string, as in the IETF's draft, or the same
 * text without quotes.
 *
 * @param text the id, without quotes and escapes
 * @param isQuoted true if it was sent in quotes
 * @param end the caller's {@linkplain RequestId#until end}, if it has sent one
 */
record IdempotencyKey(String text, boolean isQuoted, Optional<Instant> end) {

  static final String HEADER = "Idempotency-Key";
  static final String UNTIL = "Idempotency-Until";

  private static final char NOT_UTF_8 = 0xFFFD; // A decoder puts this in place of invalid bytes.
  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\[\"\\\\])*+)\"");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /** A UUID of version 4 or 7. Part of the stored format, because it decides a fingerprint. */
  private static final Pattern RANDOM =
      Pattern.compile(
          "\\p{XDigit}{8}-\\p{XDigit}{4}-[47]\\p{XDigit}{3}-\\p{XDigit}{4}-\\p{XDigit}{12}");

  /** Reads the header, or throws an {@code IllegalArgumentException} with a text for the caller. */
  static IdempotencyKey of(WebRequest request) {
    String sent = new String(request.header(HEADER).orElse("").getBytes(ISO_8859_1), UTF_8);
    String text = sent;
    if (sent.indexOf('\n') >= 0) {
      throw new IllegalArgumentException("A request may have the header " + HEADER + " only once.");
    } else if (sent.indexOf(NOT_UTF_8) >= 0) { // Different ids would become equal.
      throw refusal("must be ASCII or UTF-8", sent);
    } else if (sent.startsWith("\"")) {
      Matcher quoted = QUOTED.matcher(sent);
      if (!quoted.matches()) {
        throw refusal("must end with its closing quote, and escape only \" and \\", sent);
      }
      text = ESCAPE.matcher(quoted.group(1)).replaceAll("$1");
    }
    if (text.isBlank()) {
      throw new IllegalArgumentException(
          "'" + request + "' needs a unique id in the header " + HEADER + ".");
    }
    return new IdempotencyKey(
        text, sent.startsWith("\""), request.header(UNTIL).map(IdempotencyKey::end));
  }

  private static Instant end(String sent) {
    try {
      return RequestId.checkedEnd(Instant.parse(sent));
    } catch (DateTimeException | IllegalArgumentException e) {
      String rule = " must be a time such as 2030-01-31T12:00:00Z, but is '";
      throw new IllegalArgumentException("The header " + UNTIL + rule + sent + "'.", e);
    }
  }

  private static IllegalArgumentException refusal(String rule, String sent) {
    return new IllegalArgumentException(
        "The header " + HEADER + " " + rule + ", but is '" + sent + "'.");
  }

  boolean isRandom() {
    return RANDOM.matcher(text).matches();
  }

  String quoted() {
    return "\"" + text.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /** Returns a text that no header and no other caller can produce. Part of the stored format. */
  String of(String caller) {
    return text + "\n" + caller;
  }
}
