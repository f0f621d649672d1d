package org.raftactors.internal.actor.intake;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.actor.machine.answering.ProposalAnswers;
import org.raftactors.internal.actor.machine.applying.CommandCheck;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.core.Proposal;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;

/**
 * Commits of tickets on their way into a leader's log. The host puts the ticket's command into
 * each, so that readers of the log find it where it is applied. Belongs to the shell, which keeps
 * the waiters meanwhile: they are answered also if the host hangs. Nothing is durable.
 */
final class TicketCommits {
  private static final int MAX_WAITING = 4_096;

  private final RaftCore core;
  private final ActorRef<HostMessage> host;
  private final ReplicaMonitor monitor;
  private final CommandCheck check;
  private final Map<Long, ExactlyOnceRequest> waiting = new LinkedHashMap<>();
  private long lastNumber;

  TicketCommits(Incarnation<?, ?, ?> incarnation, RaftCore core, CommandCheck check) {
    this.core = core;
    this.host = incarnation.host();
    this.monitor = incarnation.monitor();
    this.check = check;
  }

  /** Asks the host for the command; false if too many wait for it. */
  boolean begin(ExactlyOnceRequest request, ExactlyOnceEntry.Decide decision) {
    if (waiting.size() >= MAX_WAITING) {
      return false;
    }
    waiting.put(++lastNumber, request);
    host.tell(new HostMessage.Complete(lastNumber, decision));
    return true;
  }

  void completed(ShellMessage.Completed completed, long now) {
    ExactlyOnceRequest request = waiting.remove(completed.number());
    if (request == null) {
      return;
    }
    ExactlyOnceEntry.Decide decision = completed.decision();
    if (!check.readsDeferred(decision.body(), "refuses the commit of a ticket")) {
      refuse(request, RejectCause.COMMAND_UNREADABLE);
    } else if (isHeld(decision)) {
      refuse(request, RejectCause.MESSAGES_DIFFER);
    } else {
      Payload entry = Payload.of(decision.encode());
      long generation = request.batch().generation(); // the ticket may have moved meanwhile
      core.propose(new Proposal(entry, request, EntryKind.HOSTED, generation), now);
    }
  }

  /** A decided ticket still tells its outcome. A recording leader looks at the key later. */
  private boolean isHeld(ExactlyOnceEntry.Decide decision) {
    return !core.proposals().areEvaluated()
        && !decision.body().isEmpty()
        && check.hold().rejects(null, decision.position());
  }

  private void refuse(ExactlyOnceRequest request, RejectCause cause) {
    monitor.rejected(cause.reason(), 1);
    ProposalAnswers refusal = new ProposalAnswers();
    refusal.tell(request, CoreAnswers.forGood(cause));
    refusal.flush();
  }

  boolean areWaiting() {
    return !waiting.isEmpty();
  }

  /** Refuses all that wait: none of them is in the log. */
  void refuse(ProposalResult<byte[]> rejection) {
    ProposalAnswers refusals = new ProposalAnswers();
    waiting.values().forEach(request -> refusals.tell(request, rejection));
    waiting.clear();
    refusals.flush();
  }
}
