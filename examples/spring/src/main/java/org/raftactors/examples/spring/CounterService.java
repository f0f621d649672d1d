package org.raftactors.examples.spring;

import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** A web service with replicated counters. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class CounterService {

  private final RaftClient<String, String, Long> counters;

  CounterService(RaftClient<String, String, Long> counters) {
    this.counters = counters;
  }

  /** Runs the service until the process receives a signal. */
  public static void main(String[] arguments) {
    SpringApplication.run(CounterService.class, arguments);
  }

  /** Adds one to the counter that the body names, and answers with the new count. */
  @PostMapping("/counters")
  CompletionStage<ResponseEntity<String>> add(@RequestBody String name) {
    return counters.propose(name, name).thenApply(CounterService::response);
  }

  private static ResponseEntity<String> response(ProposalResult<Long> outcome) {
    if (outcome instanceof ProposalResult.Committed<Long> committed) {
      return ResponseEntity.ok("count " + committed.result());
    }
    boolean rejected = outcome instanceof ProposalResult.Rejected;
    return ResponseEntity.status(
            rejected ? HttpStatus.SERVICE_UNAVAILABLE : HttpStatus.GATEWAY_TIMEOUT)
        .body(outcome.toString());
  }
}
