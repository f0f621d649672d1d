package org.raftactors.metrics;

import java.util.List;
import java.util.Map;
import org.raftactors.RejectReason;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Counters and histograms over all replicas of a node, also those that have left.
 *
 * <h2>A new metric</h2>
 *
 * <p>{@code Counter.LEASE_READS} is a counter to copy.
 *
 * <ol>
 *   <li>Add a constant with a comment at the end of {@code Counter}, in the package {@code
 *       monitoring} of {@code raft-actors}. This enum is released, but its Javadoc announces new
 *       constants.
 *   <li>Count where the event happens, with {@code monitor.node().count(...)} in a replica, or
 *       {@code Monitor.get(system).count(...)} elsewhere. The core has no monitor, so count in
 *       {@code internal/actor/Effects}, which carries out its decisions.
 *   <li>Add a line {@code count(name, description, counter)} to {@code ProtocolMeters} in {@code
 *       raft-cluster-bridge/metrics}. The name {@code raft.lease.reads} becomes {@code
 *       raft_lease_reads_total}. The description has no full stop at its end.
 *   <li>Run {@code .ci/run-test MetricsPageTest -Dreference.update=true}, which adds the metric to
 *       the manual. That test's {@code SECTIONS} choose the table by the metric's name.
 *   <li>Test the count with {@code Monitor.get(system).total(...)}, as {@code ReadLevelsTest} does.
 * </ol>
 *
 * <p>For a histogram, copy {@code Distribution.COMMIT_LATENCY} in the same way. The state of a
 * replica belongs in {@code Vitals} and {@code ReplicaMeters}, and a figure of the store in {@code
 * RocksDbCounters} and {@code StoreMeters}.
 */
final class ProtocolMeters {

  private final Meters meters;
  private final Monitor monitor;
  private final List<HistogramFeed> histograms;
  private final HistogramFeed apply;

  ProtocolMeters(Meters meters, Monitor monitor) {
    this.meters = meters;
    this.monitor = monitor;
    this.histograms =
        List.of(
            timer(
                "raft.commit.latency",
                "Time from the admission of a batch's first command to its commit. Each batch"
                    + " counts once",
                Distribution.COMMIT_LATENCY),
            timer(
                "raft.election.duration",
                "Time from the loss of a leader until the next one is known",
                Distribution.ELECTION_DURATION),
            timer(
                "raft.election.delay",
                "Time for which a leader was silent before a follower asked for pre-votes",
                Distribution.ELECTION_DELAY),
            timer(
                "raft.heartbeat.delay",
                "Time by which a leader's heartbeats were late. Much more than a tick of"
                    + " Pekko's scheduler means that the process pauses or has too few processors",
                Distribution.HEARTBEAT_DELAY),
            timer(
                "raft.archive.pause",
                "Time for which the node held back acknowledgements for a restore point or a"
                    + " backup",
                Distribution.ARCHIVE_PAUSE),
            timer(
                "raft.archive.round",
                "Time from the instant of a round of the log archive until its entries were stored",
                Distribution.ARCHIVE_ROUND),
            meters.summary(
                "raft.wal.batch.size",
                "Entries in one write of a replica",
                monitor.histogram(Distribution.WRITE_ENTRIES)::buckets));
    apply =
        timer(
            "raft.apply.duration",
            "Time in the state machine's apply. Beyond 5,000 commands a second, this is an"
                + " even sample",
            Distribution.APPLY);
    registerProtocol();
    registerSnapshots();
    registerPlans();
    registerArchive();
  }

  void refresh() {
    histograms.forEach(HistogramFeed::refresh);
    apply.refreshBySample();
  }

