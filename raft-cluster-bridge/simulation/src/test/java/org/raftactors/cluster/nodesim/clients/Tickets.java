package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.nodesim.machine.Caller;

/**
 * Prepares commands, and decides each ticket twice through any nodes. All decisions must report the
 * same outcome, which someone must have asked for, and which the state machines must bear out.
 */
final class Tickets {

  private static final Duration DECIDED_WITHIN = Duration.ofSeconds(6);

  /** A ticket with this time to live outlasts every run. */
  private static final Duration LONG_LIFE = Duration.ofDays(30);

  private final Calls calls;

  Tickets(Calls calls) {
    this.calls = calls;
  }

  void prepare(Caller at, String key) {
    String entry = calls.newEntry();
    Duration life =
        calls.random.nextBoolean() ? LONG_LIFE : Duration.ofMillis(calls.random.nextInt(1, 5_000));
    Attempts commits = new Attempts(calls, key, entry);
    calls.judge(
        calls.call(
            at, "prepare " + entry, () -> at.client(key).prepare(key, key + " " + entry, life)),
        result -> {
          if (result instanceof ProposalResult.Committed<Ticket> prepared) {
            Open open = new Open(commits, key, entry, prepared.result(), life);
            calls.later(DECIDED_WITHIN, open::decide);
            calls.later(DECIDED_WITHIN, open::decide);
          }
        });
  }

  /** A prepared ticket, and what its deciders have asked for and were told. */
  private final class Open {
    private final Attempts commits;
    private final String key;
    private final String entry;
    private final Ticket ticket;
    private final Duration life;
    private @Nullable TicketOutcome<String> told;

    /** The calls to roll back that were not rejected, and so may take effect. */
    private int rollBacks;

    Open(Attempts commits, String key, String entry, Ticket ticket, Duration life) {
      this.commits = commits;
      this.key = key;
      this.entry = entry;
      this.ticket = ticket;
      this.life = life;
    }

    void decide(Caller at) {
      if (calls.random.nextInt(3) > 0) {
        commits.send(at, () -> at.client(key).commit(ticket), this::answered);
      } else {
        rollBack(at);
      }
    }

    private void rollBack(Caller at) {
      rollBacks++;
      calls.judge(
          calls.call(at, "roll back " + entry, () -> at.client(key).rollBack(ticket)),
          result -> {
            rollBacks -= result instanceof ProposalResult.Rejected<?> ? 1 : 0;
            answered(result);
          });
    }

    private void answered(@Nullable ProposalResult<TicketOutcome<String>> result) {
      if (!(result instanceof ProposalResult.Committed<TicketOutcome<String>> committed)) {
        return;
      }
      TicketOutcome<String> outcome = committed.result();
      calls.world.count("ticket " + outcome.getClass().getSimpleName());
      if (told != null && !told.equals(outcome)) {
        fail("was " + told + ", and is " + outcome);
      } else if (outcome instanceof TicketOutcome.Applied<String> applied) {
        commits.applied(applied.result());
      } else if (isJustified(outcome)) {
        calls.chronicle.rejected(entry, outcome);
      } else {
        fail("is " + outcome + " without a cause");
      }
      told = outcome;
    }

    /** No ticket may be unknown, since both decisions end well within {@code id-time-to-live}. */
    private boolean isJustified(TicketOutcome<String> outcome) {
      return outcome instanceof TicketOutcome.RolledBack<String>
          ? rollBacks > 0
          : outcome instanceof TicketOutcome.Expired<String> && !life.equals(LONG_LIFE);
    }

    private void fail(String what) {
      calls.world.fail("exactly once", "the ticket of " + entry + " " + what);
    }
  }
}
