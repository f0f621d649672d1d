package org.raftactors.codec;

import java.util.List;
import org.raftactors.BatchResults;
import org.raftactors.HostedResult;
import org.raftactors.ProposeBatch;
import org.raftactors.ProposeHosted;
import org.raftactors.core.hosted.Envelope;
import org.raftactors.core.log.Payload;
import org.raftactors.internal.support.pekko.DivertedRef;

/**
 * Gives {@link ProposeHosted} and {@link HostedResult} the layouts of a batch and of its results.
 * Their manifests tell them apart.
 */
final class HostedMessages {
  private HostedMessages() {}

  /**
   * Remoting keeps its queue during a cut, perhaps until the request ids have expired, and
   * serializes a message only when that leaves the queue. So requests that their client or relay
   * has given up become one entry that does nothing. A serializer can drop a message only with an
   * error. No client awaits the id 0, so none takes the outcome of that entry for that of a
   * request.
   */
  static ProposeBatch layoutOf(ProposeHosted hosted) {
    boolean isGivenUp =
        hosted.replyTo() instanceof DivertedRef<?> client && !client.waits().getAsBoolean();
    List<Payload> requests = isGivenUp ? List.of(Payload.of(Envelope.quiet(0))) : hosted.requests();
    return new ProposeBatch(
        isGivenUp ? 0 : hosted.id(),
        requests,
        hosted.replyTo().unsafeUpcast(),
        hosted.generation());
  }

  static BatchResults layoutOf(HostedResult hosted) {
    return new BatchResults(hosted.batch(), hosted.first(), hosted.results());
  }

  static ProposeHosted readRequests(byte[] bytes, Refs refs) {
    ProposeBatch read = RequestFormat.readProposeBatch(bytes, refs);
    return new ProposeHosted(
        read.id(), read.commands(), read.replyTo().unsafeUpcast(), read.generation());
  }

  static HostedResult readResults(byte[] bytes) {
    BatchResults read = ResultFormat.readBatch(bytes);
    return new HostedResult(read.batch(), read.first(), read.results());
  }
}
