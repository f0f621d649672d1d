package org.raftactors.internal.actor.machine.applying;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Verdict;

/**
 * Gives the verdict of a request that has failed slowly to the copies of it that were already
 * waiting. A failure leaves no request id, so each copy would hold up the partition again. A
 * caller's copy that arrives after the failure does run, because the caller may have removed the
 * cause.
 *
 * <p>A failure has no effect, so repeating it is always safe. It is forgotten with the first round
 * that has no earlier request. Belongs to the state machine's thread; nothing is durable.
 */
public final class SlowFailures {

  private record Copy(long position, int length, int checksum) {}

  private record Failure(Verdict verdict, long until) {}

  private final Map<Copy, Failure> failures = new HashMap<>(0);

  /** Notes the verdict for the copies that are admitted before a time. */
  public void add(long position, Payload request, Verdict verdict, long until) {
    failures.put(
        new Copy(position, request.length(), request.crc32c()), new Failure(verdict, until));
  }

  public @Nullable Verdict find(long position, Payload request, long admittedAt) {
    Failure failure = failures.get(new Copy(position, request.length(), request.crc32c()));
    return failure != null && admittedAt < failure.until ? failure.verdict : null;
  }

  public void forgetUpTo(long time) {
    failures.values().removeIf(failure -> failure.until <= time);
  }
}
