package org.raftactors.internal.core.message;

import java.util.List;

/**
 * Digests of what the commands have written, for the replicas to compare. The core never sees this
 * message.
 *
 * @param term of the sender
 * @param kind the purpose of the message
 * @param origin of the sender's digest; digests of different origins are not comparable
 * @param from the first index
 * @param to the last index
 * @param values the digests at evenly spaced indexes, which include both ends
 */
public record WriteDigests(long term, Kind kind, long origin, long from, long to, List<Long> values)
    implements RaftMessage {

  /** The greatest number of values in a message. */
  public static final int MAX_VALUES = 256;

  /** The purpose of a message. The order of the constants is part of the wire format. */
  public enum Kind {
    /** The sender's digest at one index. Each receiver reports its own digest to all members. */
    CHECK,
    /** A member's digest at the index of a check. */
    REPORT,
    /** Asks for samples between two indexes. It has no values. */
    ASK,
    /** The digests that the sender still has between those indexes; perhaps none. */
    SAMPLES,
    /** The first entry that differs is after {@code from}, and not after {@code to}. No values. */
    FOUND
  }

  /** Checks the indexes and the number of values. */
  public WriteDigests {
    values = List.copyOf(values);
    boolean fits =
        switch (kind) {
          case CHECK, REPORT -> from == to && values.size() == 1;
          case ASK, FOUND -> values.isEmpty();
          case SAMPLES -> values.size() <= MAX_VALUES && values.size() - 1 <= to - from;
        };
    if (from < 0 || to < from || !fits) {
      throw new IllegalArgumentException(
          kind + " cannot have " + values.size() + " digests from " + from + " to " + to);
    }
  }

  /** Returns the index of a sample, of which there are so many between two indexes. */
  public static long indexOf(int sample, int samples, long from, long to) {
    return samples == 1 ? from : from + (to - from) * sample / (samples - 1);
  }
}
