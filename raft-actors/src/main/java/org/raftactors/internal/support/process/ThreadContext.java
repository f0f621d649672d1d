package org.raftactors.internal.support.process;

import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Internal, and not part of the API. What the application's code takes from its thread. The
 * library's threads serve many requests, so they enter such a context before they run that code.
 *
 * <ul>
 *   <li>A client decodes an answer, tests a condition and completes a stage in its caller's
 *       context. It encodes on the calling thread, and changes only a class loader that would not
 *       do.
 *   <li>All other code runs outside of any request: each step of a state machine's host, each
 *       command and each attempt, the leader's decoding, the blocking work on snapshots and starts,
 *       and the handlers of projections.
 *   <li>The executor, the timers and the threads of a {@link ProcessEnvironment} get the class
 *       loader and an empty MDC. Pekko gives its own threads that class loader.
 * </ul>
 *
 * @param classes the context class loader, which is that of the actor system or a child of it
 * @param trace makes a trace current, or none, and returns the step that undoes that
 */
public record ThreadContext(
    ClassLoader classes, Map<String, String> mdc, Supplier<Runnable> trace) {

  /** Leaves the trace of a thread as it is. */
  public static final Supplier<Runnable> SAME_TRACE = () -> () -> {};

  /** Returns the thread's class loader, unless that cannot see the application's classes. */
  public static ClassLoader classesOfThread(ClassLoader ofApplication) {
    ClassLoader ofThread = Thread.currentThread().getContextClassLoader();
    for (ClassLoader each = ofThread; each != null; each = each.getParent()) {
      if (each.equals(ofApplication)) {
        return Objects.requireNonNull(ofThread);
      }
    }
    return ofApplication;
  }

  public static Map<String, String> mdcOfThread() {
    return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
  }

  /** Enters this context, and returns the step that gives the thread its earlier one back. */
  public Runnable enter() {
    Runnable leaveTrace = trace.get();
    ClassLoader earlierClasses = Thread.currentThread().getContextClassLoader();
    Map<String, String> earlierMdc = set(classes, mdc);
    return () -> {
      var unused = set(earlierClasses, earlierMdc);
      leaveTrace.run();
    };
  }

  /** Returns the earlier MDC. Most threads need no change, and reading is cheaper than writing. */
  private static Map<String, String> set(@Nullable ClassLoader classes, Map<String, String> mdc) {
    if (!Objects.equals(classes, Thread.currentThread().getContextClassLoader())) {
      Thread.currentThread().setContextClassLoader(classes);
    }
    Map<String, String> earlier = mdcOfThread();
    if (!earlier.isEmpty() || !mdc.isEmpty()) {
      MDC.setContextMap(mdc);
    }
    return earlier;
  }

  public <T extends @Nullable Object> T call(Supplier<T> work) {
    Runnable leave = enter();
    try {
      return work.get();
    } finally {
      leave.run();
    }
  }

  public void run(Runnable work) {
    Runnable leave = enter();
    try {
      work.run();
    } finally {
      leave.run();
    }
  }
}
