package org.raftactors.internal.core.once;

import java.nio.ByteBuffer;
import org.raftactors.internal.core.log.Payload;

/**
 * The payload of a log entry for a session, a request id, a ticket or a timer. All but {@link
 * Plain} and {@link Open} may be in the log any number of times, and have their effect once.
 */
public sealed interface ExactlyOnceEntry {

  /** Greatest number of bytes before the body, without those of an {@link Envelope}. */
  int MAX_HEADER_BYTES = 67;

  /** Greatest time to live or delay: a hundred years. */
  long MAX_DURATION_MILLIS = 36_525L * 24 * 60 * 60 * 1000;

  /** {@return position of the key, 0 without one} */
  default long position() {
    return 0;
  }

  /** {@return the commands that the entry carries} */
  default Body body() {
    return Body.NONE;
  }

  /** {@return the least time for which the table recognizes a copy; 0 if it needs no such time} */
  default long keepMillis() {
    return 0;
  }

  /** {@return the bytes for the log, in a new array} */
  default byte[] encode() {
    return EntryFormat.write(this, 0);
  }

  /**
   * Reads an entry. Its commands share the payload's array.
   *
   * @param payload the encoded entry
   * @return the entry
   * @throws IllegalArgumentException if it is malformed, or of another version
   */
  static ExactlyOnceEntry decode(Payload payload) {
    return decode(payload.bytes(), payload.offset(), payload.length());
  }

  /**
   * Reads an entry. Its commands share the array.
   *
   * @param bytes the array
   * @param offset the first byte of the entry
   * @param length the number of bytes
   * @return the entry
   * @throws IllegalArgumentException if it is malformed, or of another version
   */
  static ExactlyOnceEntry decode(byte[] bytes, int offset, int length) {
    return Envelope.read(ByteBuffer.wrap(bytes, offset, length)).entry();
  }

  /**
   * Recognizes an entry of a later release. A replica must not pass over it, since others apply it.
   *
   * @param payload the encoded entry
   * @return true if its version is above those that {@code decode} reads
   */
  static boolean isNewer(Payload payload) {
    return payload.length() > 0 && payload.bytes()[payload.offset()] > Recorded.VERSION;
  }

  private static void requireDuration(String name, long millis, long least) {
    if (millis < least || millis > MAX_DURATION_MILLIS) {
      throw new IllegalArgumentException(
          name + " is " + millis + " ms, but must be from " + least + " ms to a hundred years");
    }
  }

  /**
   * Commands that are applied as often as they are in the log.
   *
   * @param position position of the key
   * @param body the commands
   */
  record Plain(long position, Body body) implements ExactlyOnceEntry {}

  /**
   * Opens a lane.
   *
   * @param ttlMillis time without use after which the lane expires
   */
  record Open(long ttlMillis) implements ExactlyOnceEntry {
    /**
     * Checks the duration.
     *
     * @param ttlMillis time without use after which the lane expires
     */
    public Open {
      requireDuration("the time to live", ttlMillis, 1);
    }
  }

  /**
   * One copy of a session's request.
   *
   * @param position position of the key
   * @param lane the lane
   * @param number number of the request in the lane, from 1
   * @param after the highest lower number whose caller has no outcome yet, 0 if none
   * @param floor the number up to which all callers have their outcome
   * @param body the commands
   */
  record Numbered(long position, LaneId lane, long number, long after, long floor, Body body)
      implements ExactlyOnceEntry {
    /**
     * Checks the numbers.
     *
     * @param position position of the key
     * @param lane the lane
     * @param number number of the request in the lane, from 1
     * @param after the highest lower number whose caller has no outcome yet, 0 if none
     * @param floor the number up to which all callers have their outcome
     * @param body the commands
     */
    public Numbered {
      if (after < 0 || floor < 0 || after >= number || floor >= number) {
        throw new IllegalArgumentException(
            "after " + after + " and floor " + floor + " must be from 0 to below number " + number);
      }
    }
  }

  /**
   * Forgets a lane.
   *
   * @param lane the lane
   */
  record Close(LaneId lane) implements ExactlyOnceEntry {}

