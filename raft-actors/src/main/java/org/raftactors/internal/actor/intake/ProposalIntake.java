package org.raftactors.internal.actor.intake;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.WrongGeneration;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.answering.BatchedCommand;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.Fencing;
import org.raftactors.internal.actor.machine.answering.ProposalAnswers;
import org.raftactors.internal.actor.machine.answering.SingleCommand;
import org.raftactors.internal.actor.machine.applying.CommandCheck;
import org.raftactors.internal.core.CoreStatus;
import org.raftactors.internal.core.PeerStatus;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.remoting.BatchFences;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Takes proposals in: a leader looks at each command first, see {@link CommandCheck}. While its
 * disk is full, it takes none, and hands leadership over if that lasts. Followers take commands for
 * longer, see {@code PeerMessageGate}. Belongs to one incarnation; keeps nothing durable.
 */
public final class ProposalIntake {

  private final ActorSystem<?> system;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final CoreAnswers answers;
  private final ReplicaMonitor monitor;
  private final FullDiskTransfer fullDisk;
  final CommandCheck commandCheck;
  private final BatchFences fences;

  public ProposalIntake(
      ActorSystem<?> system,
      ReplicaBlueprint<?, ?, ?> blueprint,
      CoreAnswers answers,
      ReplicaMonitor monitor) {
    this.system = system;
    this.blueprint = blueprint;
    this.answers = answers;
    this.monitor = monitor;
    this.fences = BatchFences.get(system);
    this.fullDisk = new FullDiskTransfer(blueprint.settings().core().electionTimeoutMax());
    this.commandCheck = new CommandCheck(blueprint, monitor.failures(), system);
  }

  /** Tells whether any key may have lost messages. Only a state on disk stores them. */
  public boolean awaitsAudit(Tenancy tenancy) {
    return commandCheck.hold().awaitsAudit() && (tenancy.post() != null || !tenancy.isRunning());
  }

  private boolean hasRoom() {
    return blueprint.logStore().hasRoom(system);
  }

  /** Rather refused here than when the journal refuses the write, which would be a crash. */
  public void propose(RaftCore core, Propose propose, long now) {
    long generation = propose.generation();
    if (isFencedOff(core, propose, 0, generation, propose.replyTo())) {
      return;
    }
    if (admits(core)) {
      Payload command = propose.command();
      if (core.proposals().refuses(command.length(), 0, 0, now)) {
        // The core tells why.
        core.propose(new Proposal(command, propose, EntryKind.COMMAND, generation), now);
        return;
      }
      Object decoded = commandCheck.decode(command, propose.replyTo());
      if (decoded == null) {
        monitor.rejected(RejectReason.TOO_LARGE, 1);
        CoreAnswers.tell(propose.replyTo(), unreadable(command));
      } else if (isHeld(core, decoded)) {
        monitor.rejected(RejectReason.TOO_LARGE, 1);
        CoreAnswers.tell(propose.replyTo(), CoreAnswers.forGood(RejectCause.MESSAGES_DIFFER));
      } else {
        SingleCommand waiter = new SingleCommand(propose, decoded);
        core.propose(new Proposal(command, waiter, EntryKind.COMMAND, generation), now);
      }
    } else {
      monitor.rejected(RejectReason.NO_SPACE, 1);
      CoreAnswers.tell(propose.replyTo(), answers.noSpace());
      handOverIfDue(core, now);
    }
  }

  public void propose(RaftCore core, ProposeBatch batch, long now) {
    if (!fences.admits(blueprint.spec().partition(), batch)
        || isFencedOff(core, batch, batch.id(), batch.generation(), batch.replyTo())) {
      return;
    }
    if (admits(core)) {
      core.proposeAll(readable(core, batch, now), now);
    } else {
      monitor.rejected(RejectReason.NO_SPACE, batch.commands().size());
      CoreAnswers.rejectAll(batch, answers.noSpace());
      handOverIfDue(core, now);
    }
  }

