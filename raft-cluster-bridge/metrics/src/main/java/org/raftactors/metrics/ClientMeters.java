package org.raftactors.metrics;

import java.util.List;
import java.util.function.DoubleSupplier;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Histogram;
import org.raftactors.internal.support.monitoring.Monitor;

/** Meters of the outcomes that the node's clients give to the application. */
final class ClientMeters {

  private static final String NONE = "none";

  private ClientMeters() {}

  static void register(Meters meters, ClientCounters clients) {
    meters.gauge(
        "raft.client.in.flight",
        "Requests that have no outcome yet. This includes the library's own requests",
        clients::inFlight);
    requests(meters, "write", "ok", NONE, NONE, clients::committedWrites);
    requests(meters, "read", "ok", NONE, NONE, clients::answeredReads);
    for (RejectCause cause : RejectCause.known()) {
      String why = Meters.label(cause.reason());
      requests(meters, "write", "rejected", why, cause.code(), () -> clients.rejectedWrites(cause));
      requests(meters, "read", "rejected", why, cause.code(), () -> clients.rejectedReads(cause));
    }
    for (UnknownReason reason : UnknownReason.values()) {
      String why = Meters.label(reason);
      requests(meters, "write", "unknown", why, NONE, () -> clients.unknownWrites(reason));
    }
    String name = "raft.client.internal.requests";
    String help =
        "Requests of the library itself, such as deliveries of messages and polls. The"
            + " library retries those that fail";
    meters.counter(name, help, () -> clients.internalRequests(true), "outcome", "ok");
    meters.counter(name, help, () -> clients.internalRequests(false), "outcome", "failed");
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
    String help =
        "Time from a request to its outcome, with all retries. Requests that the client"
            + " refuses at once are left out. Beyond 5,000 values a second, or for each"
            + " scrape of a client without a replica, a series gets an even sample. So take"
            + " rates from raft_client_requests_total";
    return meters.timer(
        "raft.client.request.duration", help, of::buckets, "kind", kind, "outcome", outcome);
  }

  private static void requests(
      Meters meters, String kind, String outcome, String reason, String cause, DoubleSupplier sum) {
    String[] tags = {"kind", kind, "outcome", outcome, "reason", reason, "cause", cause};
    meters.counter(
        "raft.client.requests",
        "Outcomes of requests, after all retries. Only the application's requests"
            + " count. The label cause is the precise cause of a rejection, or none",
        sum,
        tags);
  }
}
