package org.raftactors.examples.spring;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Ties a Raft node to the life cycle and the health of a Spring application. */
@Configuration(proxyBeanMethods = false)
class RaftConfiguration {

  // Each partition needs a state machine of its own, so the state machine must not be a bean.
  private static final RaftApplication<String, String, Long> APPLICATION =
      RaftApplication.of(Counters.CODECS, partition -> new Counters());

  /**
   * Spring closes this bean after the web server has finished its requests, and after all beans
   * that use the node. Closing runs Pekko's coordinated shutdown, and waits for its end.
   */
  @Bean(destroyMethod = "close")
  ActorSystem<Void> actorSystem() {
    return ActorSystem.create(Behaviors.empty(), "counters", ConfigFactory.load("counters"));
  }

  /** The start may have to wait for other nodes, so Spring goes on and the health reports it. */
  @Bean
  RaftNode raftNode(ActorSystem<Void> system) {
    RaftNode node = RaftNode.get(system);
    var unused = node.start(APPLICATION);
    return node;
  }

  @Bean
  RaftClient<String, String, Long> counters(RaftNode node) {
    return node.client(APPLICATION);
  }

  /** Actuator shows this indicator under the name "raft". */
  @Bean
  HealthIndicator raftHealthIndicator(RaftNode node) {
    return () -> {
      NodeHealth health = node.health().toCompletableFuture().join();
      Status unready = health.live() ? Status.OUT_OF_SERVICE : Status.DOWN;
      return Health.status(health.ready() ? Status.UP : unready)
          .withDetail("problems", health.problems())
          .build();
    };
  }
}
