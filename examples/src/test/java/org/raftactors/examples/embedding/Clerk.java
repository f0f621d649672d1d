package org.raftactors.examples.embedding;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.recipes.Reservations.Command;
import org.raftactors.examples.recipes.Reservations.Reserve;

/** The actor of src-docs/actors.md. */
// #clerk
record Clerk(
    ActorRef<RaftRequest<Command, String, Long>> accounts,
    Reserve order,
    ActorRef<Clerk.Answer> caller) {

  enum Answer {
    RESERVED,
    NOT_RESERVED,
    IN_DOUBT
  }

  Behavior<ProposalResult<Long>> start() {
    return attempt(Duration.ZERO, 20, false);
  }

  private Behavior<ProposalResult<Long>> attempt(Duration pause, int left, boolean inDoubt) {
    return Behaviors.setup(
        context -> {
          var id = RequestId.of(order.id(), "reserve " + order.cents()); // the same in each attempt
          RaftRequest<Command, String, Long> write =
              RaftRequest.writeOnce(order, id, context.getSelf());
          if (pause.isZero()) {
            accounts.tell(write);
          } else {
            context.scheduleOnce(pause, accounts, write);
          }
          return Behaviors.receiveMessage(outcome -> handle(outcome, left - 1, inDoubt));
        });
  }

  private Behavior<ProposalResult<Long>> handle(
      ProposalResult<Long> outcome, int left, boolean inDoubt) {
    if (outcome instanceof ProposalResult.Committed<Long> committed) {
      return answer(committed.result() < 0 ? Answer.NOT_RESERVED : Answer.RESERVED);
    } else if (outcome instanceof ProposalResult.Rejected<Long> rejected) {
      return rejected.retryCanHelp() && left > 0
          ? attempt(rejected.retryAfter(), left, inDoubt)
          : answer(inDoubt ? Answer.IN_DOUBT : Answer.NOT_RESERVED);
    }
    var unknown = (ProposalResult.Unknown<Long>) outcome;
    return unknown.reason() != UnknownReason.RESULT_LOST && left > 0
        ? attempt(Duration.ZERO, left, true) // The client has already waited and retried.
        : answer(Answer.IN_DOUBT);
  }

  private Behavior<ProposalResult<Long>> answer(Answer answer) {
    caller.tell(answer);
    return Behaviors.stopped();
  }
}
// #clerk
