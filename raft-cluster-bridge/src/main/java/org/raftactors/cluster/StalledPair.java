package org.raftactors.cluster;

import java.util.Optional;
import org.raftactors.PartitionId;

/**
 * A sender and a target between which no message is delivered until an operator acts, or until the
 * target accepts a refused message, which a recording leader retries by itself. Obtained from
 * {@link RaftCluster#stalledPairs}. The messages of a pair are numbered from 1. The numbers begin
 * again if the pair was forgotten, because it had been idle for days.
 *
 * @param partition the partition of the sender
 * @param from the sender's key
 * @param to the target's key
 * @param refused true if the target has refused message {@code next}, and in the lists of held,
 *     late and cycling pairs. False if the numbers of the two keys do not fit, because a restore or
 *     a recovery has taken one key further back than the other, or if the message is {@link
 *     #tooOld}
 * @param sent the last message that the sender has sent
 * @param settled the last message that the sender knows to have arrived. If it is above {@code
 *     received}, the target has lost the effects of messages
 * @param received the last message that the target has applied. If it is above {@code sent}, the
 *     sender has lost the commands that sent messages. A restored sender uses those numbers again,
 *     so it may have lost commands even if the numbers look right. After the drop of a message that
 *     was too old, it includes the messages that were waiting behind it, which may have arrived too
 * @param next the message that is delivered next; above {@code sent} if no such message waits
 * @param command that message's command as text, cut at 2,000 characters; empty if there is none,
 *     its drop has begun, or the pair belongs to an {@code Outbox}. It is also empty if {@code
 *     refused} is true and {@code next} is not above {@code received}. That message is already
 *     dropped or delivered, and only the stall is left to end. A node that cannot decode the
 *     command shows its bytes after the prefix {@code base64:}
 */
public record StalledPair(
    PartitionId partition,
    String from,
    String to,
    boolean refused,
    long sent,
    long settled,
    long received,
    long next,
    Optional<String> command) {

  /**
   * Tells whether the pair's first message is so old that its target may have received it, and
   * forgotten the pair, before a restore or a recovery. That also holds for the pair's other
   * waiting messages. {@link RaftCluster#redeliver} refuses such a pair. If the target lacks their
   * effects, pass it to {@link RaftCluster#redeliverOld}.
   *
   * @return true if an operator must decide whether the waiting messages are delivered
   */
  public boolean tooOld() {
    return !refused && next == 1 && received == 0 && sent > 0;
  }
}
