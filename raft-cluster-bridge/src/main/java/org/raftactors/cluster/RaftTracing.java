package org.raftactors.cluster;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.tracing.SpanEnds;
import org.raftactors.internal.support.tracing.Tracer;
import org.raftactors.internal.support.tracing.Tracing;

/**
 * Continues a caller's OpenTelemetry trace through its command, and through the messages, calls and
 * outcomes that follow from it. Only this class needs {@code io.opentelemetry:opentelemetry-api},
 * which the application must add itself.
 *
 * <p>A write is traced if the calling thread's current span is sampled. Spans name the classes of
 * commands and exceptions, but no key, value or exception message. To add those, use {@code
 * Span.current()} in {@code apply} or in the handler of a call.
 *
 * <p>Install it whenever OpenTelemetry's Java agent runs. The agent passes a trace on with each
 * message of an actor, but one such message serves many requests.
 *
 * <p>There are three spans, and a failed one has the attribute {@code error.type}:
 *
 * <ul>
 *   <li>{@code request Order}, of the kind {@code CLIENT}, covers a write with all its retries.
 *   <li>{@code apply Order} covers one run at the leader before the commit, and has {@code
 *       raft.partition}. It is a {@code SERVER} for a command, and a {@code CONSUMER} for a message
 *       or an outcome.
 *   <li>{@code call charge}, a {@code CONSUMER} with {@code raft.call.id}, covers one attempt of a
 *       call.
 * </ul>
 *
 * <p>The stage of a write or read completes in its caller's trace, and with its caller's MDC.
 * Commands, queries and handlers begin with an empty MDC, and outside of any trace unless they have
 * a span. A slow or failing exporter only loses spans, and spans are left out while a sampler is
 * slow.
 *
 * <p>With recording, a trace follows messages and calls across failovers, for which each stores 25
 * bytes. Reads, scheduled commands, deadlines, timers and tickets continue no trace. Baggage and
 * {@code tracestate} stay at the client.
 */
public final class RaftTracing {

  private RaftTracing() {}

  /**
   * Traces the clients, nodes and groups of an actor system from now on. A later call replaces an
   * earlier one. Spans end on a thread of their own, but samplers and {@code onStart} run on the
   * thread of the command, and must not block.
   *
   * @param system the actor system whose requests are traced
   * @param openTelemetry the instance of the application, which samples and exports the spans
   */
  public static void install(ActorSystem<?> system, OpenTelemetry openTelemetry) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    Tracing.get(system)
        .install(
            new Adapter(openTelemetry.getTracer("org.raftactors"), process, new SpanEnds(process)));
  }

  private record Adapter(
      io.opentelemetry.api.trace.Tracer tracer, ProcessEnvironment process, SpanEnds ends)
      implements Tracer {
    @Override
    public boolean isSampling() {
      return Span.current().getSpanContext().isSampled();
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The caller runs the result.
    public Supplier<Runnable> ofThread() {
      Context context = Context.current();
      return () -> context.makeCurrent()::close;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The caller runs the result.
    public Runnable enterRoot() {
      return Context.root().makeCurrent()::close;
    }

    @Override
    public Open begin(
        String name, Kind kind, @Nullable Trace parent, Map<String, String> attributes) {
      SpanBuilder builder = tracer.spanBuilder(name).setStartTimestamp(process.now());
      attributes.forEach(builder::setAttribute);
      builder.setSpanKind(SpanKind.valueOf(kind.name()));
      if (parent == null) {
        return new OpenSpan(builder.startSpan(), this);
      }
      SpanContext remote =
          SpanContext.createFromRemoteParent(
              TraceId.fromLongs(parent.high(), parent.low()),
              SpanId.fromLong(parent.span()),
              TraceFlags.fromByte(parent.flags()),
              TraceState.getDefault());
      builder.setParent(Context.root().with(Span.wrap(remote)));
      return new OpenSpan(builder.startSpan(), this);
    }
  }

  private record OpenSpan(Span span, Adapter adapter) implements Tracer.Open {
    @Override
    public @Nullable Trace trace() {
      SpanContext ids = span.getSpanContext();
      return ids.isSampled() && ids.isValid()
          ? new Trace(
              HexFormat.fromHexDigitsToLong(ids.getTraceId(), 0, 16),
              HexFormat.fromHexDigitsToLong(ids.getTraceId(), 16, 32),
              HexFormat.fromHexDigitsToLong(ids.getSpanId()),
              ids.getTraceFlags().asByte())
          : null;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The caller runs the result.
    public Runnable enter() {
      // An agent may have carried the baggage of an unrelated request to this thread.
      return Context.root().with(span).makeCurrent()::close;
    }

    @Override
    public void end(@Nullable String failure) {
      if (failure != null) {
        span.setAttribute("error.type", failure).setStatus(StatusCode.ERROR);
      }
      Instant now = adapter.process.now();
      adapter.ends.add(() -> span.end(now));
    }
  }
}
