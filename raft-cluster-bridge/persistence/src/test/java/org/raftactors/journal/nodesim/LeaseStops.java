package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.RaftLease;
import org.raftactors.journal.internal.connection.Leases;
import org.raftactors.journal.internal.lease.LeaseAnswer;
import org.raftactors.journal.internal.lease.LeaseCommand;

/**
 * The stops of a tour for the lease. Each stop has a lease of its own.
 *
 * <p>They check grant numbers, releases, late commands and the report of a loss.
 */
record LeaseStops(Visit visit) {

  /** More than the {@code heartbeat-timeout} of the schedules. */
  private static final Duration BEYOND_THE_TIMEOUT = Duration.ofSeconds(7);

  private RaftLease lease(Caller at, String name, String owner) {
    return visit.get(
        at,
        () -> (RaftLease) LeaseProvider.get(at.system()).getLease(name, Contenders.PATH, owner));
  }

  private long acquire(Caller at, RaftLease lease, List<Object> losses) {
    visit.expect(visit.ask(at, () -> lease.acquire(losses::add)), "a free lease is refused");
    OptionalLong grant = lease.grantNumber();
    visit.need(grant.isPresent() && lease.checkLease(), "a granted lease is not held");
    return grant.getAsLong();
  }

  void handOver() {
    String name = "tour" + visit.newNumber();
    Caller one = visit.caller();
    Caller other = visit.caller();
    RaftLease first = lease(one, name, "one");
    RaftLease second = lease(other, name, "other");
    RaftLease beside = lease(other, name + " beside", "other");
    List<Object> losses = new ArrayList<>();
    long grant = acquire(one, first, losses);
    var unused = acquire(other, beside, losses);
    if (visit.inOneOf(3)) {
      visit.world().runFor(BEYOND_THE_TIMEOUT);
    }
    boolean isGranted = visit.ask(other, second::acquire);
    visit.need(
        losses.isEmpty() && first.checkLease(), "a lease is lost without a fault: " + losses);
    visit.expect(!isGranted && !second.checkLease(), "a held lease is granted to another owner");
    visit.expectEqual("the grant that is acquired again", acquire(one, first, losses), grant);

    visit.need(visit.ask(one, first::release), "a held lease counts as lost at its release");
    visit.expect(!first.checkLease() && first.grantNumber().isEmpty(), "a released lease is held");
    visit.expect(acquire(other, second, losses) > grant, "a later grant has no higher number");
    visit.need(
        losses.isEmpty() && beside.checkLease(), "a release has caused the losses " + losses);
    visit.ask(other, second::release);
    visit.ask(other, beside::release);
  }

  /** Sends the commands of one holder's two attempts, with late copies of the first attempt. */
  void lateCommands() {
    String name = "tour" + visit.newNumber();
    UUID holder = new UUID(1, 1);
    UUID stranger = new UUID(1, 2);
    long millis = Visit.WITHIN.toMillis(); // A rebuilt cluster grants nothing for this long.
    var first = new LeaseCommand.Acquire(name, "one", holder, 1, millis);
    var second = new LeaseCommand.Acquire(name, "one", holder, 2, millis);
    LeaseAnswer earlier = send(first);
    LeaseAnswer later = send(second);
    visit.expect(
        earlier instanceof LeaseAnswer.Granted one
            && later instanceof LeaseAnswer.Granted two
            && two.grant() > one.grant(),
        "two attempts of a holder get " + earlier + " and " + later);
    send(new LeaseCommand.Release(name, holder, 1));
    send(new LeaseCommand.Release(name, stranger, 3));
    visit.expectEqual("a late attempt", send(first), new LeaseAnswer.Held("one"));
    visit.expectEqual("a retried attempt", send(second), later);
    List<Long> grants =
        Stream.of(earlier, later).map(it -> ((LeaseAnswer.Granted) it).grant()).toList();
    visit.expectEqual(
        "a renewal",
        send(new LeaseCommand.Renew(grants)),
        new LeaseAnswer.Renewed(grants.subList(0, 1)));
    send(new LeaseCommand.Release(name, holder, 2));
    visit.expectEqual(
        "a late renewal", send(new LeaseCommand.Renew(grants)), new LeaseAnswer.Renewed(grants));
  }

  private LeaseAnswer send(LeaseCommand command) {
    Caller at = visit.caller();
    var result = visit.ask(at, () -> Leases.of(at.system()).propose(command, Visit.WITHIN));
    visit.need(result instanceof ProposalResult.Committed, command + " gives " + result);
    return ((ProposalResult.Committed<LeaseAnswer>) result).result();
  }

  void loss() {
    String name = "tour" + visit.newNumber();
    RemoteProcess one = visit.remote();
    Caller other = visit.node();
    RaftLease first = lease(one, name, "owner");
    RaftLease second = lease(other, name, "owner");
    List<Object> losses = new ArrayList<>();
    long grant = acquire(one, first, losses);
    one.process().pause();
    try {
      visit.await("the lease of a paused holder expires", () -> visit.ask(other, second::acquire));
      visit.expect(!first.checkLease(), "a paused holder still trusts its expired lease");
    } finally {
      one.process().resume();
    }
    visit.expect(second.grantNumber().orElse(Long.MAX_VALUE) > grant, "the grant has not risen");
    visit.await("the loss is reported", () -> !losses.isEmpty());
    visit.expect(!visit.ask(one, first::release), "a lost lease counts as released");
    visit.expectEqual("the number of reported losses", losses.size(), 1);
    visit.need(visit.ask(other, second::release), "the second holder has lost the lease");
  }
}
