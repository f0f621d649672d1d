package org.raftactors.internal.support.tracing;

import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.process.ThreadContext;

/** A tracing library. Any thread may call it, and any of its methods may throw. */
public interface Tracer {

  /** A span that has begun. */
  interface Open {
    /** Returns null if the span is not sampled. */
    @Nullable Trace trace();

    /** Makes this the current span of the thread, and returns the step that undoes that. */
    Runnable enter();

    /** Takes the class or the code of a failure, and never its message. It must not block. */
    void end(@Nullable String failure);
  }

  /** The part that a span plays, as OpenTelemetry's specification names it. */
  enum Kind {
    /** A caller's request. */
    CLIENT,
    /** Work for which a caller waits. */
    SERVER,
    /** Deferred work, such as a message or a call. */
    CONSUMER
  }

  /**
   * Returns the step that makes the thread's present trace current later, for a {@link
   * ThreadContext}.
   */
  default Supplier<Runnable> ofThread() {
    return ThreadContext.SAME_TRACE;
  }

  /** Takes the thread out of any trace, and returns the step that undoes that. */
  default Runnable enterRoot() {
    return ThreadContext.SAME_TRACE.get();
  }

  /** Tells whether the thread's current span is sampled. */
  boolean isSampling();

  /** Begins a span. Without a parent, it is a caller's request below the thread's current span. */
  Open begin(String name, Kind kind, @Nullable Trace parent, Map<String, String> attributes);
}
