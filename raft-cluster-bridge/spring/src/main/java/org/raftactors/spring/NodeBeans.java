package org.raftactors.spring;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.client.EarlyRequests;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.state.RaftView;
import org.raftactors.state.StateStore;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** The beans that every node has. {@link NodeRunner} stops the node, so Spring closes none. */
@Configuration(proxyBeanMethods = false)
final class NodeBeans implements DisposableBean {

  private static final String PROVIDER = "pekko.actor.provider";

  private final ConfigurableListableBeanFactory beans;
  private volatile @Nullable ActorSystem<Void> ownSystem;

  NodeBeans(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    EarlyRequests.ADVICE.set(
        "Spring starts the node only when it has made all beans. Send first requests from an"
            + " ApplicationRunner, and not from a constructor or @PostConstruct.");
  }

  @Bean
  @ConditionalOnMissingBean
  RaftSettings raftSettings(ConfigurableEnvironment spring) {
    return StartFailure.during(() -> StarterSettings.load(spring));
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean(ActorSystem.class)
  ActorSystem<Void> raftActorSystem(RaftSettings settings) {
    org.apache.pekko.actor.ActorSystem classic = classicSystem();
    // A local system cannot host a node, and has no port that a second system would need.
    if (classic != null && !classic.settings().config().getString(PROVIDER).equals("local")) {
      return Adapter.toTyped(classic);
    }
    ActorSystem<Void> system =
        StartFailure.during(
            () -> ActorSystem.create(Behaviors.empty(), settings.systemName(), settings.config()));
    ownSystem = system;
    return system;
  }

  /** Returns null if the application has no such bean, or makes it from the starter's system. */
  private org.apache.pekko.actor.@Nullable ActorSystem classicSystem() {
    try {
      return beans.getBeanProvider(org.apache.pekko.actor.ActorSystem.class).getIfUnique();
    } catch (BeanCreationException e) {
      if (e.contains(BeanCurrentlyInCreationException.class)) {
        return null;
      }
      throw e;
    }
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  RaftNode raftNode(ActorSystem<?> system) {
    return StartFailure.during(() -> RaftNode.get(system));
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  StateStore raftStateStore(ActorSystem<?> system) {
    return StartFailure.during(() -> StateStore.get(system));
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean(name = "raftClient")
  <C, Q, R> RaftClient<C, Q, R> raftClient(RaftNode node, RaftApplication<C, Q, R> application) {
    return node.client(application);
  }

  @Bean
  NodeRunner raftNodeRunner(
      ApplicationContext context,
      ActorSystem<?> system,
      RaftNode node,
      RaftApplication<?, ?, ?> application,
      ObjectProvider<NamedApplication<?, ?, ?>> named,
      ObjectProvider<RaftView<?>> views) {
    var others = named.orderedStream().toList();
    var declared = views.orderedStream().toList();
    return new NodeRunner(
        context,
        system,
        node,
        () -> {
          EarlyRequests.ADVICE.remove();
          return node.start(application, others, declared);
        });
  }

  /** Spring calls this after it has closed all beans that use the actor system. */
  @Override
  public void destroy() {
    EarlyRequests.ADVICE.remove();
    // To announce an exit code, Spring would make the missing listeners of a failed context. That
    // fails with Actuator, and the process would end with 1.
    String name = AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME;
    if (beans.getSingleton(name) instanceof ApplicationEventMulticaster events) {
      events.removeApplicationListenerBeans(any -> true);
    }
    ActorSystem<Void> system = ownSystem;
    if (system != null) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(RaftMetrics.class)
  static final class Metrics {

    /** Actuator binds each {@code MeterBinder} to its registries. */
    @Bean
    @ConditionalOnMissingBean
    RaftMetrics raftMetrics(ActorSystem<?> system) {
      return StartFailure.during(() -> RaftMetrics.of(system));
    }
  }
}
