package org.raftactors.testkit.simulation.world;

import java.util.Map;
import java.util.TreeMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * Judges every lease after every step of any replica, whether or not somebody reads, and also while
 * its holder is paused. Remembers the promises of followers across their crashes.
 */
final class LeaseChecks {

  /** Ends by the clock of the follower. */
  private record Promise(ReplicaId leader, long term, long until) {}

  private final World world;

  /** Promises whose acknowledgement may still wait for the disk. */
  private final Map<ReplicaId, Promise> prepared = new TreeMap<>();

  private final Map<ReplicaId, Promise> given = new TreeMap<>();
  private long highestLedTerm;

  LeaseChecks(World world) {
    this.world = world;
  }

  /** One replica in eight has leases off, like one of an older release. */
  CoreSettings settingsOf(Node node) {
    CoreSettings settings = world.plan().parameters().settings();
    return (world.plan().seed() + node.index()) % 8 == 0 ? settings.withLease(0) : settings;
  }

  /** A core has handled a message; nothing of that step has left yet. */
  void received(Node node, ReplicaId from, RaftMessage message, HardState before) {
    CoreSettings settings = world.plan().parameters().settings();
    HardState after = node.core().hardState();
    if (!settings.hasLeases() || message.term() != after.term()) {
      return;
    }
    if (message instanceof Heartbeat) {
      long until = node.localNow() + settings.electionTimeoutMin();
      prepared.put(node.id(), new Promise(from, message.term(), until));
    } else if (message instanceof VoteRequest request
        && !request.leadershipTransfer()
        && from.equals(after.votedFor())
        && !after.equals(before)) {
      checkMayHelp(node, from);
    }
  }

  void leaves(Node node, ReplicaId to, RaftMessage message) {
    if (message instanceof HeartbeatAck ack && ack.promiseNanos() > 0) {
      Promise promise = prepared.get(node.id());
      if (promise == null) {
        throw new Violation(Property.LEASE, node.id() + " promises without leases or a heartbeat");
      }
      given.put(node.id(), promise);
    } else if (message instanceof PreVoteResponse response && response.granted()) {
      checkMayHelp(node, to);
    }
  }

  /** A promise is void once a later term has had a leader. */
  private void checkMayHelp(Node voter, ReplicaId candidate) {
    Promise promise = given.get(voter.id());
    if (promise != null
        && promise.term() == highestLedTerm
        && voter.localNow() < promise.until()
        && !promise.leader().equals(candidate)) {
      throw new Violation(
          Property.LEASE, voter.id() + " helps " + candidate + " against its " + promise);
    }
  }

  void stepped(Node node) {
    if (!world.plan().parameters().settings().hasLeases()) {
      return;
    }
    if (node.isLeader()) {
      highestLedTerm = Math.max(highestLedTerm, node.core().hardState().term());
    }
    for (Node each : world.nodes()) {
      LogPosition leased =
          each.isRunning()
              ? each.core().reads().leasedCommit(each.localNow(), each.wallMillis())
              : null;
      if (leased != null) {
        checkLease(each, leased);
      }
    }
  }

  private void checkLease(Node holder, LogPosition leased) {
    long committed = world.safety().highestCommitted();
    if (holder.core().hardState().term() < highestLedTerm || leased.index() < committed) {
      throw new Violation(
          Property.LEASE,
          "%s holds a lease at %s, but term %d was led and %d is committed"
              .formatted(holder.id(), leased, highestLedTerm, committed));
    }
    if (!Quorum.reached(world.safety().memberships().of(holder), voter -> isBound(voter, holder))) {
      throw new Violation(
          Property.LEASE, holder.id() + " holds a lease, but no quorum is bound by a promise");
    }
  }

  private boolean isBound(ReplicaId voter, Node holder) {
    Promise promise = given.get(voter);
    return voter.equals(holder.id())
        || (promise != null
            && promise.leader().equals(holder.id())
            && world.node((int) voter.value() - 1).localNow() < promise.until());
  }
}
