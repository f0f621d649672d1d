package org.raftactors.internal.actor.machine.answering;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.raftactors.Read;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.network.remoting.LargeMessages;

/**
 * Sends the answers to reads, which may exceed a frame of remoting. Remembers which queries had
 * such answers: while there is no room for another, they are refused before the state machine makes
 * it in vain. Belongs to one thread; nothing is durable.
 */
final class ReadAnswers {

  static final ReadResult<Object> NO_ROOM =
      CoreAnswers.refused(RejectCause.LARGE_ANSWERS_BUSY, Duration.ofMillis(100));
  private static final ReadResult<Object> TOO_LARGE =
      CoreAnswers.refused(RejectCause.ANSWER_TOO_LARGE, Duration.ZERO);
  private static final int MAX_REMEMBERED = 1024;

  private final LargeMessages large;

  /** Size of the last answer, by the checksum of its query. A collision costs a retry. */
  private final Map<Integer, Integer> sizes = new HashMap<>();

  ReadAnswers(LargeMessages large) {
    this.large = large;
  }

  /** Tells whether the answer to a read is expected to find no room. */
  boolean lacksRoom(Read read) {
    Integer size = sizes.isEmpty() ? null : sizes.get(read.query().crc32c());
    return size != null && large.needsParts(read.replyTo(), size) && !large.hasRoomForRead(size);
  }

  void tell(Read read, Object result) {
    int size = 0;
    if (result instanceof ReadResult.Answered<?> answered
        && answered.result() instanceof byte[] encoded) {
      size = encoded.length;
      remember(read, size);
    }
    large.answerRead(read.replyTo().unsafeUpcast(), result, size, TOO_LARGE, NO_ROOM);
  }

  private void remember(Read read, int size) {
    if (large.exceedsFrame(size)) {
      if (sizes.size() == MAX_REMEMBERED) {
        sizes.clear();
      }
      sizes.put(read.query().crc32c(), size);
    } else if (!sizes.isEmpty()) {
      sizes.remove(read.query().crc32c());
    }
  }
}
