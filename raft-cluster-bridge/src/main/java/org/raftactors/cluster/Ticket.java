package org.raftactors.cluster;

import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.internal.core.once.HybridClock;

/**
 * A prepared command, which any node can commit or roll back. Tickets are ordered by their stamps:
 * one is later than all that its process had prepared before. It is also later than all for which
 * that process had got an outcome from the cluster.
 *
 * <p>Tickets are not a two-phase commit. An open ticket locks and reserves nothing, the state
 * machine sees the command only at the commit, and one ticket can expire after another was
 * committed.
 *
 * <p>No call lists the commands that tickets and timers hold. If the leader can no longer read such
 * a command, it rejects the ticket's commit and leaves the ticket open, or retries the timer every
 * minute and reports {@code timers-unreadable}. Without recording, a follower waits at that entry.
 * Deploy a codec that reads the old form, roll the ticket back, or cancel the timer.
 *
 * @param position place of the command's key in the key space, by which its partition is found
 * @param stamp reading of the proposer's hybrid logical clock
 * @param nonce a random number, which tells apart equal stamps of two processes
 */
public record Ticket(long position, long stamp, long nonce) implements Comparable<Ticket> {
  private static final Pattern TEXT =
      Pattern.compile("(\\p{XDigit}{16})-(\\p{XDigit}{16})-(\\p{XDigit}{16})");
  private static final Comparator<Ticket> ORDER =
      Comparator.comparingLong(Ticket::stamp)
          .thenComparingLong(Ticket::nonce)
          .thenComparingLong(Ticket::position);

  /** {@return the physical part of the stamp} */
  public Instant time() {
    return Instant.ofEpochMilli(HybridClock.millis(stamp));
  }

  /** {@return the text form, for headers and URLs: stamp, nonce and position in hexadecimal} */
  public String asText() {
    return "%016x-%016x-%016x".formatted(stamp, nonce, position);
  }

  /**
   * Reads the text form.
   *
   * @param text as {@link #asText()} writes it; white space around it is ignored
   * @return the ticket
   * @throws IllegalArgumentException naming the text, if it is not of that form
   */
  public static Ticket parse(String text) {
    Matcher parts = TEXT.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "not a ticket: '"
              + text
              + "' (expected three times 16 hexadecimal digits, joined by '-')");
    }
    return new Ticket(
        HexFormat.fromHexDigitsToLong(parts.group(3)),
        HexFormat.fromHexDigitsToLong(parts.group(1)),
        HexFormat.fromHexDigitsToLong(parts.group(2)));
  }

  @Override
  public int compareTo(Ticket other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return asText();
  }
}