  /**
   * Rejects the commands that the leader cannot read, each alone, and returns the others. Those
   * that the core refuses are not decoded: that costs most where there is too much to do already.
   */
  private List<Proposal> readable(RaftCore core, ProposeBatch batch, long now) {
    List<Payload> commands = batch.commands();
    List<Proposal> proposals = new ArrayList<>(commands.size());
    ProposalAnswers refusals = new ProposalAnswers();
    int ahead = 0;
    long bytesAhead = 0;
    boolean refusesAll = false;
    for (int i = 0; i < commands.size(); i++) {
      Payload command = commands.get(i);
      boolean looksAtIt =
          !refusesAll && !core.proposals().refuses(command.length(), ahead, bytesAhead, now);
      refusesAll |= !looksAtIt && !commandCheck.isTooLarge(command);
      Object decoded = looksAtIt ? commandCheck.decode(command, batch.replyTo()) : null;
      BatchedCommand waiter = new BatchedCommand(batch, i, decoded);
      if (looksAtIt && decoded == null) {
        monitor.rejected(RejectReason.TOO_LARGE, 1);
        refusals.tell(waiter, unreadable(command));
      } else if (decoded != null && isHeld(core, decoded)) {
        monitor.rejected(RejectReason.TOO_LARGE, 1);
        refusals.tell(waiter, CoreAnswers.forGood(RejectCause.MESSAGES_DIFFER));
      } else {
        proposals.add(new Proposal(command, waiter, EntryKind.COMMAND, batch.generation()));
        ahead += looksAtIt ? 1 : 0;
        bytesAhead += looksAtIt ? command.length() : 0;
      }
    }
    refusals.flush();
    return proposals;
  }

  /** Answers a whole message that the committed fence rules out, and returns true then. */
  boolean isFencedOff(
      RaftCore core,
      RaftPartition.Command message,
      long batch,
      long generation,
      ActorRef<?> replyTo) {
    if (Fencing.lacksGeneration(generation, core.members().fence())) {
      Fencing.logLackOfGeneration(core.members().fence(), blueprint.label(), monitor.failures());
      RejectCause cause = RejectCause.GENERATION_REQUIRED;
      monitor.rejected(cause.reason(), CoreAnswers.requestsIn(message));
      CoreAnswers.refuse(message, cause, CoreAnswers.NEVER_AGAIN, cause::description);
      return true;
    }
    WrongGeneration wrong = Fencing.refusal(core, blueprint.spec().partition(), batch, generation);
    if (wrong != null) {
      monitor.rejected(RejectReason.UNAVAILABLE, CoreAnswers.requestsIn(message));
      CoreAnswers.tell(replyTo, wrong);
    }
    return wrong != null;
  }

  /** Refuses exactly-once requests while the disk is full, and returns true then. */
  boolean refusesForSpace(RaftCore core, ProposeExactlyOnce batch, long now) {
    if (admits(core)) {
      return false;
    }
    monitor.rejected(RejectReason.NO_SPACE, batch.requests().size());
    CoreAnswers.rejectAll(batch, answers.noSpace());
    handOverIfDue(core, now);
    return true;
  }

  /**
   * Called after each input of the core. Admitted proposals wait until the previous batch has been
   * committed, which may take long. If the disk fills up meanwhile, the journal would refuse them.
   */
  public void stepEnded(RaftCore core, long now) {
    if (core.proposals().hasGathered() && !blueprint.logStore().hasRoomToFinish(system)) {
      core.proposals().refuseGatheredForSpace(now);
    }
  }

  /**
   * Tells whether the leader has room for an entry of its own, such as that of a due timer. If it
   * has none, it hands leadership over as it does for a client's request.
   */
  boolean admitsOwnEntry(RaftCore core, long now) {
    boolean admitted = admits(core);
    if (!admitted) {
      handOverIfDue(core, now);
    }
    return admitted;
  }

  private boolean admits(RaftCore core) {
    if (core.role() != Role.LEADER) {
      return true; // the core names the leader
    }
    boolean there = hasRoom();
    if (there) {
      fullDisk.roomIsBack();
    }
    return there;
  }

  /** A recording leader looks at the key later, when it runs the command. */
  private boolean isHeld(RaftCore core, Object command) {
    return !core.proposals().areEvaluated() && commandCheck.isHeld(command, null);
  }

  /** The rejection of a command that the leader cannot decode. */
  private static ProposalResult<byte[]> unreadable(Payload command) {
    return CoreAnswers.forGood(
        command.isIntact() ? RejectCause.COMMAND_UNREADABLE : RejectCause.COMMAND_DAMAGED);
  }

  private void handOverIfDue(RaftCore core, long now) {
    if (fullDisk.isDue(core.hardState().term(), core.commitIndex(), now)) {
      monitor
          .failures()
          .warn(
              "{} leads with a full disk and rejects writes. It hands leadership over if it has"
                  + " another voter",
              blueprint.label());
      CoreStatus status = core.status();
      List<ReplicaId> candidates =
          status.peers().stream()
              .filter(peer -> peer.matchIndex() >= status.commitIndex())
              .map(PeerStatus::replica)
              .filter(status.configuration()::isVoter)
              .toList();
      ReplicaId successor = fullDisk.successor(blueprint.spec().self(), candidates);
      // The next proposals show the outcome.
      core.transferLeadership(
          new TransferLeadership(Optional.ofNullable(successor), system.ignoreRef()),
          successor,
          now);
    }
  }
}
