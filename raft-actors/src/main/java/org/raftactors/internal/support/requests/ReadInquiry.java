package org.raftactors.internal.support.requests;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.core.log.Payload;

/**
 * Asks a replica whether it is running a query, so that a client can tell a slow query from a lost
 * read. It is a {@link Read} with the query's checksum, for a generation that no partition reaches.
 * So it takes all ways of reads, and a replica of release 0.8.0 refuses it without running a query.
 */
public final class ReadInquiry {

  private static final long GENERATION = Long.MAX_VALUE;
  private static final ReadLevel ANY_STATE = ReadLevel.stale(Duration.ofDays(1));

  private ReadInquiry() {}

  public static Read about(Payload query, ActorRef<?> replyTo) {
    byte[] checksum = ByteBuffer.allocate(Integer.BYTES).putInt(query.crc32c()).array();
    return new Read(Payload.of(checksum), ANY_STATE, true, replyTo, GENERATION);
  }

  public static boolean isOne(Read read) {
    return read.generation() == GENERATION && read.query().length() == Integer.BYTES;
  }

  /** Returns the checksum of the query that an inquiry is about. */
  public static int checksumIn(Read inquiry) {
    return ByteBuffer.wrap(inquiry.query().toArray()).getInt();
  }

  public static ReadResult<?> answer(boolean isRunning) {
    return ReadResult.Rejected.of(
        isRunning ? RejectCause.OVERLOADED : RejectCause.NO_ANSWER, Duration.ZERO);
  }

  public static boolean saysRunning(Object answer) {
    return answer instanceof ReadResult.Rejected<?> no && no.cause().equals(RejectCause.OVERLOADED);
  }
}
