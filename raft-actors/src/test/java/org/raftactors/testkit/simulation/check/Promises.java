package org.raftactors.testkit.simulation.check;

import java.util.Arrays;
import java.util.List;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.core.message.VoteRequest;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.core.write.HardState;

/** Checks that everything a message promises is on the sender's disk when the message leaves. */
public final class Promises {

  private final List<? extends ReplicaView> replicas;
  private final Ballots ballots;
  private final Facts facts;
  private final Candidacies candidacies;
  private final Committed committed;

  /** Last index that each replica has acknowledged, with the term of the leader that it told. */
  private final LogPosition[] acknowledged;

  Promises(
      List<? extends ReplicaView> replicas,
      Ballots ballots,
      Facts facts,
      Candidacies candidacies,
      Committed committed) {
    this.replicas = replicas;
    this.ballots = ballots;
    this.facts = facts;
    this.candidacies = candidacies;
    this.committed = committed;
    this.acknowledged = new LogPosition[replicas.size()];
    Arrays.fill(acknowledged, LogPosition.ZERO);
  }

  /**
   * A message leaves.
   *
   * @param sender the sender
   * @param to the receiver
   * @param message the message
   */
  public void leaves(ReplicaView sender, ReplicaId to, RaftMessage message) {
    HardState durable = sender.durable().hardState();
    if (message instanceof AppendAccepted accepted) {
      require(durable.term() >= accepted.term(), sender, to, message);
      accepts(sender, to, accepted);
    } else if (message instanceof AppendRequest append) {
      require(durable.term() >= append.term(), sender, to, message);
      facts.see(append.previous(), append.entries());
    } else if (message instanceof VoteRequest request) {
      require(
          durable.term() == request.term() && sender.id().equals(durable.votedFor()),
          sender,
          to,
          message);
      ballots.votes(sender, sender.id(), request.term());
      candidacies.asks(sender, request);
    } else if (message instanceof VoteResponse response && response.granted()) {
      require(
          durable.term() == response.term() && to.equals(durable.votedFor()), sender, to, message);
      ballots.votes(sender, to, response.term());
    } else if (message instanceof PreVoteRequest request) {
      candidacies.asks(sender, to, request);
    } else if (message instanceof PreVoteResponse response) {
      if (response.granted()) {
        candidacies.grants(sender, to, response.term());
      }
    } else {
      require(durable.term() >= message.term(), sender, to, message);
      if (message instanceof TimeoutNow told) {
        candidacies.tells(to, told);
      }
    }
  }

  /**
   * A replica starts with a journal that may lack its end.
   *
   * @param replica which one
   */
  public void distrustsEnd(ReplicaView replica) {
    candidacies.distrustsEnd(replica);
  }

  /** A replica starts with an empty journal that may be a lost one. */
  public void startsEmpty(ReplicaView replica) {
    candidacies.startsEmpty(replica);
  }

  /**
   * A replica's last write has become unreadable. It must still keep all earlier entries.
   *
   * @param replica which one
   */
  public void lostLastWrite(ReplicaView replica) {
    LogPosition acked = acknowledged[replica.index()];
    long kept = Math.min(acked.index(), replica.durable().lastIndex());
    acknowledged[replica.index()] = new LogPosition(kept, acked.term());
  }

  /** The entries that are acknowledged are on the disk, and are those of the leader. */
  private void accepts(ReplicaView sender, ReplicaId to, AppendAccepted accepted) {
    long match = accepted.matchIndex();
    require(sender.durable().lastIndex() >= match, sender, to, accepted);
    LogPosition before = acknowledged[sender.index()];
    if (accepted.term() > before.term() || match > before.index()) {
      acknowledged[sender.index()] = new LogPosition(match, accepted.term());
    }
    ReplicaView leader = replicas.get((int) to.value() - 1);
    boolean leads =
        leader.isRunning()
            && leader.core().role() == Role.LEADER
            && leader.core().hardState().term() == accepted.term()
            && ballots.leaderOf(accepted.term()) == to.value();
    if (leads && match > 0) {
      require(
          match <= leader.log().lastIndex()
              && committed.isDurable(sender, match, committed.termIn(leader, match)),
          sender,
          to,
          accepted);
    }
  }

  /** An event is durable: nothing that was acknowledged in its term may be gone. */
  void durable(ReplicaView replica) {
    LogPosition acked = acknowledged[replica.index()];
    if (replica.durable().hardState().term() == acked.term()
        && replica.durable().lastIndex() < acked.index()) {
      throw new Violation(
          Property.DURABLE_BEFORE_PROMISED,
          replica.id()
              + " has acknowledged "
              + acked.index()
              + " in term "
              + acked.term()
              + ", now its log ends at "
              + replica.durable().lastIndex());
    }
  }

  private static void require(boolean kept, ReplicaView sender, ReplicaId to, RaftMessage message) {
    if (!kept) {
      throw new Violation(
          Property.DURABLE_BEFORE_PROMISED,
          sender.id()
              + " sends "
              + message
              + " to "
              + to
              + ", but durable are "
              + sender.durable().hardState()
              + " and the log up to "
              + sender.durable().lastIndex());
    }
  }
}
