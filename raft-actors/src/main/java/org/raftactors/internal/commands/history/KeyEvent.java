package org.raftactors.internal.commands.history;

import java.util.Arrays;
import java.util.List;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;

/**
 * One command in the history of a key, or one answer to a call.
 *
 * @param index of its entry
 * @param from the sender of a message, or the id of a call, or empty
 * @param number the number of a letter within its pair, or 0, as for a direct message
 * @param idHash names its request id, or is empty
 * @param attempts counts the times that it has failed alike within the page, and is otherwise 1
 * @param packet has the {@link #items}
 * @param omitted the number of its effects that are too many, or belong to other keys
 */
@SuppressWarnings("ArrayRecordComponent") // never changed
public record KeyEvent(
    long index,
    long millis,
    Source source,
    String from,
    long number,
    String idHash,
    Ending ending,
    int attempts,
    byte[] packet,
    int omitted) {

  /** The way by which a command has come. */
  public enum Source {
    REQUEST,
    /** Scheduled commands, deadlines and outcomes are messages from the key itself. */
    MESSAGE,
    TIMER,
    TICKET,
    /** A handler has answered a call. That counts only if the call was still pending. */
    CALL,
    /** The command belongs to another key, so only its effects on this key are shown. */
    OTHER_KEY
  }

  /** What has become of a command. */
  public enum Outcome {
    APPLIED,
    FAILED,
    /** Another command of its batch has failed. */
    UNDONE,
    /** The request was a retry, and has got the first result. */
    REPEATED,
    /** A handler's answer or an operator's cancellation was stored. The log holds both alike. */
    ANSWERED,
    /** An operator has dropped a message. That counts only if it was not yet applied. */
    DROPPED
  }

  /** An outcome, with the code of a failure's cause and the class of its exception, if known. */
  public record Ending(Outcome outcome, String cause, String exception) {
    static Ending of(Outcome outcome) {
      return new Ending(outcome, "", "");
    }
  }

  /** Returns its command and its result, where these are known, and then its effects. */
  public List<Letter> items() {
    return Packet.decode(packet, 0, packet.length).letters();
  }

  long bytes() {
    return 384L + packet.length + 3L * (from.length() + ending.exception.length());
  }

  /** Equal requests without an id are separate requests, and no attempts of one. */
  boolean failsAs(KeyEvent other) {
    return ending.outcome == Outcome.FAILED
        && (source != Source.REQUEST || !idHash.isEmpty())
        && source == other.source
        && from.equals(other.from)
        && number == other.number
        && idHash.equals(other.idHash)
        && ending.equals(other.ending)
        && Arrays.equals(packet, other.packet);
  }

  /** Tells whether both answer the same call, or drop the same message. Only the first counts. */
  boolean isCopyOf(KeyEvent other) {
    return (ending.outcome == Outcome.ANSWERED || ending.outcome == Outcome.DROPPED)
        && ending.equals(other.ending)
        && from.equals(other.from)
        && number == other.number;
  }

  KeyEvent withOneMoreAttempt() {
    return new KeyEvent(
        index, millis, source, from, number, idHash, ending, attempts + 1, packet, omitted);
  }
}
