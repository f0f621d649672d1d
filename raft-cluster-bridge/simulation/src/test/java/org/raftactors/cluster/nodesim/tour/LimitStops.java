package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** What requests can do at their limits: under overload, under a lease, and without a majority. */
record LimitStops(Visit visit, Writes writes, Roles roles) {

  /** A client admits a burst up to its bound and its reserve, and has room again afterwards. */
  void overload() {
    String key = visit.oneOf(Clients.KEYS);
    RemoteProcess at = visit.remote();
    Writes.Write first = writes.to(key);
    writes.applied(first, at, () -> at.client(key).propose(key, first.command()));
    List<Writes.Write> burst =
        Stream.generate(() -> writes.to(key)).limit(2L * Visit.MOST_IN_FLIGHT).toList();
    List<CompletionStage<ProposalResult<String>>> outcomes =
        visit.get(
            at, () -> burst.stream().map(it -> at.client(key).propose(key, it.command())).toList());
    for (int i = 0; i < burst.size(); i++) {
      CompletionStage<ProposalResult<String>> outcome = outcomes.get(i);
      if (i < Visit.MOST_IN_FLIGHT) {
        writes.applied(burst.get(i), at, () -> outcome);
      } else if (i >= Visit.MOST_IN_FLIGHT * 5 / 4) {
        ProposalResult<String> excess = visit.ask(at, () -> outcome);
        visit.need(
            excess instanceof Rejection no && no.reason() == RejectReason.OVERLOADED,
            "request " + i + " of a burst ends as " + excess);
        writes.chronicle().rejected(burst.get(i).entry(), excess);
      }
    }
    Writes.Write last = writes.to(key);
    writes.applied(last, at, () -> at.client(key).propose(key, last.command()));
  }

  /** A leader serves reads under a lease if, and only if, leases are on. */
  void leases() {
    String key = visit.oneOf(Clients.KEYS);
    NodeProcess at = visit.node();
    if (!at.system().settings().config().getBoolean("raft-actors.partition.lease-reads")) {
      visit.expectEqual("the number of reads under a lease", leaseReads(), 0L);
    } else if (Roles.voters(writes.ownerOf(at, key)).size() >= 3) {
      long before = leaseReads();
      visit.await(
          "a read is served under a lease",
          () -> {
            writes.answered(visit.ask(at, () -> at.client().read(key, key, ReadLevel.LEASE)));
            return leaseReads() > before;
          });
    }
  }

  private long leaseReads() {
    return visit.nodes().stream()
        .mapToLong(each -> Monitor.get(each.system()).total(Counter.LEASE_READS))
        .sum();
  }

  /**
   * Reads with a token and stale reads need only the replica on the caller's own node.
   *
   * <p>A sleeping replica does not compare its two clocks. If it first notices during a read that
   * the wall clock has gained, it cannot tell when that happened, and adds the gain to the age of
   * its state. So the bound of the stale read exceeds all jumps and drifts of a run.
   */
  void readsWithoutAMajority() {
    if (!roles.isSettled(visit.node())) {
      return;
    }
    Writes.Write write = writes.to(visit.oneOf(Clients.KEYS));
    String key = write.key();
    Token token = writes.plain(write);
    Machine machine = roles.machineOf(visit.oneOf(Roles.voters(writes.ownerOf(visit.node(), key))));
    NodeProcess at = machine.process();
    visit.await(
        machine + " applies a write",
        () ->
            visit.ask(at, at.node()::partitions).stream()
                .filter(each -> each.partition().equals(token.partition()))
                .anyMatch(each -> each.appliedIndex() >= token.index()));
    Runnable reconnect = visit.cutOff(machine);
    try {
      for (ReadLevel level :
          List.of(ReadLevel.atLeast(token), ReadLevel.stale(Duration.ofDays(10_000)))) {
        var outcome = visit.ask(at, () -> at.client().read(key, key, level, Duration.ofSeconds(1)));
        visit.need(
            !(outcome instanceof Rejection), level + " at " + machine + " ends as " + outcome);
        String seen = writes.answered(outcome).result();
        visit.expect(seen.contains(write.entry()), level + " gives " + seen + " after " + write);
      }
    } finally {
      reconnect.run();
    }
  }
}
