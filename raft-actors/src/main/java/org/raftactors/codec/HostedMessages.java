package org.raftactors.codec;

import org.raftactors.BatchResults;
import org.raftactors.HostedResult;
import org.raftactors.ProposeBatch;
import org.raftactors.ProposeHosted;

/**
 * Gives {@link ProposeHosted} and {@link HostedResult} the layouts of a batch and of its results.
 * Their manifests tell them apart.
 */
final class HostedMessages {
  private HostedMessages() {}

  static ProposeBatch layoutOf(ProposeHosted hosted) {
    return new ProposeBatch(
        hosted.id(), hosted.requests(), hosted.replyTo().unsafeUpcast(), hosted.generation());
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
