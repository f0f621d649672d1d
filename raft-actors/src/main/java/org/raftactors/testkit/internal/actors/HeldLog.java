package org.raftactors.testkit.internal.actors;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Holds back what simulated replicas log, because most of it reports the injected faults. Pekko
 * logs some of those faults itself, and SLF4J has no filters, so this works only with Logback.
 * Other threads and the application's own loggers are not affected.
 */
interface HeldLog extends AutoCloseable {

  /** Begins to hold back the lines of a loop's runs. */
  static HeldLog of(EventLoop loop) {
    String backend = LoggerFactory.getILoggerFactory().getClass().getName();
    return backend.equals("ch.qos.logback.classic.LoggerContext")
        ? InLogback.install(loop)
        : new HeldLog() {};
  }

  /** Writes the latest warnings and errors, which may explain a failure. */
  default void release() {}

  /** Drops what was not released, and lets later lines pass. */
  @Override
  default void close() {}

  /** Is loaded only if the application has Logback, which is an optional dependency. */
  final class InLogback extends TurboFilter implements HeldLog {
    private static final int MOST_LINES = 100;
    private static final List<String> LOGGERS =
        List.of(
            "org.raftactors.actor.",
            "org.raftactors.internal.actor.",
            "org.raftactors.internal.commands.calls.",
            "org.raftactors.internal.support.monitoring.",
            "org.raftactors.internal.commands.snapshot.",
            "org.raftactors.state.internal.storage.",
            "org.raftactors.state.internal.store.",
            "org.apache.pekko.");

    private final LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Deque<LoggingEvent> held = new ArrayDeque<>();
    private final EventLoop loop;

    private InLogback(EventLoop loop) {
      this.loop = loop;
    }

    private static HeldLog install(EventLoop loop) {
      InLogback filter = new InLogback(loop);
      filter.start();
      filter.logback.addTurboFilter(filter);
      return filter;
    }

    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger logger,
        Level level,
        @Nullable String format,
        Object @Nullable [] arguments,
        @Nullable Throwable cause) {
      boolean onlyAsksForLevel = format == null && cause == null;
      if (onlyAsksForLevel
          || !level.isGreaterOrEqual(logger.getEffectiveLevel())
          || !loop.runsOnThisThread()
          || LOGGERS.stream().noneMatch(logger.getName()::startsWith)) {
        return FilterReply.NEUTRAL;
      }
      if (level.isGreaterOrEqual(Level.WARN)) {
        var line = new LoggingEvent(Logger.FQCN, logger, level, format, cause, arguments);
        line.prepareForDeferredProcessing();
        held.add(line);
        if (held.size() > MOST_LINES) {
          held.remove();
        }
      }
      return FilterReply.DENY;
    }

    @Override
    public void release() {
      held.forEach(line -> logback.getLogger(line.getLoggerName()).callAppenders(line));
      held.clear();
    }

    @Override
    public void close() {
      logback.getTurboFilterList().remove(this);
    }
  }
}
