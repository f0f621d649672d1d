package org.raftactors.internal.actor;

import java.util.Optional;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.NodeEvent;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/** Logs and counts what happens to the snapshots of a replica. Keeps nothing. */
final class SnapshotReports {
  private final String label;
  private final ReplicaMonitor monitor;

  SnapshotReports(String label, ReplicaMonitor monitor) {
    this.label = label;
    this.monitor = monitor;
  }

  void happened(SnapshotEvent event) {
    Monitor node = monitor.node();
    if (event instanceof SnapshotEvent.Saved saved) {
      monitor.snapshotEnded(Optional.empty());
      node.count(Counter.SNAPSHOTS_TAKEN);
      node.count(Counter.SNAPSHOT_BYTES_WRITTEN, saved.snapshot().sizeBytes());
      report(
          "saved snapshot "
              + saved.snapshot().name()
              + " of "
              + saved.snapshot().sizeBytes()
              + " bytes");
    } else if (event instanceof SnapshotEvent.SaveFailed failed && !failed.permanent()) {
      monitor.snapshotEnded(Optional.of(failed.reason()));
      node.count(Counter.SNAPSHOTS_FAILED);
    } else if (event instanceof SnapshotEvent.SendEnded ended) {
      sendEnded(ended);
    } else if (event instanceof SnapshotEvent.Received) {
      monitor.receiveEnded(Optional.empty());
      node.count(Counter.SNAPSHOTS_RECEIVED);
    } else if (event instanceof SnapshotEvent.ReceiveFailed failed) {
      monitor.receiveEnded(Optional.of(failed.reason()));
      node.count(Counter.SNAPSHOT_RECEIVES_FAILED);
      monitor
          .failures()
          .warn(
              "{} has not received a snapshot from {}: {}",
              label,
              monitor.name(failed.from()),
              failed.reason());
    } else if (event instanceof SnapshotEvent.Installed installed) {
      monitor.snapshotEnded(Optional.empty());
      report("installed snapshot " + installed.snapshot().name());
    }
  }

  private void sendEnded(SnapshotEvent.SendEnded ended) {
    String to = monitor.name(ended.to());
    if (ended.delivered()) {
      monitor.node().count(Counter.SNAPSHOTS_SENT);
      report("sent its snapshot at index " + ended.index() + " to " + to);
    } else {
      monitor.node().count(Counter.SNAPSHOT_SENDS_FAILED);
      monitor
          .failures()
          .about(ended.to())
          .info("{} could not send a snapshot to {}: {}", label, to, ended.detail());
    }
  }

  private void report(String text) {
    monitor.report(NodeEvent.Kind.SNAPSHOT, label + " " + text);
  }
}
