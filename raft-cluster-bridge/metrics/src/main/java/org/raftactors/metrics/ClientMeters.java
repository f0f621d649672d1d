package org.raftactors.metrics;

import java.util.function.DoubleSupplier;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.client.ClientCounters;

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
