package org.raftactors.internal.support.codec;

import java.util.List;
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

  /**
   * Remoting keeps its queue during a cut, perhaps until the request ids have expired, and
   * serializes a message only when that leaves the queue. So requests that their client or relay
   * has given up become one entry that does nothing. A serializer can drop a message only with an
   * error. No client awaits the id 0, so none takes the outcome of that entry for that of a
   * request.
   */
  static ProposeBatch layoutOf(ProposeExactlyOnce hosted) {
    boolean isGivenUp =
        hosted.replyTo() instanceof DivertedRef<?> client && !client.waits().getAsBoolean();
    List<Payload> requests = isGivenUp ? List.of(Payload.of(Envelope.quiet(0))) : hosted.requests();
    return new ProposeBatch(
        isGivenUp ? 0 : hosted.id(),
        requests,
        hosted.replyTo().unsafeUpcast(),
        hosted.generation());
  }

  static BatchResults layoutOf(ExactlyOnceResult hosted) {
    return new BatchResults(hosted.batch(), hosted.first(), hosted.results());
  }

  static ProposeExactlyOnce readRequests(byte[] bytes, Refs refs) {
    ProposeBatch read = RequestFormat.readProposeBatch(bytes, refs);
    return new ProposeExactlyOnce(
        read.id(), read.commands(), read.replyTo().unsafeUpcast(), read.generation());
  }

  static ExactlyOnceResult readResults(byte[] bytes) {
    BatchResults read = ResultFormat.readBatch(bytes);
    return new ExactlyOnceResult(read.batch(), read.first(), read.results());
  }
}