  /**
   * A request with an id from outside.
   *
   * @param position position of the key
   * @param id the id
   * @param fingerprint the caller's hash of the request, which reveals an id that is used twice
   * @param ttlMillis time from the first application after which the id is forgotten
   * @param body the commands
   */
  record Once(long position, Id id, long fingerprint, long ttlMillis, Body body)
      implements ExactlyOnceEntry {
    /**
     * Checks the duration.
     *
     * @param position position of the key
     * @param id the id
     * @param fingerprint the caller's hash of the request, which reveals an id that is used twice
     * @param ttlMillis time from the first application after which the id is forgotten
     * @param body the commands
     */
    public Once {
      requireDuration("the time to live", ttlMillis, 1);
    }

    @Override
    public long keepMillis() {
      return ttlMillis;
    }
  }

  /**
   * Opens a ticket: its commands wait for a decision.
   *
   * @param position position of the key
   * @param ticket the ticket
   * @param ttlMillis time of the log after which the ticket expires, unless it is decided
   * @param keepMillis time for which the outcome is kept after the decision or the expiry
   * @param body the commands
   */
  record Prepare(long position, Id ticket, long ttlMillis, long keepMillis, Body body)
      implements ExactlyOnceEntry {
    /**
     * Checks the durations.
     *
     * @param position position of the key
     * @param ticket the ticket
     * @param ttlMillis time of the log after which the ticket expires, unless it is decided
     * @param keepMillis time for which the outcome is kept after the decision or the expiry
     * @param body the commands
     */
    public Prepare {
      requireDuration("the time to live", ttlMillis, 1);
      requireDuration("the time to keep the outcome", keepMillis, 1);
    }
  }

  /**
   * Commits a ticket or rolls it back. The first decision in the log counts.
   *
   * @param position position of the key
   * @param ticket the ticket
   * @param commit true to apply its commands
   * @param body the ticket's commands again, which the leader puts in for readers of the log
   */
  record Decide(long position, Id ticket, boolean commit, Body body) implements ExactlyOnceEntry {}

  /**
   * Sets a timer, in place of a pending one with the same id. It is due at the later of two times.
   *
   * @param position position of the key
   * @param timer the timer
   * @param request the same in all copies of one call, so that a late one sets nothing again
   * @param keepMillis time for which copies are recognized
   * @param atMillis earliest time of the log, in milliseconds since 1970
   * @param delayMillis least time from this entry
   * @param body the commands
   */
  record SetTimer(
      long position,
      Id timer,
      Id request,
      long keepMillis,
      long atMillis,
      long delayMillis,
      Body body)
      implements ExactlyOnceEntry {
    /**
     * Checks the durations, and that there is a command.
     *
     * @param position position of the key
     * @param timer the timer
     * @param request the same in all copies of one call, so that a late one sets nothing again
     * @param keepMillis time for which copies are recognized
     * @param atMillis earliest time of the log, in milliseconds since 1970
     * @param delayMillis least time from this entry
     * @param body the commands
     */
    public SetTimer {
      requireDuration("the time to keep the outcome", keepMillis, 1);
      requireDuration("the delay", delayMillis, 0);
      if (body.isEmpty()) {
        throw new IllegalArgumentException("a timer needs a command");
      }
    }
  }

  /**
   * Cancels a timer.
   *
   * @param position position of the key
   * @param timer the timer
   * @param request the same in all copies of one call, so that a late one cancels nothing again
   * @param keepMillis time for which copies are recognized
   */
  record CancelTimer(long position, Id timer, Id request, long keepMillis)
      implements ExactlyOnceEntry {
    /**
     * Checks the duration.
     *
     * @param position position of the key
     * @param timer the timer
     * @param request the same in all copies of one call, so that a late one cancels nothing again
     * @param keepMillis time for which copies are recognized
     */
    public CancelTimer {
      requireDuration("the time to keep the outcome", keepMillis, 1);
    }
  }

  /**
   * Applies the commands of a timer that is due. Leaders write it.
   *
   * @param position position of the key
   * @param timer the timer
   * @param setIndex index of the entry that set it; a timer that was set anew is not meant
   * @param body the timer's commands again, for readers of the log
   */
  record Fire(long position, Id timer, long setIndex, Body body) implements ExactlyOnceEntry {}
}
