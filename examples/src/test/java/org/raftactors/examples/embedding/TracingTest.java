package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RaftTracing;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Reads the spans of requests from the exporter of OpenTelemetry's SDK. */
class TracingTest {

  private static final Duration CEILING = Duration.ofMinutes(3);
  private static final String CUSTOMER = "secret-customer";
  private static final String SHOP = "secret-shop";
  private static final Codecs<Command, String, Long> CODECS =
      Codecs.of(Command.class, String.class, Long.class).withKeys(Command::key, key -> key);
  private static final AttributeKey<String> PROCESS = AttributeKey.stringKey("service.instance.id");
  private static final List<String> OF_ORDER =
      List.of("request Order", "apply Order", "apply Bill", "call charge", "apply Count");

  sealed interface Command {
    String key();
  }

  record Order(String key, String shop) implements Command {}

  record Bill(String key) implements Command {}

  record Count(String key) implements Command {}

  record Pass(String key) implements Command {}

  record Fail(String key) implements Command {}

  record Charge(String card) {}

  private final class Shop implements DiskMachine<Command, String, Long> {
    @Override
    public Long apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.key());
      if (command instanceof Order order) {
        rows.send(new Bill(order.shop()));
      } else if (command instanceof Pass) {
        rows.send(new Count(SHOP));
      } else if (command instanceof Bill && shopIsOpen.get()) {
        rows.call(new Charge("secret-card"));
      } else if (command instanceof Count) {
        Span.current().setAttribute("asked", "yes");
        rows.put("count", Long.class, query(command.key(), state) + 1);
      } else {
        throw new ArithmeticException("secret-message");
      }
      return query(command.key(), state);
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("count", Long.class).orElse(0L);
    }
  }

  private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
  private final OpenTelemetry openTelemetry = sdk(SimpleSpanProcessor.create(exporter));
  private final AtomicBoolean shopIsOpen = new AtomicBoolean(true);
  private final AtomicBoolean providerIsUp = new AtomicBoolean(true);
  private final AtomicInteger probes = new AtomicInteger();
  @TempDir private Path directory = Path.of("");

  private static OpenTelemetry sdk(SpanProcessor processor) {
    var process = Resource.create(Attributes.of(PROCESS, UUID.randomUUID().toString()));
    var provider =
        SdkTracerProvider.builder().setResource(process).addSpanProcessor(processor).build();
    return OpenTelemetrySdk.builder().setTracerProvider(provider).build();
  }

  private RaftApplication<Command, String, Long> application(ActorSystem<?> system) {
    OpenTelemetry openTelemetry = sdk(SimpleSpanProcessor.create(exporter));
    // #install
    RaftTracing.install(system, openTelemetry);
    // #install
    Calls<Command> calls =
        Calls.of(Command.class).on("charge", Charge.class, (call, it) -> charge(call.key()));
    return RaftApplication.of(
        CODECS, StateStore.get(system).recording(new SharingMachine<>(new Shop()), calls));
  }

  private Command charge(String key) throws IOException {
    Span.current().setAttribute("asked", "yes");
    if (!providerIsUp.get()) {
      throw new IOException("secret-message");
    }
    return new Count(key);
  }

  /** The first leader dies while the message waits, and the second while the call is pending. */
  @Test
  @Tag("release")
  @Tag("nodes")
  void trace_leadsThroughAMessageAndACall_acrossFailovers() {
    try (TestCluster cluster = start(3, "partitions = 6")) {
      RaftTracing.install(cluster.remoteSystem(), openTelemetry);
      var client = cluster.remote().client(CODECS);
      awaitApplied(client, new Count("probe"));
      String shop =
          await()
              .atMost(CEILING)
              .until(() -> shopOfAnotherNode(cluster), Optional::isPresent)
              .orElseThrow();
      shopIsOpen.set(false);
      providerIsUp.set(false);

      Span caller = traced(() -> done(client.proposeOnce(new Order(CUSTOMER, shop), id("order"))));
      awaitPath(caller, OF_ORDER.subList(0, 3));
      NodeId first = cluster.leaderOf(CUSTOMER);
      cluster.kill(first);
      cluster.start(first);
      cluster.awaitReady(first);
      shopIsOpen.set(true);
      awaitPath(caller, OF_ORDER.subList(0, 4));
      cluster.kill(cluster.leaderOf(shop));
      providerIsUp.set(true);

      awaitPath(caller, OF_ORDER);
      String ofOrder = nodeOf(named("apply Order").get(0));
      assertThat(named("apply Bill")).anyMatch(it -> !nodeOf(it).equals(ofOrder));
      assertThat(named("call charge")).map(TracingTest::failureOf).contains("java.io.IOException");
      assertThat(exporter.getFinishedSpanItems().toString()).doesNotContain("secret");
    }
  }

  private static Optional<String> shopOfAnotherNode(TestCluster cluster) {
    NodeId ofCustomer = cluster.leaderOf(CUSTOMER);
    return IntStream.range(0, 100)
        .mapToObj(number -> SHOP + number)
        .filter(key -> !cluster.leaderOf(key).equals(ofCustomer))
        .findFirst();
  }

  /** A sole voter rules elections out, after which a plain proposal could be lost. */
  @Test
  @Tag("long")
  void group_tracesEveryWayToWrite() {
    ActorSystem<Void> system = system();
    try {
      var group = spawn(system, 1, application(system));
      var client = group.client();
      Order order = new Order(CUSTOMER, SHOP);
      var first = done(client.proposeOnce(new Count(CUSTOMER), id("first")));
      try (var session = client.renewingSession()) {
        List<Runnable> ways =
            List.of(
                () -> client.proposeOnce(order, id("once")),
                () -> client.propose(order),
                () -> session.propose(order),
                () -> client.proposeAll(CUSTOMER, List.of(order), id("all")),
                () -> group.ref().tell(RaftRequest.write(order, system.ignoreRef())),
                () -> group.ref().tell(RaftRequest.writeInOrder(order, system.ignoreRef())));
        ways.forEach(way -> awaitPath(traced(way), OF_ORDER));
      }
      assertThat(named("apply Count").get(0).getAttributes().toString()).contains("asked");
      assertThat(named("call charge").get(0).getAttributes().toString()).contains("asked");

      checkKinds();

      var token = ((ProposalResult.Committed<Long>) first).token();
      var commands =
          group.streams().withOutcomes(CODECS.result()).after(token).mapConcat(it -> it.commands());
      assertThat(done(commands.take(3).runWith(Sink.seq(), system)))
          .map(it -> it.command())
          .containsExactly(order, new Bill(SHOP), new Count(SHOP));

      checkRetriesAndFailures(client);
      checkUnsampledRequests(client);
      checkHangingExporter(system, client);
      checkThrowingTracers(system, client);
    } finally {
      stop(system);
    }
  }

  /** Nobody waits for a message, a call or its outcome. */
  private void checkKinds() {
    assertThat(named("request Order")).map(SpanData::getKind).containsOnly(SpanKind.CLIENT);
    assertThat(named("apply Order")).map(SpanData::getKind).containsOnly(SpanKind.SERVER);
    assertThat(named("apply Bill")).map(SpanData::getKind).containsOnly(SpanKind.CONSUMER);
    assertThat(named("call charge")).map(SpanData::getKind).containsOnly(SpanKind.CONSUMER);
    assertThat(named("apply Count")).map(SpanData::getKind).contains(SpanKind.CONSUMER);
  }

  private void checkRetriesAndFailures(RaftClient<Command, String, Long> client) {
    Runnable count =
        () -> done(client.proposeOnce(new Count("retried"), id("retried"))).resultOrThrow();
    awaitPath(traced(count), List.of("request Count", "apply Count"));
    awaitPath(traced(count), List.of("request Count"));
    count.run();
    assertThat(countOf(client, "retried")).isEqualTo(1);

    Span caller = traced(() -> client.proposeOnce(new Fail(CUSTOMER), id("fail")));
    awaitPath(caller, List.of("request Fail", "apply Fail"));
    assertThat(named("request Fail")).map(TracingTest::failureOf).containsOnly("command-failed");
    assertThat(named("apply Fail"))
        .map(TracingTest::failureOf)
        .containsOnly("java.lang.ArithmeticException");
    assertThat(exporter.getFinishedSpanItems().toString()).doesNotContain("secret");
  }

  private void checkUnsampledRequests(RaftClient<Command, String, Long> client) {
    List<String> before = traceIds();
    var ids =
        SpanContext.create(
            "1".repeat(32), "2".repeat(16), TraceFlags.getDefault(), TraceState.getDefault());

    Context.root().with(Span.wrap(ids)).wrap(() -> order(client, "unsampled")).run();
    order(client, "without a span");

    // Spans are exported in the order in which they have ended.
    awaitPath(traced(() -> order(client, "sampled")), OF_ORDER);
    assertThat(traceIds()).hasSize(before.size() + 1);
  }

  private List<String> traceIds() {
    return exporter.getFinishedSpanItems().stream().map(SpanData::getTraceId).distinct().toList();
  }

  private void checkHangingExporter(
      ActorSystem<?> system, RaftClient<Command, String, Long> client) {
    CompletableFuture<Boolean> collector = new CompletableFuture<>();
    SpanProcessor hanging = new Hooks(() -> {}, collector::join);
    RaftTracing.install(
        system, sdk(SpanProcessor.composite(hanging, SimpleSpanProcessor.create(exporter))));
    Span caller;
    try {
      caller = traced(() -> order(client, "hanging"));
    } finally {
      collector.complete(true);
    }
    awaitPath(caller, OF_ORDER);
  }

  /** The failure moves on from the start of the first span to the end of the last. */
  private void checkThrowingTracers(
      ActorSystem<?> system, RaftClient<Command, String, Long> client) {
    for (int step = 0; step < 2 * OF_ORDER.size(); step++) {
      AtomicInteger stepsLeft = new AtomicInteger(step);
      Runnable throwing =
          () -> {
            if (stepsLeft.getAndDecrement() <= 0) {
              throw new NoClassDefFoundError("the tracer is broken");
            }
          };
      RaftTracing.install(system, sdk(new Hooks(throwing, throwing)));
      String shop = "shop" + step;
      traced(() -> order(client, shop));
    }
  }

  private record Hooks(Runnable atStart, Runnable atEnd) implements SpanProcessor {
    @Override
    public void onStart(Context parent, ReadWriteSpan span) {
      atStart.run();
    }

    @Override
    public void onEnd(ReadableSpan span) {
      atEnd.run();
    }

    @Override
    public boolean isStartRequired() {
      return true;
    }

    @Override
    public boolean isEndRequired() {
      return true;
    }
  }

  @Test
  @Tag("long")
  void commandThatEveryReplicaRuns_hasOneSpan() {
    ActorSystem<Void> system = system();
    try {
      RaftTracing.install(system, openTelemetry);
      StateMachineFactory<Command, String, Long> factory =
          UnrecordedRows.factory(system, new SharingMachine<>(new Shop()));
      var client = spawn(system, 3, RaftApplication.of(CODECS, factory)).client();

      Span caller = traced(() -> done(client.proposeOnce(new Count(SHOP), id("traced"))));
      Span later = traced(() -> done(client.proposeOnce(new Count(SHOP), id("later"))));

      awaitPath(later, List.of("request Count"));
      assertThat(named("apply Count"))
          .filteredOn(it -> it.getTraceId().equals(caller.getSpanContext().getTraceId()))
          .hasSizeLessThan(2);
    } finally {
      stop(system);
    }
  }

  /** The leader stores no trace before it has heard from all members. */
  @Test
  @Tag("long")
  void groupOfThree_storesTraces_beforeItHasMadeACall() {
    ActorSystem<Void> system = system();
    try {
      var client = spawn(system, 3, application(system)).client();

      await()
          .atMost(CEILING)
          .untilAsserted(
              () -> {
                probe(client, new Pass(CUSTOMER));
                assertThat(named("apply Pass").stream().map(SpanData::getSpanId))
                    .containsAnyElementsOf(
                        named("apply Count").stream().map(SpanData::getParentSpanId).toList());
              });
    } finally {
      stop(system);
    }
  }

  private static void order(RaftClient<Command, String, Long> client, String shop) {
    done(client.proposeOnce(new Order(CUSTOMER, shop), id(shop))).resultOrThrow();
    await().pollDelay(Duration.ZERO).atMost(CEILING).until(() -> countOf(client, shop) == 1);
  }

  private static long countOf(RaftClient<Command, String, Long> client, String key) {
    return done(client.read(key, ReadLevel.LINEARIZABLE)).resultOrThrow();
  }

  private TestCluster start(int nodes, String settings) {
    return TestCluster.builderPerSystem(this::application)
        .nodes(nodes)
        .timeout(CEILING)
        .settings("raft-actors.node { client.deadline = 60s, " + settings + " }")
        .start();
  }

  private ActorSystem<Void> system() {
    var settings =
        Map.of(
            "raft-actors.persistence.rocksdb.store.directory",
            directory.toString(),
            "raft-actors.node.client.deadline",
            "60s");
    var setup = BootstrapSetup.create(ConfigFactory.load(ConfigFactory.parseMap(settings)));
    // With a clock that stands still, no tracer seems so slow that its spans are left out.
    var unpaced = new ExtensionSetup<Tracing>(Tracing.ID, system -> new Tracing(() -> 0)) {};
    return ActorSystem.create(Behaviors.empty(), "shop", ActorSystemSetup.create(setup, unpaced));
  }

  private RaftGroup<Command, String, Long> spawn(
      ActorSystem<?> system, int replicas, RaftApplication<Command, String, Long> application) {
    var group = RaftGroup.of(system, "shop", replicas, application);
    for (int number = 1; number <= replicas; number++) {
      system.systemActorOf(group.replica(number), "replica" + number, Props.empty());
    }
    awaitApplied(group.client(), new Count("probe"));
    return group;
  }

  /** Repeats a command until a count is traced. Nobody sends a trace to an unknown release. */
  private void awaitApplied(RaftClient<Command, String, Long> client, Command command) {
    await()
        .atMost(CEILING)
        .until(
            () -> {
              probe(client, command);
              return !named("apply Count").isEmpty();
            });
  }

  private void probe(RaftClient<Command, String, Long> client, Command command) {
    RequestId id = id("probe" + probes.incrementAndGet());
    traced(() -> done(client.proposeOnce(command, id)));
  }

  private static void stop(ActorSystem<?> system) {
    system.terminate();
    done(system.getWhenTerminated());
  }

  private Span traced(Runnable work) {
    Span caller = openTelemetry.getTracer("test").spanBuilder("caller").startSpan();
    Context.root().with(caller).wrap(work).run();
    return caller;
  }

  /** Waits for spans of which each is the parent of the next. */
  private void awaitPath(Span caller, List<String> names) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(CEILING)
        .untilAsserted(
            () -> {
              List<String> parents = List.of(caller.getSpanContext().getSpanId());
              for (String name : names) {
                List<String> before = parents;
                parents =
                    named(name).stream()
                        .filter(it -> it.getTraceId().equals(caller.getSpanContext().getTraceId()))
                        .filter(it -> before.contains(it.getParentSpanId()))
                        .map(SpanData::getSpanId)
                        .toList();
                assertThat(parents).as(name).isNotEmpty();
              }
            });
  }

  private List<SpanData> named(String name) {
    return exporter.getFinishedSpanItems().stream()
        .filter(it -> it.getName().equals(name))
        .toList();
  }

  private static String nodeOf(SpanData span) {
    return String.valueOf(span.getResource().getAttribute(PROCESS));
  }

  private static String failureOf(SpanData span) {
    return span.getStatus().getStatusCode() == StatusCode.ERROR
        ? String.valueOf(span.getAttributes().get(AttributeKey.stringKey("error.type")))
        : "";
  }

  private static RequestId id(String text) {
    return RequestId.forCommand(text);
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(CEILING.toSeconds(), TimeUnit.SECONDS).join();
  }
}
