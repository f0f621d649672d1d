package org.raftactors.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.raftactors.spring.SettingsTest.properties;
import static org.raftactors.spring.SettingsTest.variables;
import static org.raftactors.spring.SettingsTest.yaml;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.spring.Tally.Add;
import org.raftactors.spring.Tally.Sum;
import org.raftactors.state.StateStore;
import org.raftactors.testkit.internal.ports.FreePorts;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ExitCodeEvent;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.PropertySource;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurationSupport;

@Tag("long")
class LifeCycleTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String DIRECTORY = "raft-actors.persistence.rocksdb.store.directory";
  private static final String NODES = "raft-actors.node.initial-nodes";
  private static final String PORT = "pekko.remote.artery.canonical.port";

  @TempDir private Path folder = Path.of("");
  private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

  @AfterEach
  void closeAll() {
    contexts.forEach(ConfigurableApplicationContext::close);
  }

  /** Notes whether the node still ran when Spring closed a bean on which the node depends. */
  static final class Pool implements AutoCloseable {
    final RaftNode node;
    final CompletableFuture<Boolean> wasLive = new CompletableFuture<>();

    Pool(RaftNode node) {
      this.node = node;
    }

    @Override
    public void close() {
      wasLive.complete(node.live().toCompletableFuture().join());
    }
  }

  static final class OwnBeans {
    @Bean(destroyMethod = "close")
    ActorSystem<Void> system(RaftSettings settings) {
      return ActorSystem.create(Behaviors.empty(), "own", settings.config());
    }

    @Bean
    Pool pool(RaftNode node) {
      return new Pool(node);
    }

    @Bean
    NamedApplication<Add, String, Sum> points(StateStore store) {
      var machine = store.recording(new Tally.Machine());
      return NamedApplication.of("points", 1, RaftApplication.of(Tally.CODECS, machine));
    }
  }

  static final class OwnSystem {
    @Bean(destroyMethod = "terminate")
    ActorSystem<Void> system(RaftSettings settings) {
      return ActorSystem.create(Behaviors.empty(), "own", settings.config());
    }
  }

  /** Has a classic actor system, and sends requests while Spring makes its beans. */
  static final class EarlyClassic {
    @Bean
    org.apache.pekko.actor.ActorSystem classic(RaftSettings settings) {
      return org.apache.pekko.actor.ActorSystem.create("classic", settings.config());
    }

    @Bean
    DisposableBean end(org.apache.pekko.actor.ActorSystem classic) {
      return () -> {
        var unused = classic.terminate();
        classic.getWhenTerminated().toCompletableFuture().join();
      };
    }

    @Bean
    Outcomes early(RaftClient<Add, String, Sum> client) {
      var add = new Add("a", 1);
      return new Outcomes(
          Stream.of(
                  client.propose(add),
                  client.proposeOnce(add, RequestId.of("1", "a")),
                  client.read("a", ReadLevel.LINEARIZABLE))
              .map(stage -> String.valueOf(stage.toCompletableFuture().getNow(null)))
              .toList());
    }
  }

  record Outcomes(List<String> texts) {}

  static final class DerivedClassic {
    @Bean(destroyMethod = "")
    org.apache.pekko.actor.ActorSystem classic(ActorSystem<?> system) {
      return system.classicSystem();
    }
  }

  private SpringApplication application(PropertySource<?> own, Class<?>... more) {
    int port = FreePorts.one();
    var usual = new HashMap<String, Object>();
    usual.putAll(Map.of("server.port", 0, "server.address", "127.0.0.1", PORT, port));
    usual.put("pekko.remote.artery.canonical.hostname", "127.0.0.1");
    usual.putAll(Map.of("raft-actors.node.node-id", "n1", "raft-actors.node.partitions", 1));
    usual.put(NODES, "n1@127.0.0.1:${" + PORT + "}");
    usual.put(DIRECTORY, folder.resolve("n1").toString());
    var application = new SpringApplication(Tally.class);
    application.addPrimarySources(List.of(more));
    application.setDefaultProperties(usual);
    application.setRegisterShutdownHook(false);
    application.addInitializers(
        context -> {
          context.getEnvironment().getPropertySources().addFirst(own);
          contexts.add(context);
        });
    return application;
  }

  private ConfigurableApplicationContext start(Map<String, Object> own, Class<?>... more) {
    return application(properties(own), more).run();
  }

  private Throwable assertRefused(PropertySource<?> own, int code, String text) {
    var application = application(own);
    var reported = new CompletableFuture<Integer>();
    application.addInitializers(
        context ->
            context.addApplicationListener(
                event -> {
                  if (event instanceof ExitCodeEvent exit) {
                    reported.complete(exit.getExitCode());
                  }
                }));
    // On the main thread, Spring would install a handler that exits at an uncaught exception.
    var failure =
        CompletableFuture.supplyAsync(
            () -> catchThrowable(application::run), step -> new Thread(step).start());
    assertThat(failure.join()).hasStackTraceContaining(text);
    assertThat(reported).isCompletedWithValue(code);
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(it -> it.getName().equals("raft-node-exit"));
    return failure.join();
  }

  static Stream<Arguments> wrongSettings() throws IOException {
    return Stream.of(
        Arguments.of(
            yaml("raft-actors.node: {intial-nodes: [a, b]}"), "node.intial-nodes is no setting"),
        Arguments.of(
            properties(Map.of("raft-actors.spring.exit", "on")), "spring.exit is no setting"),
        Arguments.of(variables(Map.of("RAFT_ACTORS_NODE_ZOEN", "a")), "node.zoen is no setting"),
        Arguments.of(properties(Map.of(DIRECTORY, "")), DIRECTORY + " is not set"),
        Arguments.of(yaml("raft-actors.node.bootstrap: off"), "bootstrap"));
  }

  @ParameterizedTest
  @MethodSource("wrongSettings")
  void start_throwsTheLibrarysErrorWithCode78(PropertySource<?> own, String text) {
    assertRefused(own, 78, text);
  }

  @Test
  void write_isNotProposed_ifSpringIgnoresTheStartersHandlers() {
    var context = start(Map.of(), WebMvcConfigurationSupport.class);

    assertThat(Tally.answer(context, "/unread", "a", "Idempotency-Key", "1")).startsWith("500 ");
    assertThat(Tally.answer(context, "/bare/unread", null)).contains("\"sum\":0");
  }

  /** Spring prints only that message, and Pekko wraps the library's error in one of its own. */
  @Test
  void startFailure_namesTheSetting_ifACertificateIsMissing() throws IOException {
    var tls = yaml("raft-actors.security.tls: {certificate: absent.crt, key: a.key, ca: a.crt}");
    var failure = assertRefused(tls, 78, "no such file");
    assertThat(new StartFailure.Analyzer().analyze(failure).getDescription())
        .contains("raft-actors.security.tls.certificate", "no such file");
  }

  @Test
  void start_throwsWithCode75_whileItsPortOrDirectoryIsInUse() throws IOException {
    try (var taken = new ServerSocket(FreePorts.one(), 1, InetAddress.getLoopbackAddress())) {
      assertRefused(properties(Map.of(PORT, taken.getLocalPort())), 75, "" + taken.getLocalPort());
    }
    var first = start(Map.of());
    String wait = "raft-actors.persistence.rocksdb.store.close-timeout";
    assertRefused(properties(Map.of(wait, "1s")), 75, folder.resolve("n1").toString());
    assertThat(Tally.answer(first, "/sums/a", null)).isEqualTo("200 {\"sum\":0}");
  }

  @Test
  void lazyContext_startsItsNodeAndStopsItFirst() {
    var context = start(Map.of("spring.main.lazy-initialization", true), OwnBeans.class);
    assertThat(folder.resolve("n1")).isNotEmptyDirectory();
    assertThat(context.getBean(ActorSystem.class).name()).isEqualTo("own");
    NamedApplication<Add, String, Sum> points = uncheckedBean(context, "points");
    RaftClient<Add, String, Sum> client = context.getBean(RaftNode.class).client(points);
    var outcome = client.proposeOnce("a", new Add("a", 1), RequestId.of("1", "a"), PATIENCE);
    assertThat(outcome.toCompletableFuture().join().resultOrThrow()).isEqualTo(new Sum(1));
    Pool pool = context.getBean(Pool.class);

    context.close();

    assertThat(pool.wasLive).isCompletedWithValue(false);
  }

  @Test
  void nodeInClassicSystem_rejectsRequests_whileBeansAreMade() {
    var context = start(Map.of(), EarlyClassic.class);

    assertThat(context.getBean(ActorSystem.class).name()).isEqualTo("classic");
    assertThat(context.getBean(Outcomes.class).texts())
        .allMatch(text -> text.contains("node-not-started") && text.contains("ApplicationRunner"));
    assertThat(Tally.answer(context, "/sums/a", null)).isEqualTo("200 {\"sum\":0}");
  }

  @Test
  void classicSystem_mayBeMadeFromTheStartersSystem() {
    var context = start(Map.of(), DerivedClassic.class);

    assertThat(context.getBean("classic"))
        .isSameAs(context.getBean(ActorSystem.class).classicSystem());
  }

  @Test
  @SuppressWarnings("unchecked")
  void guest_serves_whileItsShardsMove() {
    var context = start(guestOf("application"));
    RaftClient<Add, String, Sum> client = context.getBean(RaftClient.class);
    var last = new CompletableFuture<ProposalResult<Sum>>();
    CoordinatedShutdown.get(context.getBean(ActorSystem.class))
        .addTask(
            CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
            "last-write",
            () ->
                client
                    .propose(new Add("a", 1))
                    .thenAccept(last::complete)
                    .thenApply(any -> Done.getInstance()));

    context.close();

    assertThat(last).isCompletedWithValueMatching(ProposalResult.Committed.class::isInstance);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void guestsContext_closes_withACallbackThatClosesIt(boolean springBegins) {
    var context = start(guestOf("own"), OwnSystem.class);
    contexts.remove(context); // A second close would wait for a first one that hangs.
    ActorSystem<?> system = context.getBean(ActorSystem.class);
    system.classicSystem().registerOnTermination((Runnable) context::close);

    var unused = CompletableFuture.runAsync(springBegins ? context::close : system::terminate);

    await().atMost(PATIENCE).until(() -> system.getWhenTerminated().toCompletableFuture().isDone());
    assertThat(context.isActive()).isFalse();
  }

  private static Map<String, Object> guestOf(String system) {
    return Map.of(
        "raft-actors.node.form-cluster",
        false,
        "pekko.cluster.roles",
        "raft-node",
        "pekko.cluster.seed-nodes",
        "pekko://" + system + "@127.0.0.1:${" + PORT + "}");
  }

  @SuppressWarnings("unchecked")
  private static NamedApplication<Add, String, Sum> uncheckedBean(
      ConfigurableApplicationContext context, String name) {
    return context.getBean(name, NamedApplication.class);
  }

  @Test
  void stop_tellsWaitingCallersToAskAgain() {
    var context =
        start(
            Map.of(
                "spring.mvc.async.request-timeout",
                "10m",
                "spring.lifecycle.timeout-per-shutdown-phase",
                "10m"));
    ActorSystem<?> system = context.getBean(ActorSystem.class);
    Tally.WAITING.drainPermits();
    var waiting = Tally.send(context, "/wait", null);
    await().atMost(PATIENCE).until(Tally.WAITING::tryAcquire);

    context.close();

    assertThat(waiting.join().statusCode()).isEqualTo(504);
    assertThat(waiting.join().body()).contains("this node is stopping");
    assertThat(waiting.join().headers().firstValue("Retry-After")).contains("1");
    assertThat(system.getWhenTerminated().toCompletableFuture()).isDone();
  }

  @Test
  void availability_followsTheNode() {
    var context =
        start(
            Map.of(
                "spring.mvc.async.request-timeout",
                "100ms",
                "spring.mvc.problemdetails.enabled",
                true));
    var spring = context.getBean(ApplicationAvailability.class);
    assertThat(Tally.answer(context, "/wait", null)).startsWith("504 ");
    assertThat(spring.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
    AvailabilityChangeEvent.publish(
        context, context.getBean(NodeRunner.class), ReadinessState.REFUSING_TRAFFIC);
    await()
        .atMost(PATIENCE)
        .until(() -> spring.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC);

    // With the library's own files, this reason would end the JVM.
    ActorSystem<?> system = context.getBean(ActorSystem.class);
    var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterDowningReason());

    await().atMost(PATIENCE).until(() -> system.getWhenTerminated().toCompletableFuture().isDone());
    await().atMost(PATIENCE).until(() -> spring.getLivenessState() == LivenessState.BROKEN);
    await()
        .atMost(PATIENCE)
        .until(() -> spring.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
    assertThat(Tally.answer(context, "/sums/a", null)).startsWith("503 ");
  }

  @Test
  void testContexts_coexistAndDeleteTheirData() {
    var merged = new MergedContextConfiguration(getClass(), null, null, null, null);
    for (int i = 0; i < 2; i++) {
      var application = application(properties(Map.of("raft-actors.admin.server.port", 1)));
      application.addInitializers(context -> new TestNode().customizeContext(context, merged));
      var context = application.run();
      assertThat(
              Tally.answer(context, "/add", "{\"name\":\"a\",\"by\":1}", "Idempotency-Key", "" + i))
          .isEqualTo("200 {\"sum\":1}");
    }
    Path data = Path.of(contexts.get(0).getEnvironment().getRequiredProperty(DIRECTORY));
    assertThat(data).isNotEmptyDirectory();

    contexts.get(0).close();

    assertThat(data.getParent()).doesNotExist();
    assertThat(folder).isEmptyDirectory();
  }
}
