package org.raftactors.internal.commands.stream;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.Applied;
import org.raftactors.Codec;
import org.raftactors.Token;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/**
 * One command of a stream, still encoded. Only a reader of outcomes gets a sender and a run.
 *
 * @param place the command's place in its entry, from 0
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record FollowedCommand(
    Token token,
    int place,
    Instant time,
    byte[] bytes,
    Optional<String> sender,
    Verdict.@Nullable Run run) {

  public <C> C decode(Codec<C> commands) {
    return CodecCalls.decode(commands, bytes);
  }

  public <C, R> Applied<C, R> withOutcome(Codec<C> commands, Codec<R> results) {
    return new AppliedCommand<>(this, commands, results);
  }

  /** Returns the number of bytes that count towards a reader's buffer. */
  public long size() {
    return bytes.length + 2L * sender.orElse("").length() + (run == null ? 0 : run.size());
  }
}
