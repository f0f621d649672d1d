package org.raftactors.examples.languages.scaladsl

import com.fasterxml.jackson.annotation.{JsonSubTypes, JsonTypeInfo}
import org.apache.pekko.actor.typed.ActorSystem
import org.raftactors.cluster.RaftApplication
import org.raftactors.state.{DiskMachine, DiskState, Rows, StateStore}
import org.raftactors.{ApplyContext, CborCodec, Codec, Codecs}

object Ledger {
  // #protocol
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(Array(
    new JsonSubTypes.Type(value = classOf[Deposit], name = "deposit"),
    new JsonSubTypes.Type(value = classOf[Withdraw], name = "withdraw")))
  sealed trait Command { def account: String }
  final case class Deposit(account: String, amount: Long, times: Int = 1) extends Command
  final case class Withdraw(account: String, amount: Long, note: Option[String] = None)
      extends Command

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(Array(
    new JsonSubTypes.Type(value = classOf[Balance], name = "balance"),
    new JsonSubTypes.Type(value = classOf[Insufficient.type], name = "insufficient")))
  sealed trait Reply
  final case class Balance(amount: Long) extends Reply
  case object Insufficient extends Reply

  val codecs: Codecs[Command, String, Reply] =
    new Codecs(
      CborCodec.forScala(classOf[Command]),
      Codec.of(classOf[String]),
      CborCodec.forScala(classOf[Reply])
    ).withKeys(command => command.account, account => account)

  def application(system: ActorSystem[_]): RaftApplication[Command, String, Reply] =
    RaftApplication.of(codecs, StateStore.get(system).recording(new Ledger))
  // #protocol

  /** The one row of an account. */
  final case class Account(amount: Long)

  private val accounts = CborCodec.forScala(classOf[Account])
}

/** Balances of accounts. A query is the name of an account. */
final class Ledger extends DiskMachine[Ledger.Command, String, Ledger.Reply] {
  import Ledger._

  override def apply(context: ApplyContext, command: Command, state: DiskState): Reply = {
    val rows = state.of(command.account)
    command match {
      case Deposit(_, amount, times) => add(rows, amount * times)
      case Withdraw(_, amount, _) if amount <= amountIn(rows) => add(rows, -amount)
      case _: Withdraw => Insufficient
    }
  }

  override def query(account: String, state: DiskState): Reply =
    Balance(amountIn(state.of(account)))

  private def amountIn(rows: Rows): Long = rows.get("account", accounts).orElse(Account(0)).amount

  private def add(rows: Rows, amount: Long): Reply = {
    val sum = amountIn(rows) + amount
    rows.put("account", accounts, Account(sum))
    Balance(sum)
  }
}
