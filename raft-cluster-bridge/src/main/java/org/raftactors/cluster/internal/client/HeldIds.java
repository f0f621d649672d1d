package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.apache.pekko.Done;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Renews the request ids of the commands that one run of a {@link RaftFlow} has taken and not yet
 * emitted. Such a command can wait for any length of time, for an earlier command or for demand,
 * and a restarted stream would send it again. All held ids are renewed, since a command without an
 * outcome may have been applied, too, by this run or by an earlier run.
 *
 * <p>A renewal that fails does not fail the stream, because the restart is what could double the
 * command. Thread-safe; nothing is durable.
 */
public final class HeldIds {

  /** Sends one renewal. */
  public interface Renewal {
    CompletionStage<ProposalResult<Done>> send(Duration within);
  }

  private static final class Held {
    final Renewal renewal;

    /** The last round in which the id was taken or renewed. */
    volatile long freshIn;

    Held(Renewal renewal, long round) {
      this.renewal = renewal;
      this.freshIn = round;
    }
  }

  /** Two rounds in a row may fail before an id has less than half of its time left. */
  private static final int ROUNDS_IN_A_LIFE = 8;

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(100);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(RaftFlow.class));
  private final Queue<Held> held = new ConcurrentLinkedQueue<>();
  private final Duration interval;
  private final BiConsumer<Duration, Runnable> scheduler;
  private boolean hasBegun;
  private volatile long round;
  private volatile boolean stopped;

  public HeldIds(Duration timeToLive, BiConsumer<Duration, Runnable> scheduler) {
    this.interval = timeToLive.dividedBy(ROUNDS_IN_A_LIFE);
    this.scheduler = scheduler;
  }

  /** Adds the id of the next command. Called by one thread at a time. */
  public void hold(Renewal renewal) {
    held.add(new Held(renewal, round));
    if (!hasBegun) {
      hasBegun = true;
      scheduler.accept(interval, () -> renewAll(1));
    }
  }

  /** Lets the oldest id expire, because its command is emitted. */
  public void releaseOldest() {
    held.poll();
  }

  /** Renews all ids a last time, because a stream may end before its first round. */
  public void stop() {
    for (Held id : held) {
      // With a long deadline, the renewals of many restarts would fill the client in an outage.
      var unused = id.renewal.send(Duration.ofSeconds(10));
    }
    stopped = true;
    held.clear();
  }

  private void renewAll(long number) {
    if (!stopped) {
      round = number;
      scheduler.accept(interval, () -> renewAll(number + 1));
      held.forEach(id -> renew(id, number));
    }
  }

  private void renew(Held id, long inRound) {
    if (stopped || inRound != round) {
      return;
    }
    var unused =
        id.renewal
            .send(interval)
            .thenAccept(
                outcome -> {
                  if (outcome instanceof ProposalResult.Committed) {
                    id.freshIn = inRound;
                  } else {
                    failed(id, inRound, outcome);
                  }
                });
  }

  /** Warns only if the id will have less than half of its time left before the next round. */
  private void failed(Held id, long inRound, ProposalResult<Done> outcome) {
    if (inRound - id.freshIn >= ROUNDS_IN_A_LIFE / 2) {
      log.warn(
          "a flow cannot renew a request id that it has held for about half of id-time-to-live:"
              + " {}. If the id expires, a restart of the stream may apply a command again",
          outcome);
    }
    if (outcome instanceof ProposalResult.Rejected<Done> rejected && rejected.retryCanHelp()) {
      scheduler.accept(SHORTEST_PAUSE.plus(rejected.retryAfter()), () -> renew(id, inRound));
    }
  }
}
