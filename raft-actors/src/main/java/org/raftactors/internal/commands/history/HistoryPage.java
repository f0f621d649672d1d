package org.raftactors.internal.commands.history;

import java.util.List;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * The answer to {@link ReadHistory}.
 *
 * @param refusal says why the replica gives no page, or is empty
 * @param events the newest first
 * @param fromMillis the time of the oldest entry that was looked at, or 0 if there was none
 * @param untilMillis the time of the newest such entry, or of the request if it is later, and this
 *     is a first page that does not lag
 * @param mayLag true if a first page may lack the latest commands
 * @param keyless the number of commands whose key could not be told
 * @param index begins the next page together with the place, if there is one
 */
public record HistoryPage(
    String refusal,
    List<KeyEvent> events,
    long fromMillis,
    long untilMillis,
    boolean mayLag,
    long keyless,
    End end,
    long index,
    int place)
    implements JacksonMessage, DeadLetterSuppression {

  /** The reason why a page does not go further back. */
  public enum End {
    /** It has reached one of its bounds, and a further page follows. */
    PAGE,
    /** The partition has no earlier entry. */
    START,
    /** The key has come to this partition in a split. */
    SPLIT,
    /** The key has come to this partition in a merge. */
    MERGE,
    /** The replica no longer has the earlier entries, or does not know their effects. */
    COMPACTED
  }

  public static HistoryPage refused(String reason) {
    return new HistoryPage(reason, List.of(), 0, 0, false, 0, End.PAGE, 0, 0);
  }

  /** Returns an upper bound of the size on the wire. */
  public long bytes() {
    return 256 + events.stream().mapToLong(KeyEvent::bytes).sum();
  }
}
