package org.raftactors.examples.languages.scaladsl

import org.apache.pekko.actor.testkit.typed.scaladsl.ActorTestKit
import org.apache.pekko.actor.typed.scaladsl.AskPattern._
import org.apache.pekko.actor.typed.Scheduler
import org.apache.pekko.stream.Materializer
import org.apache.pekko.stream.scaladsl.{Sink, Source}
import org.apache.pekko.util.Timeout
import org.raftactors.cluster.testkit.TestCluster
import org.raftactors.cluster.{NodeId, RaftFlow, RaftRequest, RequestId}
import org.raftactors.examples.languages.scaladsl.Ledger._
import org.raftactors.{ProposalResult, ReadResult, UnknownReason}
import org.scalatest.BeforeAndAfterAll
import org.scalatest.funsuite.AnyFunSuite

import scala.concurrent.Await
import scala.concurrent.duration._
import scala.jdk.DurationConverters._

class ScalaLedgerTest extends AnyFunSuite with BeforeAndAfterAll {
  private val patience = 2.minutes
  private lazy val testKit = ActorTestKit()
  private lazy val cluster =
    TestCluster.builderPerSystem(Ledger.application(_)).timeout(patience.toJava).start()

  override def afterAll(): Unit =
    try testKit.shutdownTestKit()
    finally cluster.close()

  test("a deposit survives the loss of its leader") {
    val leader = cluster.leaderOf("alice")
    val ledger = clientAt(cluster.otherThan(leader)).ref()
    val writes = testKit.createTestProbe[ProposalResult[Reply]]()
    val reads = testKit.createTestProbe[ReadResult[Reply]]()

    ledger ! RaftRequest.writeOnce(Deposit("alice", 10), RequestId.of("1", "deposit 10"), writes.ref)
    val committed = writes.expectMessageType[ProposalResult.Committed[Reply]](patience)
    assert(committed.result == Balance(10))

    cluster.kill(leader)
    assert(cluster.leaderOf("alice") != leader)

    ledger ! RaftRequest.read("alice", reads.ref)
    val answered = reads.expectMessageType[ReadResult.Answered[Reply]](patience)
    assert(answered.result == Balance(10))
  }

  private def clientAt(node: NodeId) = cluster.client(node, Ledger.application(cluster.system(node)))

  private def client = clientAt(cluster.running().get(0))

  test("an actor asks, and a request that it sends again is applied once") {
    implicit val timeout: Timeout = patience
    implicit val scheduler: Scheduler = testKit.scheduler
    val ledger = client.ref()
    val deposited =
      ledger.ask[ProposalResult[Reply]](RaftRequest.writeInOrder(Deposit("bob", 5, times = 2), _))
    Await.result(deposited, patience)
    val teller = testKit.spawn(Teller(ledger))
    val answers = testKit.createTestProbe[String]()

    for (_ <- 1 to 2) {
      teller ! Teller.PayOut("first", Withdraw("bob", 7, Some("rent")), answers.ref)
      answers.expectMessage(patience, "paid, 3 left")
    }
    teller ! Teller.PayOut("second", Withdraw("bob", 7), answers.ref)
    answers.expectMessage(patience, "not enough money")
  }

  test("a stream proposes in order") {
    implicit val materializer: Materializer = Materializer(testKit.system)
    val replies = Source(1 to 3)
      .map(amount => Deposit("carol", amount))
      .via(RaftFlow.of(client).commands())
      .map(_.result)
      .runWith(Sink.seq)
    assert(Await.result(replies, patience) == Seq(Balance(1), Balance(3), Balance(6)))
  }

  test("a probe stands in for the ledger") {
    val ledger = testKit.createTestProbe[Teller.Request]()
    val answers = testKit.createTestProbe[String]()
    testKit.spawn(Teller(ledger.ref)) ! Teller.PayOut("id", Withdraw("dave", 1), answers.ref)

    val write = ledger.expectMessageType[RaftRequest.Write[Command, String, Reply]](patience)
    assert(write.command == Withdraw("dave", 1))
    write.replyTo ! new ProposalResult.Unknown(UnknownReason.RESULT_LOST)
    answers.expectMessage(patience, "unknown: send it again")
  }
}
