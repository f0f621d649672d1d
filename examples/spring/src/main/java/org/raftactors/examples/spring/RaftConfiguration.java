package org.raftactors.examples.spring;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.examples.spring.Counters.Increment;
import org.raftactors.state.StateStore;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Ties a Raft node to the life cycle and the health of a Spring application. */
@Configuration(proxyBeanMethods = false)
class RaftConfiguration {

  /**
   * Spring closes this bean after the web server has finished its requests, and after all beans
   * that use the node. Closing runs Pekko's coordinated shutdown, and waits for its end.
   */
  @Bean(destroyMethod = "close")
  ActorSystem<Void> actorSystem() {
    // An application.conf, or the file that -Dconfig.file names, overrides counters.conf.
    var own =
        ConfigFactory.defaultApplication()
            .withFallback(ConfigFactory.parseResources("counters.conf"));
    return ActorSystem.create(Behaviors.empty(), "counters", ConfigFactory.load(own));
  }

  @Bean
  RaftNode raftNode(ActorSystem<Void> system) {
    return RaftNode.get(system);
  }

  /** The start may have to wait for other nodes, so Spring goes on and the health reports it. */
  @Bean
  RaftClient<Increment, String, Long> counters(ActorSystem<Void> system, RaftNode node) {
    var application =
        RaftApplication.of(Counters.CODECS, StateStore.get(system).recording(new Counters()));
    var unused = node.start(application);
    return node.client(application);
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
