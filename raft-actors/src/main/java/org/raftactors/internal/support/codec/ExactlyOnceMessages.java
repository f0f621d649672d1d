package org.raftactors.internal.support.codec;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.support.pekko.DivertedRef;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Gives {@link ProposeExactlyOnce} and {@link ExactlyOnceResult} the layouts of a batch and of its
 * results. Their manifests tell them apart.
 */
final class ExactlyOnceMessages {
  private ExactlyOnceMessages() {}

  static int sizeHint(ProposeExactlyOnce hosted) {
    return RequestFormat.sizeHint(hosted.requests()) + Long.BYTES * hosted.ends().size();
  }

  /**
   * Remoting keeps its queue during a cut, and serializes a message only when that leaves the
   * queue. A leader of release 0.8.0 would apply it however late it is. So requests that their
   * client or relay has given up become one entry that does nothing. A serializer can drop a
   * message only with an error. No client awaits the id 0, so none takes the outcome of that entry
   * for that of a request.
   */
  static void write(ProposeExactlyOnce hosted, ByteWriter out, Refs refs) {
    ActorRef<BatchResults> replyTo = hosted.replyTo().unsafeUpcast();
    if (hosted.replyTo() instanceof DivertedRef<?> client && !client.waits().getAsBoolean()) {
      List<Payload> nothing = List.of(Payload.of(Envelope.quiet(0)));
      RequestFormat.write(new ProposeBatch(0, nothing, replyTo, hosted.generation()), out, refs);
    } else {
      RequestFormat.write(
          new ProposeBatch(hosted.id(), hosted.requests(), replyTo, hosted.generation()),
          out,
          refs);
      RequestFormat.putEnds(hosted.ends(), out);
    }
  }

  static BatchResults layoutOf(ExactlyOnceResult hosted) {
    return new BatchResults(hosted.batch(), hosted.first(), hosted.results());
  }

  static ExactlyOnceResult readResults(byte[] bytes) {
    BatchResults read = ResultFormat.readBatch(bytes);
    return new ExactlyOnceResult(read.batch(), read.first(), read.results());
  }
}
