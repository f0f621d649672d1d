package org.raftactors.examples.wallet;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.testkit.TestCluster;

class WalletTest {

  // #failover
  @Test
  void transfer_isAppliedOnce_despiteAFailover() {
    try (TestCluster cluster = TestCluster.builderPerSystem(Wallet::application).start()) {
      var api = new WalletApi(cluster.remote().client(Wallet.CODECS));
      cluster.await(api.answer("POST /alice/deposit/100", "order-1"));
      cluster.await(api.answer("POST /bob/deposit/5", "order-2"));
      cluster.await(api.answer("POST /alice/transfer/bob/30", "order-3"));

      cluster.kill(cluster.leaderOf("alice"));

      var retry = cluster.await(api.answer("POST /alice/transfer/bob/30", "order-3"));
      assertEquals(new WalletApi.Reply(200, "balance 70"), retry);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> cluster.await(api.answer("GET /bob", "")).text().equals("balance 35"));
    }
  }
  // #failover
}
