package org.raftactors.testkit.simulation.world;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.SleepRequest;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.Wake;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.testkit.simulation.check.Majority;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * Checks that asleep means matched, applied and committed everywhere, by the disks and the state
 * machines. Belongs to one incarnation, whose sleep it also reports to its node.
 */
final class SleepChecks {

  private final Shell shell;
  private final Node node;
  private final World world;

  /** The last request that each follower has agreed to. It was checked as it fell asleep. */
  private final Map<ReplicaId, SleepResponse> agreed = new TreeMap<>();

  /** The first request for the present end of the log. */
  private SleepRequest asked = new SleepRequest(0, 0, 0);

  private @Nullable Asleep asleep;

  /** The sleep from which it has woken as a leader, until a follower answers; and when that was. */
  private @Nullable Asleep unconfirmed;

  private long wokeAt;

  SleepChecks(Shell shell, World world) {
    this.shell = shell;
    this.node = shell.node();
    this.world = world;
    if (world.watches().knowsSleep(node)) {
      world.watches().started(node);
      shell.core().allowSleep(world.watches().of(node));
    }
  }

  /** The message that the other checks take it for. */
  static RaftMessage plain(RaftMessage message) {
    return message instanceof SleepRequest request ? request.heartbeat() : message;
  }

  void leaves(Node to, RaftMessage message) {
    if (message instanceof SleepRequest || message instanceof Wake) {
      require(world.watches().knowsSleep(to), "speaks of sleep to a release without it");
    }
    if (message instanceof SleepRequest request
        && (request.term() != asked.term() || request.lastIndex() != asked.lastIndex())) {
      asked = request;
    }
  }

  /** Notes a message that the core has taken. Returns false if the rest of Raft has not seen it. */
  @SuppressWarnings("ReferenceEquality") // an equal one is a new sleep
  boolean received(ReplicaId from, RaftMessage message) {
    if (message instanceof SleepResponse response && response.agreed() && isCurrent(response)) {
      agreed.put(from, response);
    }
    if (message instanceof PreVoteRequest || message instanceof VoteRequest) {
      require(shell.core().asleep() == null, "sleeps through an election");
    }
    if (message instanceof HeartbeatAck) {
      unconfirmed = null;
    }
    boolean sleptThrough = asleep != null && asleep == shell.core().asleep();
    return !sleptThrough && !(message instanceof Wake || message instanceof SleepResponse);
  }

  private boolean isCurrent(@Nullable SleepResponse response) {
    return response != null && response.term() == asked.term() && response.round() >= asked.round();
  }

  void stepped() {
    Asleep before = asleep;
    Asleep now = shell.core().asleep();
    asleep = now;
    if (now != null) {
      Vitals vitals = shell.core().vitals();
      require(
          vitals.queuedProposals() == 0 && vitals.transferTarget().isEmpty(),
          "sleeps over a request");
    }
    if (unconfirmed != null) {
      checkWaking(unconfirmed);
    }
    if (Objects.equals(before, now)) {
      return;
    }
    world.watches().of(node).changed(now);
    world.trace(node, now == null ? "wakes" : "falls asleep");
    if (now == null) {
      shell.checks().woke();
      unconfirmed = shell.isLeader() && !world.plan().changesMembers() ? before : null;
      wokeAt = node.localNow();
    } else if (now.leader() != null) {
      checkOwnLog();
      if (shell.isLeader()) {
        checkFollowers(now);
      }
    }
  }

  private void checkWaking(Asleep ended) {
    if (shell.core().hardState().term() > ended.term() || ended.members().hasOneVoter()) {
      unconfirmed = null;
      return;
    }
    long timeout = world.plan().parameters().settings().electionTimeoutMin();
    require(shell.isLeader() || node.localNow() - wokeAt >= timeout, "counts its sleep as silence");
    require(shell.log().lastIndex() == ended.lastIndex(), "appends before it knows that it leads");
  }

  private void checkOwnLog() {
    LogPosition last = shell.log().last();
    require(last.term() == shell.core().hardState().term(), "sleeps without its leader's log");
    require(last.index() <= world.safety().highestCommitted(), "sleeps with uncommitted entries");
    require(
        last.index() == shell.machine().applied(), "sleeps with entries that it has not applied");
    require(shell.log().bytesInMemory() == 0, "sleeps with entries in memory");
  }

  private void checkFollowers(Asleep conditions) {
    LogPosition last = shell.log().last();
    Configuration members = world.safety().memberships().of(node);
    require(!members.isJoint(), "sleeps in the middle of a change of members");
    require(
        Majority.passes(members, voter -> !conditions.absent().contains(voter)),
        "sleeps in a minority");
    for (ReplicaId member : members.members()) {
      Node other = world.node((int) member.value() - 1);
      if (conditions.absent().contains(member)) {
        require(
            world.watches().of(node).isAbsent(member),
            "sleeps without " + member + ", whose node is there");
      } else if (other != node && !other.hasEnded()) {
        require(
            world.safety().mayCount(node, other, last.index(), last.term()),
            "sleeps while " + member + " lacks entries");
        require(
            isCurrent(agreed.get(member)),
            "sleeps, though " + member + " has not applied its log and agreed");
      }
    }
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Violation(Property.SLEEP, node.id() + " " + otherwise);
    }
  }
}
