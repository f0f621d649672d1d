package org.raftactors.internal.support.monitoring;

import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;

/**
 * A log for lines that may repeat. The first is written at once, the next ones after 1, 4, 16
 * minutes and so on, with the number of those left out. Ten minutes without a repetition end that.
 * A repetition has the same format, subject and class of root cause. Control characters are
 * escaped. For any thread.
 */
public final class ThrottledLog {

  /** Writes a line. */
  interface Sink {
    void write(Level level, String text, @Nullable Throwable cause);
  }

  private final LongSupplier nanos;
  private final Sink sink;
  private final Repeats repeats;
  private final Object subject;

  /**
   * Makes one, to be kept in a field.
   *
   * @param logger writes the lines
   */
  public ThrottledLog(Logger logger) {
    this(System::nanoTime, (level, text, cause) -> write(logger, level, text, cause));
  }

  ThrottledLog(LongSupplier nanos, Sink sink) {
    this(nanos, sink, new Repeats(), "");
  }

  private ThrottledLog(LongSupplier nanos, Sink sink, Repeats repeats, Object subject) {
    this.nanos = nanos;
    this.sink = sink;
    this.repeats = repeats;
    this.subject = subject;
  }

  /** Avoids SLF4J's fluent API, whose lines older versions of Logback show to no turbo filter. */
  static void write(Logger logger, Level level, String text, @Nullable Throwable cause) {
    switch (level) {
      case ERROR -> logger.error(text, cause);
      case WARN -> logger.warn(text, cause);
      case INFO -> logger.info(text, cause);
      case DEBUG -> logger.debug(text, cause);
      default -> logger.trace(text, cause);
    }
  }

  /**
   * Tells lines of one format apart, up to 64 at a time.
   *
   * @param other their subject, such as a peer; compared by {@code equals}
   * @return a view of this log
   */
  public ThrottledLog about(Object other) {
    return new ThrottledLog(nanos, sink, repeats, other);
  }

  /**
   * Logs a notice, unless it is a repetition.
   *
   * @param format as for SLF4J
   * @param arguments as for SLF4J: the last one may be an exception
   */
  public void info(String format, @Nullable Object... arguments) {
    log(Level.INFO, format, arguments);
  }

  /**
   * Logs a warning, unless it is a repetition.
   *
   * @param format as for SLF4J
   * @param arguments as for SLF4J: the last one may be an exception
   */
  public void warn(String format, @Nullable Object... arguments) {
    log(Level.WARN, format, arguments);
  }

  /**
   * Logs an error, unless it is a repetition.
   *
   * @param format as for SLF4J
   * @param arguments as for SLF4J: the last one may be an exception
   */
  public void error(String format, @Nullable Object... arguments) {
    log(Level.ERROR, format, arguments);
  }

  private void log(Level level, String format, @Nullable Object[] arguments) {
    Throwable cause = MessageFormatter.getThrowableCandidate(arguments);
    String kind = cause == null ? "" : LogText.rootClass(cause);
    long suppressed = repeats.admit(List.of(format, subject, kind), nanos.getAsLong());
    if (suppressed != Repeats.SUPPRESSED) {
      String whole = MessageFormatter.arrayFormat(format, arguments).getMessage();
      String text = LogText.escape(LogText.withoutQuotes(whole));
      sink.write(
          level,
          suppressed == 0 ? text : text + " (" + suppressed + " more like this were not logged)",
          cause);
    }
  }
}
