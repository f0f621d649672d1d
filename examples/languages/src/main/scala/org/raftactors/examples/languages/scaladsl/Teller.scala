package org.raftactors.examples.languages.scaladsl

import org.apache.pekko.actor.typed.scaladsl.Behaviors
import org.apache.pekko.actor.typed.{ActorRef, Behavior}
import org.apache.pekko.util.Timeout
import org.raftactors.ProposalResult
import org.raftactors.cluster.{RaftRequest, RequestId}
import org.raftactors.examples.languages.scaladsl.Ledger._

import scala.concurrent.duration._
import scala.util.{Failure, Success}

/** An actor of the application, which pays out money from the ledger. */
object Teller {
  sealed trait Message
  final case class PayOut(id: String, withdraw: Withdraw, replyTo: ActorRef[String]) extends Message
  private final case class Answer(text: String, replyTo: ActorRef[String]) extends Message

  /** Longer than the deadline of the client. */
  private implicit val timeout: Timeout = 2.minutes

  type Request = RaftRequest[Command, String, Reply]

  def apply(ledger: ActorRef[Request]): Behavior[Message] =
    Behaviors.receive {
      case (context, PayOut(id, withdraw, replyTo)) =>
        context.ask[Request, ProposalResult[Reply]](
            ledger, RaftRequest.writeOnce(withdraw, RequestId.of(id, s"pay ${withdraw.amount}"), _)) {
          case Success(outcome) => Answer(describe(outcome), replyTo)
          case Failure(_)       => Answer("unknown: send it again", replyTo)
        }
        Behaviors.same
      case (_, Answer(text, replyTo)) =>
        replyTo ! text
        Behaviors.same
    }

  private def describe(outcome: ProposalResult[Reply]): String = outcome match {
    case committed: ProposalResult.Committed[Reply] =>
      committed.result match {
        case Balance(amount) => s"paid, $amount left"
        case Insufficient    => "not enough money"
      }
    case rejected: ProposalResult.Rejected[Reply] => s"this attempt was rejected: ${rejected.detail}"
    case _: ProposalResult.Unknown[Reply]         => "unknown: send it again"
  }
}
