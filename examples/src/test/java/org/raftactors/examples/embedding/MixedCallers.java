package org.raftactors.examples.embedding;

import com.typesafe.config.ConfigFactory;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftTracing;
import org.raftactors.cluster.RequestId;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;
import org.slf4j.MDC;

/**
 * Sends many requests at once, each with its own trace and MDC, and notes each place where the
 * application's code has a wrong context. Half of the traces are sampled. The id of a request's
 * trace is also its key, its MDC, its command and its result.
 */
final class MixedCallers implements DiskMachine<String, String, String> {

  static final String AGENT_WORKS = "The agent passes traces on.";
  static final String WRONG = "Wrong contexts: ";

  private static final int REQUESTS = 200;
  private static final Duration CEILING = Duration.ofMinutes(3);
  private static final String REQUEST = "request";
  private static final String OUTCOME = "outcome of ";

  /** The callers' threads lack it, as those of the common pool do in a jar of Spring Boot. */
  private final ClassLoader own = new ClassLoader(getClass().getClassLoader()) {};

  private final transient Set<String> wrong = ConcurrentHashMap.newKeySet();

  /** Runs with the agent. The argument is a folder for the data. */
  public static void main(String[] args) {
    int code = 1;
    try {
      Context.root().with(spanOf("1".repeat(32), true)).wrap(MixedCallers::probeAgent).run();
      System.out.println(WRONG + new MixedCallers().run(args[0], GlobalOpenTelemetry.get()));
      code = 0;
    } catch (RuntimeException e) {
      e.printStackTrace(System.out);
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private static void probeAgent() {
    if (done(CompletableFuture.supplyAsync(Span::current, ForkJoinPool.commonPool()))
        .getSpanContext()
        .isValid()) {
      System.out.println(AGENT_WORKS);
    }
  }

  /** Returns the places with a wrong context. */
  Set<String> run(String folder, OpenTelemetry openTelemetry) {
    var settings =
        Map.of(
            "raft-actors.persistence.rocksdb.store.directory", folder,
            "raft-actors.node.client.deadline", "60s",
            "pekko.logger-startup-timeout", "60s");
    var setup = BootstrapSetup.create(ConfigFactory.load(ConfigFactory.parseMap(settings)));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "mixed", setup.withClassloader(own));
    try {
      RaftTracing.install(system, openTelemetry);
      var codecs = new Codecs<>(new Checking(), new Checking(), new Checking());
      var calls = Calls.of(String.class).on("note", String.class, (call, id) -> outcome(id));
      var factory = StateStore.get(system).recording(this, calls);
      var application = RaftApplication.of(codecs.withKeys(MixedCallers::idIn, id -> id), factory);
      var group = RaftGroup.of(system, "mixed", 1, application);
      system.systemActorOf(group.replica(1), "replica", Props.empty());
      IntStream.range(1, REQUESTS)
          .mapToObj(number -> begin(group.client(), number))
          .toList()
          .forEach(MixedCallers::done);
      return new TreeSet<>(wrong);
    } finally {
      system.terminate();
      done(system.getWhenTerminated());
    }
  }

  @SuppressWarnings("try") // The scope only needs to be open.
  private CompletionStage<?> begin(RaftClient<String, String, String> client, int number) {
    String id = "0".repeat(28) + (1000 + number);
    MDC.put(REQUEST, id);
    try (var scope = spanOf(id, number % 2 == 0).makeCurrent()) {
      return client
          .propose(id)
          .thenCompose(after("a write", id, () -> client.proposeOnce(id, RequestId.forCommand(id))))
          .thenCompose(
              after("a write with an id", id, () -> client.read(id, ReadLevel.LINEARIZABLE)))
          .thenCompose(
              after("a read", id, () -> client.readWhen(id, it -> hasOutcome(id, it), CEILING)))
          .thenAccept(answer -> checkCaller("a wait", idIn(answer.resultOrThrow())));
    } finally {
      MDC.remove(REQUEST);
    }
  }

  private <T> Function<Object, CompletionStage<T>> after(
      String step, String id, Supplier<CompletionStage<T>> next) {
    return any -> {
      checkCaller(step, id);
      return next.get();
    };
  }

  private boolean hasOutcome(String id, String answer) {
    checkCaller("the read of a wait", id);
    return answer.startsWith(OUTCOME);
  }

  private String outcome(String id) {
    checkAndLeaveMdc("a handler", id);
    return OUTCOME + id;
  }

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    String id = idIn(command);
    checkAndLeaveMdc("apply", id);
    if (command.startsWith(OUTCOME)) {
      state.of(id).put("outcome", String.class, command);
    } else {
      state.of(id).call(id);
    }
    return id;
  }

  @Override
  public String query(String id, DiskState state) {
    checkAndLeaveMdc("a query", id);
    return state.of(id).get("outcome", String.class).orElse(id);
  }

  private final class Checking implements Codec<String> {
    private final Codec<String> plain = Codec.of(String.class);

    @Override
    public byte[] encode(String value) {
      check("encoding", idIn(value));
      return plain.encode(value);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      String value = plain.decode(bytes, offset, length);
      check("decoding", idIn(value));
      return value;
    }
  }

  private void checkCaller(String step, String id) {
    expect(id.equals(MDC.get(REQUEST)), "the MDC after " + step);
    expect(id.equals(Span.current().getSpanContext().getTraceId()), "the trace after " + step);
  }

  private void checkAndLeaveMdc(String place, String id) {
    check(place, id);
    MDC.put(REQUEST, id);
  }

  /** The library may run such code in the context of its own request, or of none. */
  private void check(String place, String id) {
    SpanContext span = Span.current().getSpanContext();
    expect(!span.isValid() || span.getTraceId().equals(id), "the trace of " + place);
    expect(MDC.get(REQUEST) == null || id.equals(MDC.get(REQUEST)), "the MDC of " + place);
    expect(
        own.equals(Thread.currentThread().getContextClassLoader()), "the class loader of " + place);
  }

  private void expect(boolean isRight, String what) {
    if (!isRight) {
      wrong.add(what);
    }
  }

  private static String idIn(String text) {
    return text.replace(OUTCOME, "");
  }

  private static Span spanOf(String id, boolean isSampled) {
    TraceFlags flags = isSampled ? TraceFlags.getSampled() : TraceFlags.getDefault();
    return Span.wrap(SpanContext.create(id, "2".repeat(16), flags, TraceState.getDefault()));
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(CEILING.toSeconds(), TimeUnit.SECONDS).join();
  }
}
