package org.raftactors.cluster.internal.client;

import org.raftactors.Codec;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/** Decodes the results within outcomes. */
public final class ResultDecoding<R> {
  private final Codec<R> codec;

  public ResultDecoding(Codec<R> codec) {
    this.codec = codec;
  }

  Codec<R> codec() {
    return codec;
  }

  public ProposalResult<R> decoded(ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Committed<byte[]> committed) {
      return new ProposalResult.Committed<>(decoded(committed.result()), committed.token());
    }
    return withoutResult(result);
  }

  /** Gives a rejected or unknown outcome another type of result. */
  public static <V> ProposalResult<V> withoutResult(ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Rejected<byte[]> rejected) {
      return rejected.asProposalResult();
    }
    return new ProposalResult.Unknown<>(((ProposalResult.Unknown<byte[]>) result).reason());
  }

  /** A replica of this actor system may have sent the value instead of its bytes. */
  @SuppressWarnings("unchecked") // It does that only if it has the same codec.
  public ReadResult<R> decoded(ReadResult<byte[]> result) {
    if (result instanceof ReadResult.Answered<?> answered) {
      R value = answered.result() instanceof byte[] bytes ? decoded(bytes) : (R) answered.result();
      return new ReadResult.Answered<>(value, answered.token());
    }
    return ((ReadResult.Rejected<byte[]>) result).asReadResult();
  }

  private R decoded(byte[] bytes) {
    return CodecCalls.decode(codec, bytes);
  }
}
