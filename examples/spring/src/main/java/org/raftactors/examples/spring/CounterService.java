package org.raftactors.examples.spring;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.spring.Counters.Increment;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.AsyncRequestTimeoutException;

/** A web service with replicated counters. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class CounterService {

  private final RaftClient<Increment, String, Long> counters;

  CounterService(RaftClient<Increment, String, Long> counters) {
    this.counters = counters;
  }

  /** Runs the service until the process receives a signal. */
  public static void main(String[] arguments) {
    SpringApplication.run(CounterService.class, arguments);
  }

  /**
   * Adds one to the counter that the body names, and answers with the new count. A retry with the
   * same id gets the same answer, and adds nothing. A caller may name its timeout.
   */
  @PostMapping("/counters")
  CompletionStage<ResponseEntity<String>> add(
      @RequestBody String name,
      @RequestHeader("Idempotency-Key") String id,
      @RequestHeader("Request-Timeout-Ms") Optional<Integer> timeout) {
    if (id.isBlank()) {
      return completedStage(
          ResponseEntity.badRequest().body("The header Idempotency-Key must not be empty."));
    }
    if (timeout.isPresent() && timeout.get() < 1) {
      String rule = "The header Request-Timeout-Ms must be at least 1, but is ";
      return completedStage(ResponseEntity.badRequest().body(rule + timeout.get() + "."));
    }
    var command = new Increment(name);
    RequestId once = RequestId.of(id, "increment");
    return timeout
        .map(millis -> Duration.ofMillis(millis).multipliedBy(9).dividedBy(10))
        .map(within -> counters.proposeOnce(command, once, within))
        .orElseGet(() -> counters.proposeOnce(command, once))
        .thenApply(CounterService::response);
  }

  private static ResponseEntity<String> response(ProposalResult<Long> outcome) {
    if (outcome instanceof ProposalResult.Committed<Long> committed) {
      return ResponseEntity.ok("count " + committed.result());
    }
    if (outcome instanceof ProposalResult.Rejected<Long> rejected) {
      var refusal = ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE);
      if (rejected.retryCanHelp()) {
        long seconds = Math.max(1, rejected.retryAfter().plusMillis(999).toSeconds());
        refusal = refusal.header("Retry-After", Long.toString(seconds));
      }
      return refusal.body(outcome + "\nAn earlier attempt with this id may have been applied.");
    }
    return ResponseEntity.status(HttpStatus.GATEWAY_TIMEOUT).body(outcome.toString());
  }

  /** Replaces Spring's own 503 at its timeout, when the request is still under way. */
  @ExceptionHandler(AsyncRequestTimeoutException.class)
  ResponseEntity<String> timedOut() {
    return ResponseEntity.status(HttpStatus.GATEWAY_TIMEOUT)
        .body("Unknown: there is no outcome yet. Retry with the same id.");
  }
}
