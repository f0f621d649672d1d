package org.raftactors.journal.internal.lease;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the commands of all leases of a process that have the same times, and renews these leases
 * together. Thread-safe; it calls no holder while it holds its lock.
 */
public final class LeaseKeeper {

  private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);

  private static final long RETRY_AFTER = Duration.ofMillis(200).toNanos();

  private final LeasePort port;
  private final LeaseTimes times;
  private final Map<Long, LeaseHolder> holders = new LinkedHashMap<>();
  private boolean isScheduled;

  /** Makes a keeper, which does nothing until a lease is acquired. */
  public LeaseKeeper(LeasePort port, LeaseTimes times) {
    this.port = port;
    this.times = times;
  }

  LeasePort port() {
    return port;
  }

  LeaseTimes times() {
    return times;
  }

  synchronized void keep(long grant, LeaseHolder holder) {
    holders.put(grant, holder);
    if (!isScheduled) {
      isScheduled = port.schedule(times.interval().toNanos(), this::renewAll);
    }
  }

  synchronized void forget(long grant) {
    holders.remove(grant);
  }

  private void renewAll() {
    Map<Long, LeaseHolder> due;
    synchronized (this) {
      due = new LinkedHashMap<>(holders);
      isScheduled = !due.isEmpty() && port.schedule(times.interval().toNanos(), this::renewAll);
    }
    List<Long> grants = List.copyOf(due.keySet());
    for (int from = 0; from < grants.size(); from += LeaseCommand.MOST_GRANTS) {
      renew(grants.subList(from, Math.min(grants.size(), from + LeaseCommand.MOST_GRANTS)), due);
    }
  }

  private void renew(List<Long> grants, Map<Long, LeaseHolder> due) {
    long sent = port.nanoTime();
    long sentMillis = port.wallMillis();
    var unused =
        send(new LeaseCommand.Renew(grants), "the renewal of " + grants.size() + " leases")
            .whenComplete(
                (answer, failure) -> {
                  if (answer instanceof LeaseAnswer.Renewed renewed) {
                    Set<Long> ended = new HashSet<>(renewed.ended());
                    for (long grant : grants) {
                      LeaseHolder holder = due.get(grant);
                      if (holder != null) {
                        holder.onRenewal(grant, sent, sentMillis, !ended.contains(grant));
                      }
                    }
                  } else if (failure != null) {
                    LOG.warn("{}", failure.getMessage());
                  }
                });
  }

  /** Retries a command until it is committed, and fails after the operation's timeout. */
  CompletionStage<LeaseAnswer> send(LeaseCommand command, String what) {
    CompletableFuture<LeaseAnswer> answer = new CompletableFuture<>();
    attempt(command, what, port.nanoTime() + times.operation().toNanos(), answer);
    return answer;
  }

  private void attempt(
      LeaseCommand command, String what, long deadline, CompletableFuture<LeaseAnswer> answer) {
    Duration within = Duration.ofNanos(Math.max(1_000_000, deadline - port.nanoTime()));
    var unused =
        port.propose(command, within)
            .whenComplete(
                (result, failure) -> {
                  if (result instanceof ProposalResult.Committed<LeaseAnswer> committed) {
                    answer.complete(committed.result());
                  } else if (deadline - port.nanoTime() <= RETRY_AFTER
                      || !port.schedule(
                          RETRY_AFTER, () -> attempt(command, what, deadline, answer))) {
                    answer.completeExceptionally(timeout(what, failure == null ? result : failure));
                  }
                });
  }

  private LeaseTimeoutException timeout(String what, Object lastOutcome) {
    return new LeaseTimeoutException(
        "%s was not confirmed within the lease-operation-timeout of %dms. The last outcome was: %s"
            .formatted(what, times.operation().toMillis(), describe(lastOutcome)));
  }

  private static String describe(Object outcome) {
    if (!(outcome instanceof Rejection rejection)) {
      return outcome.toString();
    }
    String text = "a rejection (%s). %s".formatted(rejection.cause(), rejection.detail());
    if (rejection.cause().equals(RejectCause.NODE_NOT_STARTED)) {
      return text + " In the mode alone, the include of raft-persistence.conf makes that call.";
    } else if (rejection.cause().equals(RejectCause.APPLICATION_MISSING)) {
      return text
          + " This passes if the nodes have just started. If your code starts the nodes, it must"
          + " pass RaftLease.application() to RaftNode.start.";
    }
    return text;
  }
}
