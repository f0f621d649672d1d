package org.raftactors.examples.wallet;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.WebCallers;
import org.raftactors.cluster.testkit.TestCluster;

class WalletTest {

  // #failover
  @Test
  void transfer_isAppliedOnce_despiteAFailover() {
    try (TestCluster cluster = TestCluster.builderPerSystem(Wallet::application).start()) {
      var callers = new WebCallers<>(cluster.remote().client(Wallet.CODECS), 256);
      var routes = new WalletRoutes(callers).all();
      BiFunction<String, String, Object> ask =
          (request, id) ->
              cluster.await(routes.answer(request, Map.of("Idempotency-Key", id), "")).body();
      assertEquals("balance 100", ask.apply("POST /alice/deposit/100", "order-1"));
      assertEquals("balance 5", ask.apply("POST /bob/deposit/5", "order-2"));
      assertEquals("balance 70", ask.apply("POST /alice/transfer/bob/30", "order-3"));

      cluster.kill(cluster.leaderOf("alice"));

      assertEquals("balance 70", ask.apply("POST /alice/transfer/bob/30", "order-3"));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> ask.apply("GET /bob", "").equals("balance 35"));
    }
  }
  // #failover
}
