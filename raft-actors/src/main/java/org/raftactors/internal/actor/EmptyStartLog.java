package org.raftactors.internal.actor;

import java.time.Duration;
import org.raftactors.RejectCause;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.monitoring.ThrottledLog;

/** Says why a replica that has started empty does not vote yet. Belongs to one incarnation. */
final class EmptyStartLog {

  /** Shorter than the default deadline, so that a warning precedes the first rejected request. */
  private static final long PATIENCE = Duration.ofSeconds(3).toNanos();

  private final String label;
  private final ThrottledLog log;
  private final long warnsAt;

  EmptyStartLog(String label, ThrottledLog log, long now) {
    this.label = label;
    this.log = log;
    this.warnsAt = now + PATIENCE;
  }

  /** Returns the reason for the replica's status, and logs it if the wait is long. */
  StatusDetail explain(RaftCore core, long now) {
    String reason = RejectCause.REPLICA_EMPTY.description();
    if (!core.doubts().unheardVoters().isEmpty()) {
      reason += " It has no answer from " + core.doubts().unheardVoters() + ".";
    }
    if (now >= warnsAt) {
      log.warn("{}: {}", label, reason);
    }
    return StatusDetail.of(reason);
  }
}
