package org.raftactors.examples.languages.kotlindsl

import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.annotation.JsonTypeName
import org.apache.pekko.actor.typed.ActorSystem
import org.raftactors.ApplyContext
import org.raftactors.CborCodec
import org.raftactors.Codec
import org.raftactors.Codecs
import org.raftactors.ProposalResult
import org.raftactors.cluster.RaftApplication
import org.raftactors.state.DiskMachine
import org.raftactors.state.DiskState
import org.raftactors.state.Rows
import org.raftactors.state.StateStore

// #protocol
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
sealed interface Command {
  val account: String
}

@JsonTypeName("deposit")
data class Deposit(override val account: String, val amount: Long, val times: Int = 1) : Command

@JsonTypeName("withdraw")
data class Withdraw(override val account: String, val amount: Long, val note: String? = null) :
  Command

@JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
sealed class Reply

@JsonTypeName("balance")
data class Balance(val amount: Long) : Reply()

@JsonTypeName("insufficient")
data object Insufficient : Reply()

val codecs: Codecs<Command, String, Reply> =
  Codecs(
      CborCodec.forKotlin(Command::class.java),
      Codec.of(String::class.java),
      CborCodec.forKotlin(Reply::class.java),
    )
    .withKeys({ command -> command.account }, { account -> account })

fun application(system: ActorSystem<*>): RaftApplication<Command, String, Reply> =
  RaftApplication.of(codecs, StateStore.get(system).recording(Ledger()))
// #protocol

fun describe(outcome: ProposalResult<Reply>): String =
  when (outcome) {
    is ProposalResult.Committed ->
      when (val reply = outcome.result()) {
        is Balance -> "done, ${reply.amount} left"
        Insufficient -> "not enough money"
      }
    is ProposalResult.Rejected -> "rejected: ${outcome.detail()}"
    is ProposalResult.Unknown -> "unknown"
  }

/** The one row of an account. */
internal data class Account(val amount: Long)

private val accounts = CborCodec.forKotlin(Account::class.java)

/** Balances of accounts. A query is the name of an account. */
class Ledger : DiskMachine<Command, String, Reply> {
  override fun apply(context: ApplyContext, command: Command, state: DiskState): Reply {
    val rows = state.of(command.account)
    return when (command) {
      is Deposit -> add(rows, command.amount * command.times)
      is Withdraw ->
        if (command.amount <= amountIn(rows)) add(rows, -command.amount) else Insufficient
    }
  }

  override fun query(query: String, state: DiskState): Reply = Balance(amountIn(state.of(query)))

  private fun amountIn(rows: Rows): Long = rows.get("account", accounts).orElse(Account(0)).amount

  private fun add(rows: Rows, amount: Long): Reply {
    val sum = amountIn(rows) + amount
    rows.put("account", accounts, Account(sum))
    return Balance(sum)
  }
}
