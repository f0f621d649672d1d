package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.requests.BatchResults;

/** Causes cross the wire in a trailer, which leaves the bytes before it unchanged. */
class ExplanationFormatTest {
  private static final Optional<ReplicaId> LEADER = Optional.of(new ReplicaId(2));
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static Rejected<byte[]> rejection(RejectCause cause, String detail) {
    return Rejected.of(cause, detail, LEADER, PAUSE);
  }

  private static Rejected<byte[]> plain(Rejection rejection) {
    return new Rejected<>(rejection.reason(), rejection.leader(), rejection.retryAfter());
  }

  private static byte[] bytes(Rejection rejection) {
    ByteWriter out = ByteWriter.ofSize(1);
    ResultFormat.writeRejected(rejection, out);
    return out.toArray();
  }

  private static byte[] bytes(List<ProposalResult<byte[]>> results) {
    ByteWriter out = ByteWriter.ofSize(1);
    ResultFormat.write(new BatchResults(7, 0, results), out);
    return out.toArray();
  }

  @Test
  void everyCause_comesBack_afterTheUnchangedAnswer() {
    for (RejectCause cause : RejectCause.known()) {
      Rejected<byte[]> sent = rejection(cause, cause.description());
      byte[] bytes = bytes(sent);

      assertThat(bytes).startsWith(bytes(plain(sent)));
      assertThat(ResultFormat.readProposalRejected(bytes)).hasToString(sent.toString());
      assertThat(ResultFormat.readReadRejected(bytes).cause()).isSameAs(cause);
    }
  }

  @Test
  void causeOfALaterRelease_keepsItsCodeDetailAndAdvice() {
    RejectCause later = RejectCause.of("moon-phase", RejectReason.UNAVAILABLE, false);

    Rejection read = ResultFormat.readProposalRejected(bytes(rejection(later, "It is new moon.")));

    assertThat(read.cause().code()).isEqualTo("moon-phase");
    assertThat(read.detail()).isEqualTo("It is new moon.");
    assertThat(read.retryCanHelp()).isFalse();
  }

  @Test
  void resultsOfABatch_keepTheirOwnCauses() {
    Rejected<byte[]> unreadable = rejection(RejectCause.COMMAND_UNREADABLE, "One.");
    Rejected<byte[]> large = rejection(RejectCause.COMMAND_TOO_LARGE, "Two.");
    ProposalResult<byte[]> unknown = new ProposalResult.Unknown<>(UnknownReason.STOPPED);
    List<ProposalResult<byte[]>> sent =
        List.of(unreadable, unknown, large, plain(large), unreadable);

    byte[] bytes = bytes(sent);

    assertThat(ResultFormat.readBatch(bytes).results()).hasToString(sent.toString());
    assertThat(bytes)
        .startsWith(
            bytes(List.of(plain(large), unknown, plain(large), plain(large), plain(large))));
  }

  @Test
  void trailer_staysSmall_withManyLongDetails() {
    List<ProposalResult<byte[]>> explained = new ArrayList<>();
    List<ProposalResult<byte[]>> plain = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      Rejected<byte[]> each = rejection(RejectCause.QUERY_FAILED, i + "x".repeat(10_000));
      explained.add(each);
      plain.add(plain(each));
    }

    byte[] bytes = bytes(explained);

    assertThat(bytes.length - bytes(plain).length).isLessThan(4096);
    assertThat(ResultFormat.readBatch(bytes).results()).isEqualTo(plain);
  }

  @Test
  void damagedTrailer_leavesTheRejectionWithItsGeneralCause() {
    Rejected<byte[]> sent = rejection(RejectCause.REPLICA_FAILED, "It failed.");
    byte[] whole = bytes(sent);
    for (int at = bytes(plain(sent)).length; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= (byte) 0x81;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, at))) {
        assertThat(ResultFormat.readProposalRejected(damaged)).hasToString(plain(sent).toString());
      }
    }
  }
}
