package org.raftactors.cluster.internal.client.projection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.Committed;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowedCommand;

class FeedbackTest {

  private long nanos;
  private final Feedback feedback = new Feedback(() -> nanos);

  @Test
  void chainOfOwnCommands_isReported_untilItHasEnded() {
    for (long index = 1; index < 200; index++) {
      commit(index + 1, index);
    }
    assertThat(feedback.isLasting()).isTrue();
    nanos += Duration.ofSeconds(30).toNanos();
    assertThat(feedback.isLasting()).isFalse();
  }

  @Test
  void handlerThatAnswersOthers_isNotReported_whenEachBatchHasItsLastAnswer() {
    for (long index = 1; index < 2_000; index += 2) {
      commit(index + 2, index, index + 1);
      assertThat(feedback.isLasting()).isFalse();
    }
  }

  private void commit(long written, long... handled) {
    nanos += Duration.ofMillis(100).toNanos();
    feedback
        .begin(LongStream.of(handled).mapToObj(FeedbackTest::entry).toList(), "v1 " + written)
        .accept(token(written));
  }

  private static Committed<FollowedCommand> entry(long index) {
    var command =
        new FollowedCommand(token(index), 0, Instant.EPOCH, new byte[8], Optional.empty(), null);
    return new Committed<>(
        token(index), Instant.EPOCH, List.of(command), List.of(Optional.empty()));
  }

  private static Token token(long index) {
    return new Token(new PartitionId(1), 1, 1, index);
  }
}
