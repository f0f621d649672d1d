package org.raftactors.testkit.simulation.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.testkit.simulation.check.Request;

/** Turns leases on in a schedule, and makes most of its reads use a lease or a token. */
final class CheapReads {

  private static final long MILLION = 1_000_000;

  /** Nanoseconds that simulated clocks lose by rounding. */
  private static final long ROUNDING = 4;

  private static final List<Request.Kind> LEVELS =
      List.of(
          Request.Kind.GET, Request.Kind.LEASE_GET, Request.Kind.LEASE_GET, Request.Kind.TOKEN_GET);

  private CheapReads() {}

  static Plan addTo(Plan plan, SplittableRandom random) {
    List<Operation> operations = new ArrayList<>();
    for (Operation each : plan.operations()) {
      Request.Kind kind =
          each.kind() == Request.Kind.GET ? LEVELS.get(random.nextInt(LEVELS.size())) : each.kind();
      operations.add(
          new Operation(each.at(), each.client(), kind, each.key(), each.target(), each.seed()));
    }
    List<Fault> faults = plan.faults().stream().map(CheapReads::withinTheDrift).toList();
    return plan.with(withLongestLease(plan.parameters())).with(faults, operations);
  }

  /** States exactly the drift between the slowest and the fastest clock that may be drawn. */
  private static Parameters withLongestLease(Parameters parameters) {
    CoreSettings settings = parameters.settings();
    long skew = parameters.host().skew();
    long lease = settings.electionTimeoutMin() * (MILLION - skew) / (MILLION + skew) - ROUNDING;
    return parameters.withSettings(settings.withLease(lease));
  }

  /** A monotonic clock that jumps while no time passes exceeds any drift: the time passes, too. */
  private static Fault withinTheDrift(Fault fault) {
    return fault.kind() == Fault.Kind.JUMP
        ? new Fault(fault.at(), Fault.Kind.PAUSE, fault.target(), fault.duration(), fault.seed())
        : fault;
  }
}
