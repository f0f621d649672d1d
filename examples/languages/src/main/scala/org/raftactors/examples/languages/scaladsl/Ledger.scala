package org.raftactors.examples.languages.scaladsl

import com.fasterxml.jackson.annotation.{JsonSubTypes, JsonTypeInfo}
import com.fasterxml.jackson.databind.annotation.JsonDeserialize
import org.raftactors.cluster.RaftApplication
import org.raftactors.{ApplyContext, CborCodec, Codecs, PlainCodecs}
import org.raftactors.{SnapshotReader, SnapshotView, StateMachine}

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
      PlainCodecs.TEXT,
      CborCodec.forScala(classOf[Reply])
    ).withKeys(command => command.account, account => account)

  val application: RaftApplication[Command, String, Reply] =
    RaftApplication.of(codecs, _ => new Ledger)
  // #protocol

  // #state
  final case class State(
      @JsonDeserialize(contentAs = classOf[java.lang.Long]) balances: Map[String, Long])
  // #state

  private val states = CborCodec.forScala(classOf[State])
}

/** Balances of accounts. A query is the name of an account. */
final class Ledger extends StateMachine[Ledger.Command, String, Ledger.Reply] {
  import Ledger._

  private var balances = Map.empty[String, Long]

  override def apply(context: ApplyContext, command: Command): Reply = command match {
    case Deposit(account, amount, times) => add(account, amount * times)
    case Withdraw(account, amount, _) if amount <= amountOf(account) => add(account, -amount)
    case _: Withdraw => Insufficient
  }

  override def query(account: String): Reply = Balance(amountOf(account))

  /** The map is immutable, so another thread can encode it while commands are applied. */
  override def snapshot(): SnapshotView = {
    val state = State(balances)
    out => out.write(states.encode(state))
  }

  override def restore(in: SnapshotReader): Unit = {
    val bytes = in.state().readAllBytes()
    balances = states.decode(bytes, 0, bytes.length).balances
  }

  private def amountOf(account: String): Long = balances.getOrElse(account, 0L)

  private def add(account: String, amount: Long): Reply = {
    balances = balances.updated(account, amountOf(account) + amount)
    query(account)
  }
}
