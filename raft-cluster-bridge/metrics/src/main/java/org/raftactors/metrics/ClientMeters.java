package org.raftactors.metrics;

import java.util.List;
import java.util.function.DoubleSupplier;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.client.ClientCounters;
import org.raftactors.monitoring.Distribution;
import org.raftactors.monitoring.Histogram;
import org.raftactors.monitoring.Monitor;

/** Meters of the outcomes that the node's clients give to the application. */
final class ClientMeters {

  private static final String NO_REASON = "none";

  private ClientMeters() {}

  static void register(Meters meters, ClientCounters clients) {
    meters.gauge("raft.client.in.flight", "Requests that have no outcome yet", clients::inFlight);
    requests(meters, "write", "ok", NO_REASON, clients::committedWrites);
    requests(meters, "read", "ok", NO_REASON, clients::answeredReads);
    for (RejectReason reason : RejectReason.values()) {
      requests(
          meters, "write", "rejected", Meters.label(reason), () -> clients.rejectedWrites(reason));
      requests(
          meters, "read", "rejected", Meters.label(reason), () -> clients.rejectedReads(reason));
    }
    for (UnknownReason reason : UnknownReason.values()) {
      requests(
          meters, "write", "unknown", Meters.label(reason), () -> clients.unknownWrites(reason));
    }
  }

  /** Registers the histograms of durations, and returns the step that refreshes them. */
  static Runnable durations(Meters meters, Monitor monitor) {
    List<HistogramFeed> feeds =
        List.of(
            duration(meters, "write", "ok", monitor.histogram(Distribution.COMMITTED_WRITE)),
            duration(meters, "write", "rejected", monitor.histogram(Distribution.REJECTED_WRITE)),
            duration(meters, "write", "unknown", monitor.histogram(Distribution.UNKNOWN_WRITE)),
            duration(meters, "read", "ok", monitor.histogram(Distribution.ANSWERED_READ)),
            duration(meters, "read", "rejected", monitor.histogram(Distribution.REJECTED_READ)));
    return () -> feeds.forEach(HistogramFeed::refreshBySample);
  }

  private static HistogramFeed duration(Meters meters, String kind, String outcome, Histogram of) {
    String help = "Time from a request to its outcome, with all retries";
    return meters.timer(
        "raft.client.request.duration", help, of::buckets, "kind", kind, "outcome", outcome);
  }

  private static void requests(
      Meters meters, String kind, String outcome, String reason, DoubleSupplier total) {
    meters.counter(
        "raft.client.requests",
        "Outcomes of requests, after all retries",
        total,
        "kind",
        kind,
        "outcome",
        outcome,
        "reason",
        reason);
  }
}
