package org.raftactors.internal.commands.stream;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.Token;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * Request of a {@link LogCursor} to a replica. It replaces the reader's request before, and holds
 * the log behind its position for a while.
 *
 * @param reader unique name of the stream
 * @param number repeated in the answer
 * @param kind the operation
 * @param after position of the stream; empty to ask for the end of the committed log
 * @param replyTo gets the answer
 * @param outcomes asks for {@link FollowedOutcomes}
 * @param holdMillis duration of the hold, or 0 for that of a stream
 */
public record FollowLog(
    String reader,
    long number,
    Kind kind,
    Optional<Token> after,
    ActorRef<FollowedPage> replyTo,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean outcomes,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long holdMillis)
    implements RaftPartition.Command, JacksonMessage {

  /** Operation of a request. */
  public enum Kind {
    /** Asks for the next page, which may be empty. */
    READ,
    /** Asks for the next page, as soon as there is a new entry. */
    AWAIT,
    /** Renews the hold. Not answered. */
    HOLD,
    /** Ends the hold. Not answered. */
    RELEASE
  }

  /** Answers for a replica that cannot serve now. */
  public void refuse() {
    if (wantsAnswer()) {
      replyTo.tell(FollowedPage.unavailable(number));
    }
  }

  boolean wantsAnswer() {
    return kind == Kind.READ || kind == Kind.AWAIT;
  }
}