  private void registerProtocol() {
    count(
        "raft.commands.committed",
        "Commands that leaders on the node have committed",
        Counter.COMMANDS_COMMITTED);
    count("raft.term.changes", "Changes of a replica's term", Counter.TERM_CHANGES);
    count("raft.heartbeats.sent", "Heartbeats sent, also for reads", Counter.HEARTBEATS_SENT);
    count(
        "raft.lease.reads",
        "Reads served under a lease. These reads need no round of heartbeats",
        Counter.LEASE_READS);
    count(
        "raft.messages.forgotten.pairs",
        "Pairs of keys whose marks were deleted, because they were idle",
        Counter.FORGOTTEN_PAIRS);
    count(
        "raft.replica.crashes",
        "Crashes after which a replica is started again",
        Counter.REPLICA_CRASHES);
    count(
        "raft.leadership.transfers",
        "Attempts to hand leadership over",
        "outcome",
        Map.of(
            "done", Counter.LEADERSHIP_TRANSFERS, "failed", Counter.LEADERSHIP_TRANSFERS_FAILED));
    count(
        "raft.executor.operations",
        "Messages that replicas have handled",
        "operation.class",
        Map.of(
            "peer",
            Counter.PEER_MESSAGES,
            "client",
            Counter.CLIENT_MESSAGES,
            "internal",
            Counter.INTERNAL_MESSAGES));
    for (RejectReason reason : RejectReason.values()) {
      meters.counter(
          "raft.executor.rejections",
          "Proposals and reads that replicas did not admit. Clients retry most of these"
              + " requests, so some not_leader is normal",
          () -> monitor.rejections(reason),
          "reason",
          Meters.label(reason));
    }
  }

  private void registerSnapshots() {
    count(
        "raft.snapshots",
        "Attempts to take a snapshot",
        "outcome",
        Map.of("done", Counter.SNAPSHOTS_TAKEN, "failed", Counter.SNAPSHOTS_FAILED));
    count(
        "raft.snapshot.written.bytes",
        "Bytes of the snapshots taken",
        Counter.SNAPSHOT_BYTES_WRITTEN);
    count(
        "raft.snapshot.transfers",
        "Snapshots transferred",
        "direction",
        Map.of("out", Counter.SNAPSHOTS_SENT, "in", Counter.SNAPSHOTS_RECEIVED));
    count(
        "raft.snapshot.transfer.failures",
        "Failed transfers of snapshots",
        "direction",
        Map.of("out", Counter.SNAPSHOT_SENDS_FAILED, "in", Counter.SNAPSHOT_RECEIVES_FAILED));
    count(
        "raft.wal.compaction.passes",
        "Deletions of log entries that a snapshot has replaced",
        "outcome",
        Map.of("effective", Counter.COMPACTIONS, "failed", Counter.COMPACTIONS_FAILED));
  }

  private void registerPlans() {
    count(
        "raft.splits",
        "Splits that ended while this node led the system partition. Add up all nodes",
        "outcome",
        Map.of("done", Counter.SPLITS, "given_up", Counter.SPLITS_GIVEN_UP));
    count(
        "raft.merges",
        "Merges that ended while this node led the system partition. Add up all nodes",
        "outcome",
        Map.of("done", Counter.MERGES, "given_up", Counter.MERGES_GIVEN_UP));
    count(
        "raft.moves",
        "Moves that ended while this node led the system partition. Add up all nodes",
        "outcome",
        Map.of("done", Counter.MOVES, "given_up", Counter.MOVES_GIVEN_UP));
  }

  private void registerArchive() {
    count(
        "raft.archive.rounds",
        "Rounds of the log archive while this node led the system partition",
        "outcome",
        Map.of("point", Counter.ARCHIVE_POINTS, "no_point", Counter.ARCHIVE_ROUNDS_WITHOUT_POINT));
    count(
        "raft.archive.written.bytes",
        "Bytes of the segments and bases that this node has stored in the log archive",
        Counter.ARCHIVE_BYTES);
  }

  private HistogramFeed timer(String name, String help, Distribution distribution) {
    return meters.timer(name, help, monitor.histogram(distribution)::buckets);
  }

  private void count(String name, String help, Counter counter) {
    meters.counter(name, help, () -> monitor.total(counter));
  }

  private void count(String name, String help, String tag, Map<String, Counter> counters) {
    counters.forEach(
        (value, counter) -> meters.counter(name, help, () -> monitor.total(counter), tag, value));
  }
}
