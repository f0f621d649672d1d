package org.raftactors.examples.embedding;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.testkit.TestCluster;

class WalletTest {

  @Test
  void transfer_isAppliedOnce_despiteAFailover() {
    try (TestCluster cluster = TestCluster.builderPerSystem(Wallet::application).start()) {
      var client = cluster.remote().client(Wallet.CODECS);
      Wallet.answer(client, "POST /alice/deposit/100", "order-1");
      Wallet.answer(client, "POST /bob/deposit/5", "order-2");
      Wallet.answer(client, "POST /alice/transfer/bob/30", "order-3");

      cluster.kill(cluster.leaderOf("alice"));

      var retry = Wallet.answer(client, "POST /alice/transfer/bob/30", "order-3");
      assertEquals(new Wallet.Reply(200, "balance 70"), retry);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> Wallet.answer(client, "GET /bob", "").text().equals("balance 35"));
    }
  }
}
