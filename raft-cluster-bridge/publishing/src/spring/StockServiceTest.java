// #all
package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.spring.RaftTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.client.RestClient;

@RaftTest
class StockServiceTest {
  @LocalServerPort int port;

  @Test
  void retry_isAppliedOnce() {
    var http = RestClient.create("http://127.0.0.1:" + port + "/items/pen");
    for (int attempt = 1; attempt <= 2; attempt++) {
      var request = http.post().header("Idempotency-Key", "1").body(Map.of("by", 5));
      assertEquals(5, request.retrieve().body(Stock.Level.class).count());
    }
  }
}
// #all
