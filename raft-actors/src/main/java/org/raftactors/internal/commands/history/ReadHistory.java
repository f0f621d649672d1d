package org.raftactors.internal.commands.history;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * Asks a replica for a page of a key's history.
 *
 * @param position the key's position
 * @param owner the key's digest, which requests with an id carry
 * @param idHashes selects the requests that have one of these ids, unless it is empty
 * @param index the newest entry of the page, or 0 for the end of the log
 * @param place the number of commands of that entry that are still to be looked at
 */
public record ReadHistory(
    String key,
    long position,
    Id owner,
    List<String> idHashes,
    long index,
    int place,
    ActorRef<HistoryPage> replyTo)
    implements RaftPartition.Command, JacksonMessage {

  /** Answers for a replica that cannot serve now. */
  public void refuse(String reason) {
    replyTo.tell(HistoryPage.refused(reason));
  }
}
