package org.raftactors.cluster.internal.client.plain;

import java.time.Duration;
import java.util.function.LongConsumer;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.internal.support.loop.Loops;

/**
 * Runs a client's {@link Rounds}, guarded by this object's lock. Proposals are passed on under the
 * lock, so that they keep their order; futures are completed outside of it.
 */
public final class RoundSender {

  private final ClientEnvironment environment;
  private final Routing routing;
  private final Rounds rounds;
  private long timerAt = Rounds.NEVER;
  private boolean closed;

  /** Published only after all proposals that waited were passed on, so that none is overtaken. */
  private volatile long restUntil;

  public RoundSender(ClientEnvironment environment, Routing routing) {
    this.environment = environment;
    this.routing = routing;
    ClientSettings settings = environment.settings();
    this.rounds = new Rounds(settings.linger().toNanos(), settings.adaptsLinger());
  }

  public void propose(PendingProposal proposal, PartitionId owner, long calledAt) {
    if (calledAt < restUntil) {
      routing.propose(proposal);
    } else {
      step(now -> rounds.add(proposal, owner, now)).run();
    }
  }

  /** To be called before the proposer hears of the outcome. */
  public void answered(PendingProposal proposal) {
    if (proposal.round != PendingProposal.NO_ROUND) {
      step(now -> rounds.answered(proposal, now)).run();
    }
  }

  /** Holds nothing back any more. */
  public void close() {
    step(now -> closed = true).run();
  }

  /** One input; returns the completions to be run without the lock. */
  private synchronized Runnable step(LongConsumer input) {
    long now = environment.now();
    input.accept(now);
    long dueAt = rounds.dueAt();
    if (dueAt == Rounds.NEVER) {
      return () -> {};
    }
    if (closed || dueAt <= now) {
      Runnable completions = Loops.writeTogether(() -> routing.proposeAll(rounds.take(now)));
      restUntil = rounds.restUntil();
      return completions;
    }
    if (dueAt < timerAt) {
      timerAt = dueAt;
      // Pekko's scheduler ticks every 10 ms, which is longer than a round.
      environment
          .process()
          .delayed(Duration.ofNanos(dueAt - now), environment.executor())
          .execute(() -> ring(dueAt));
    }
    return () -> {};
  }

  private void ring(long armedFor) {
    step(now -> timerAt = timerAt == armedFor ? Rounds.NEVER : timerAt).run();
  }
}
