package org.raftactors.internal.actor;

import java.time.Duration;
import org.raftactors.PartitionStatus;
import org.raftactors.TransferOutcome;
import org.raftactors.internal.core.CoreObserver;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * Tells the {@link Monitor} what one incarnation does: counts per message or batch, and a sample
 * about once a second. Owned by the replica's actor. It has no timer and sends nothing.
 */
final class ReplicaWatch implements CoreObserver {

  private static final long SAMPLE_INTERVAL = Duration.ofSeconds(1).toNanos();

  private final ReplicaMonitor monitor;
  private final Monitor node;
  private final RaftCore core;
  private final ChangeLog changes;

  private long sampleDueAt;

  ReplicaWatch(String label, ReplicaMonitor monitor, RaftCore core) {
    this.monitor = monitor;
    this.node = monitor.node();
    this.core = core;
    this.changes = new ChangeLog(label, monitor, core.hardState().term(), core.members());
  }

  @Override
  public void committed(int commands, long nanos) {
    node.count(Counter.COMMANDS_COMMITTED, commands);
    node.histogram(Distribution.COMMIT_LATENCY).record(nanos);
  }

  @Override
  public void heartbeatDue(long lateNanos) {
    node.histogram(Distribution.HEARTBEAT_DELAY).record(lateNanos);
  }

  @Override
  public void resigned(Resignation reason) {
    changes.resigned(reason);
  }

  @Override
  public void transferEnded(TransferOutcome outcome) {
    node.count(
        outcome == TransferOutcome.DONE
            ? Counter.LEADERSHIP_TRANSFERS
            : Counter.LEADERSHIP_TRANSFERS_FAILED);
  }

  void omitFirstElection() {
    changes.omitFirstElection();
  }

  void count(Counter counter) {
    node.count(counter);
  }

  void writes(int entries) {
    node.histogram(Distribution.WRITE_ENTRIES).record(entries);
  }

  void leadershipChanged(Effect.LeadershipChanged change, long now) {
    changes.leadership(change, core.vitals().leaderSilenceNanos(), now);
    sampleDueAt = now;
  }

  /** Ends a step. Returns true if a sample is due. */
  boolean stepEnded(long now) {
    return changes.members(core.members()) || now >= sampleDueAt;
  }

  void publish(PartitionStatus status, FailureCode code, long now) {
    Vitals vitals = core.vitals();
    sampleDueAt = now + SAMPLE_INTERVAL;
    changes.machine(vitals.machine(), status.detail());
    monitor.publish(status, code, vitals, now);
  }
}
