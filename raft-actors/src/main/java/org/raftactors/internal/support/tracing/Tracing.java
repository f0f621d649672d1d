package org.raftactors.internal.support.tracing;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.Rejection;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.ThreadContext;
import org.raftactors.internal.support.tracing.Tracer.Kind;
import org.slf4j.LoggerFactory;

/**
 * Begins the spans of an actor system, and keeps the failures and delays of its {@link Tracer} from
 * the requests. Without a working tracer, a step passes its parent's trace on. It also chooses the
 * {@link ThreadContext} of the application's code, with or without a tracer. Thread-safe.
 */
public final class Tracing implements Extension {

  /** An exception that a span reports by a code, and not by the name of its class. */
  public interface Coded {
    String code();
  }

  private static final ThrottledLog LOG = new ThrottledLog(LoggerFactory.getLogger(Tracing.class));
  private static final Span UNTRACED = new Span(null, null);
  public static final ExtensionId<Tracing> ID =
      new ExtensionId<>() {
        @Override
        public Tracing createExtension(ActorSystem<?> system) {
          return new Tracing(
              ProcessEnvironment.of(system)::nanoTime, system.dynamicAccess().classLoader());
        }
      };

  private final TracerPace pace;
  private volatile @Nullable Tracer tracer;
  private volatile ThreadContext ofNoRequest;

  public Tracing(LongSupplier nanos) {
    this(nanos, Objects.requireNonNull(Tracing.class.getClassLoader()));
  }

  private Tracing(LongSupplier nanos, ClassLoader classes) {
    pace = new TracerPace(nanos);
    ofNoRequest = new ThreadContext(classes, Map.of(), ThreadContext.SAME_TRACE);
  }

  public static Tracing get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void install(Tracer next) {
    tracer = next;
    ofNoRequest =
        new ThreadContext(ofNoRequest.classes(), Map.of(), () -> entered(next::enterRoot));
  }

  /** Returns the context for code that serves no single caller, or a caller in another process. */
  public ThreadContext ofNoRequest() {
    return ofNoRequest;
  }

  /** Returns an executor that runs its tasks in that context. */
  public Executor outsideRequests(Executor executor) {
    return task -> executor.execute(() -> ofNoRequest.run(task));
  }

  /** Returns the context of the calling thread, in which the answer to its request is handled. */
  public ThreadContext ofCaller() {
    Tracer present = tracer;
    Supplier<Runnable> trace = ofNoRequest.trace();
    try {
      if (present != null) {
        Supplier<Runnable> ofThread = present.ofThread();
        trace = () -> entered(ofThread);
      }
    } catch (Throwable e) {
      report(e);
    }
    return new ThreadContext(
        ThreadContext.classesOfThread(ofNoRequest.classes()), ThreadContext.mdcOfThread(), trace);
  }

  /** Runs a codec for its caller, whose thread may belong to a pool of the JDK. */
  public <T> T withClassLoader(Supplier<T> work) {
    ClassLoader classes = ThreadContext.classesOfThread(ofNoRequest.classes());
    return classes.equals(Thread.currentThread().getContextClassLoader())
        ? work.get()
        : ofCaller().call(work);
  }

  private static Runnable entered(Supplier<Runnable> trace) {
    try {
      Runnable leave = trace.get();
      return () -> guarded(leave);
    } catch (Throwable e) {
      report(e);
      return () -> {};
    }
  }

  /** Begins a caller's request if the thread's span is sampled. The library begins no trace. */
  public Span request(@Nullable Object command) {
    Tracer present = tracer;
    try {
      if (present == null || !present.isSampling() || pace.isPaused()) {
        return UNTRACED;
      }
    } catch (Throwable e) {
      report(e);
      return UNTRACED;
    }
    return new Span(null, null)
        .begin(
            pace, () -> present.begin("request " + nameOf(command), Kind.CLIENT, null, Map.of()));
  }

