package org.raftactors.examples.languages.kotlindsl

import com.fasterxml.jackson.annotation.JsonTypeInfo
import com.fasterxml.jackson.annotation.JsonTypeName
import org.raftactors.ApplyContext
import org.raftactors.CborCodec
import org.raftactors.Codecs
import org.raftactors.PlainCodecs
import org.raftactors.ProposalResult
import org.raftactors.SnapshotReader
import org.raftactors.SnapshotView
import org.raftactors.StateMachine
import org.raftactors.cluster.RaftApplication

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
      PlainCodecs.TEXT,
      CborCodec.forKotlin(Reply::class.java),
    )
    .withKeys({ command -> command.account }, { account -> account })

val application = RaftApplication.of(codecs) { Ledger() }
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

internal data class State(val balances: Map<String, Long>)

private val states = CborCodec.forKotlin(State::class.java)

/** Balances of accounts. A query is the name of an account. */
class Ledger : StateMachine<Command, String, Reply> {
  private val balances = mutableMapOf<String, Long>()

  override fun apply(context: ApplyContext, command: Command): Reply =
    when (command) {
      is Deposit -> add(command.account, command.amount * command.times)
      is Withdraw ->
        if (command.amount <= amountOf(command.account)) add(command.account, -command.amount)
        else Insufficient
    }

  override fun query(query: String): Reply = Balance(amountOf(query))

  override fun snapshot(): SnapshotView = SnapshotView.of(states.encode(State(balances)))

  override fun restore(snapshot: SnapshotReader) {
    val bytes = snapshot.state().readAllBytes()
    balances.putAll(states.decode(bytes, 0, bytes.size).balances)
  }

  private fun amountOf(account: String) = balances[account] ?: 0

  private fun add(account: String, amount: Long): Reply {
    balances[account] = amountOf(account) + amount
    return query(account)
  }
}
