package org.raftactors.examples.languages.kotlindsl

import java.time.Duration
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.raftactors.ProposalResult
import org.raftactors.cluster.RaftRequest
import org.raftactors.cluster.RequestId
import org.raftactors.cluster.testkit.TestCluster

class KotlinLedgerTest {
  private val patience = Duration.ofMinutes(2)

  @Test
  fun commands_areSentAsMessages() {
    TestCluster.builderPerSystem(::application).nodes(1).start().use { cluster ->
      val node = cluster.leaderOf("alice")
      val client = cluster.client(node, application(cluster.system(node)))
      val replies = TestProbe.create<ProposalResult<Reply>>(cluster.system(node))
      val replyTo = replies.ref

      val ledger = client.ref()
      val depositId = RequestId.of("order-1", "deposit 10")
      ledger.tell(RaftRequest.writeOnce(Deposit("alice", 10), depositId, replyTo))
      assertThat(describe(replies.receiveMessage(patience))).isEqualTo("done, 10 left")

      val withdrawId = RequestId.of("order-2", "withdraw 11")
      ledger.tell(RaftRequest.writeOnce(Withdraw("alice", 11), withdrawId, replyTo))
      assertThat(describe(replies.receiveMessage(patience))).isEqualTo("not enough money")
    }
  }
}
