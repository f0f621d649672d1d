package org.raftactors.examples.spring;

import java.util.concurrent.CompletionStage;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.WebReply;
import org.raftactors.examples.spring.Counters.Increment;
import org.raftactors.spring.RaftHttp;
import org.raftactors.state.StateStore;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * A web service with replicated counters.
 *
 * <p>{@code POST /counters} adds one to the counter that its body names, once for each {@code
 * Idempotency-Key}. To run it, put its folder {@code src/main} beside the pom of spring.md.
 */
@SpringBootApplication(proxyBeanMethods = false)
public class CounterService {

  /** Runs the service until the process receives a signal. */
  public static void main(String[] arguments) {
    SpringApplication.run(CounterService.class, arguments);
  }

  @Bean
  RaftApplication<Increment, String, Long> counters(StateStore store) {
    return RaftApplication.of(Counters.CODECS, store.recording(new Counters()));
  }

  @RestController
  record Routes(RaftHttp<Increment, String, Long> raft) {

    /**
     * Adds one to the counter that the body names. The ids keep the content of earlier releases.
     */
    @PostMapping("/counters")
    CompletionStage<WebReply> add(@RequestBody String name) {
      return raft.withIdContent("increment")
          .write(new Increment(name), count -> WebReply.of(200, "count " + count));
    }
  }
}
