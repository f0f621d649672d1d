package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.RaftLease;

/** The stops of a tour for the lease. Each stop has a lease of its own. */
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