  /**
   * Begins the run of a command, as the thread's current span. Until it is left, even an untraced
   * command has no trace and no MDC of another request.
   *
   * @param isDeferred true for a message or an outcome
   */
  public Span apply(
      @Nullable Trace parent, @Nullable Object command, long partition, boolean isDeferred) {
    Span span = new Span(parent, ofNoRequest.enter());
    Kind kind = isDeferred ? Kind.CONSUMER : Kind.SERVER;
    return parent == null
        ? span
        : enter(span, () -> "apply " + nameOf(command), kind, "raft.partition", "" + partition);
  }

  /** Begins an attempt of a call in the same way. */
  public Span attempt(@Nullable Trace parent, String kind, String id) {
    Span span = new Span(parent, ofNoRequest.enter());
    return parent == null
        ? span
        : enter(span, () -> "call " + kind, Kind.CONSUMER, "raft.call.id", id);
  }

  private Span enter(Span span, Supplier<String> name, Kind kind, String attribute, String value) {
    Tracer present = tracer;
    return present == null || pace.isPaused()
        ? span
        : span.begin(
                pace, () -> present.begin(name.get(), kind, span.trace, Map.of(attribute, value)))
            .enter();
  }

  private static String nameOf(@Nullable Object command) {
    return command == null ? "null" : command.getClass().getSimpleName();
  }

  static void guarded(Runnable step) {
    try {
      step.run();
    } catch (Throwable e) {
      report(e);
    }
  }

  private static void report(Throwable thrown) {
    ApplicationFailures.rethrowIfFatal(thrown);
    LOG.warn("the tracer has failed, so a request goes on without a span", LogText.redact(thrown));
  }

  /** One step of a request. It belongs to the thread that has begun it, until that leaves it. */
  public static final class Span {
    private @Nullable Trace trace;
    private Tracer.@Nullable Open open;
    private @Nullable Runnable exit;
    private @Nullable Runnable leaveContext;

    private Span(@Nullable Trace parent, @Nullable Runnable leaveContext) {
      this.trace = parent;
      this.leaveContext = leaveContext;
    }

    private Span begin(TracerPace pace, Supplier<Tracer.Open> tracer) {
      guarded(
          () -> {
            open = pace.measure(tracer);
            trace = open.trace();
          });
      return this;
    }

    private Span enter() {
      Tracer.Open begun = open;
      if (begun != null) {
        guarded(() -> exit = begun.enter());
      }
      return this;
    }

    /** Returns the parent of the next step, or null if that is not traced. */
    public @Nullable Trace trace() {
      return trace;
    }

    /** Gives the thread its earlier context back. */
    public void leave() {
      if (exit != null) {
        guarded(exit);
        exit = null;
      }
      if (leaveContext != null) {
        leaveContext.run();
        leaveContext = null;
      }
    }

    /** Leaves and ends the span. */
    public void end(@Nullable Throwable failure) {
      leave();
      finish(null, failure);
    }

    /** Ends the span together with a stage, and returns that stage. */
    public <T> CompletionStage<T> endWith(CompletionStage<T> stage) {
      if (open != null) {
        guarded(
            () -> {
              var unused = stage.whenComplete(this::finish);
            });
      }
      return stage;
    }

    private void finish(@Nullable Object result, @Nullable Throwable failure) {
      Tracer.Open begun = open;
      if (begun != null) {
        guarded(() -> begun.end(failure == null ? failureIn(result) : typeOf(failure)));
      }
    }

    private static @Nullable String failureIn(@Nullable Object result) {
      if (result instanceof Rejection rejection) {
        return rejection.cause().code();
      }
      return result instanceof ProposalResult.Unknown ? "unknown" : null;
    }

    private static String typeOf(Throwable failure) {
      Throwable cause = Objects.requireNonNull(Stages.cause(failure));
      return cause instanceof Coded coded ? coded.code() : cause.getClass().getName();
    }
  }
}
