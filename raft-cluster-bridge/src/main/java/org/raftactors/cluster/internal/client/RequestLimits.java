package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.Optional;
import org.raftactors.Codec;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;

/** Rejects a request for its key or its size before the whole request is encoded. */
public final class RequestLimits {

  /** Ends the encoding of a request, whose caller gets the rejection and not this exception. */
  public static final class Exceeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final transient Rejected<byte[]> rejection;

    private Exceeded(Rejected<byte[]> rejection) {
      super(rejection.detail(), null, false, false);
      this.rejection = rejection;
    }
  }

  private RequestLimits() {}

  /** Throws {@link Exceeded} if a command must not have this key. */
  public static void checkKey(ValueCheck check, String key) {
    String excess = check.excessOfKey(key);
    if (excess != null) {
      String detail = "The key of the command " + excess + ".";
      throw new Exceeded(
          Rejected.of(RejectCause.KEY_TOO_LONG, detail, Optional.empty(), Duration.ZERO));
    }
  }

  /**
   * Encodes a command, or throws {@link Exceeded}.
   *
   * @param bytesBefore of the earlier commands of the same batch
   */
  public static <C> byte[] encodeCommand(
      ValueCheck check, Codec<C> codec, C command, int bytesBefore, int maxBytes) {
    try {
      return check.encodeCommand(codec, command, maxBytes - bytesBefore);
    } catch (ValueTooLargeException e) {
      throw new Exceeded(
          Rejections.tooLarge(RejectCause.COMMAND_TOO_LARGE, e.sizeAfter(bytesBefore), maxBytes));
    }
  }

  /** Encodes a query, or throws {@link Exceeded}. */
  public static <Q> byte[] encodeQuery(ValueCheck check, Codec<Q> codec, Q query, int maxBytes) {
    try {
      return check.encode(codec, query, maxBytes);
    } catch (ValueTooLargeException e) {
      throw new Exceeded(Rejections.tooLarge(RejectCause.QUERY_TOO_LARGE, e.size(), maxBytes));
    }
  }
}
