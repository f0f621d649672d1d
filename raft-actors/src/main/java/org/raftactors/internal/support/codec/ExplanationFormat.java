package org.raftactors.internal.support.codec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;

/**
 * The causes and details of the rejections in an answer. They form a trailer after the answer's
 * checksum. An answer whose rejections all have the general cause of their reason has no trailer.
 *
 * <p>Layout: version; number of explanations; for each its code, whether a retry can help, and its
 * detail; for each result of the answer one byte, which is the number of its explanation from 1 on,
 * or 0 for none; CRC32C of the whole message. Causes travel by their codes, so a receiver can pass
 * on a cause that only a later release knows.
 */
final class ExplanationFormat {

  private static final int VERSION = 1;

  // Together these keep a trailer within the room that a full batch of results leaves in a frame.
  private static final int MAX_EXPLANATIONS = 8;
  private static final int MAX_TEXT_BYTES = 400;

  private record Explanation(String code, boolean retryCanHelp, String detail) {
    static Explanation of(RejectCause cause, String detail) {
      return new Explanation(cause.code(), cause.retryCanHelp(), detail);
    }
  }

  private ExplanationFormat() {}

  /** Writes the trailer for the results of an answer, if any of them needs an explanation. */
  static void write(List<?> results, ByteWriter out) {
    if (!hasRejection(results)) {
      return;
    }
    List<Explanation> distinct = new ArrayList<>();
    byte[] numbers = new byte[results.size()];
    for (int i = 0; i < numbers.length; i++) {
      if (results.get(i) instanceof Rejection rejection) {
        numbers[i] = (byte) numberOf(rejection, distinct);
      }
    }
    if (distinct.isEmpty()) {
      return;
    }
    out.putByte(VERSION);
    out.putByte(distinct.size());
    for (Explanation explanation : distinct) {
      putShortened(explanation.code(), out);
      out.putByte(explanation.retryCanHelp() ? 1 : 0);
      putShortened(explanation.detail(), out);
    }
    out.putRaw(numbers, 0, numbers.length);
    out.putHeaderChecksum();
  }

  private static boolean hasRejection(List<?> results) {
    for (Object result : results) {
      if (result instanceof Rejection) {
        return true;
      }
    }
    return false;
  }

  private static int numberOf(Rejection rejection, List<Explanation> distinct) {
    RejectCause general = RejectCause.of(rejection.reason());
    Explanation explanation = Explanation.of(rejection.cause(), rejection.detail());
    if (!explanation.equals(Explanation.of(general, general.description()))
        && !distinct.contains(explanation)
        && distinct.size() < MAX_EXPLANATIONS) {
      distinct.add(explanation);
    }
    return distinct.indexOf(explanation) + 1;
  }

  private static void putShortened(String text, ByteWriter out) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.putBytes(bytes.length > MAX_TEXT_BYTES ? Arrays.copyOf(bytes, MAX_TEXT_BYTES) : bytes);
  }

  /**
   * Reads the trailer, if there is one, and returns the results with their explanations.
   *
   * <p>The outcomes have a checksum of their own, and are certain without their causes. So a
   * trailer that is damaged or of a later version is left out. Refusing the answer would turn a
   * rejection into an unknown outcome.
   */
  static List<ProposalResult<byte[]>> read(List<ProposalResult<byte[]>> results, ByteReader in) {
    if (in.remaining() == 0) {
      return results;
    }
    try {
      return in.getByte() == VERSION ? explained(results, in) : results;
    } catch (DecodeException e) {
      return results;
    }
  }

  private static List<ProposalResult<byte[]>> explained(
      List<ProposalResult<byte[]>> results, ByteReader in) {
    List<Explanation> distinct = new ArrayList<>();
    for (int left = in.getByte(); left > 0; left--) {
      distinct.add(new Explanation(in.getText("code"), in.getBoolean(), in.getText("detail")));
    }
    List<ProposalResult<byte[]>> explained = new ArrayList<>(results.size());
    for (ProposalResult<byte[]> result : results) {
      int number = in.getByte();
      if (number == 0) {
        explained.add(result);
      } else if (number > 0 && number <= distinct.size() && result instanceof Rejection plain) {
        Explanation its = distinct.get(number - 1);
        RejectCause cause = RejectCause.of(its.code(), plain.reason(), its.retryCanHelp());
        explained.add(
            ProposalResult.Rejected.of(cause, its.detail(), plain.leader(), plain.retryAfter()));
      } else {
        throw in.malformed("explanation " + number + " fits no rejection");
      }
    }
    in.checkHeader();
    return explained;
  }
}
