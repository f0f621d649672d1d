package org.raftactors.examples;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/** Takes the warnings of a library that repeats them, and logs them at growing intervals. */
public final class RepeatedLines extends AppenderBase<ILoggingEvent> {

  /** Made with the first line: no logger can be had while the log is being configured. */
  private @Nullable ThrottledLog log;

  @Override
  protected void append(ILoggingEvent line) {
    if (line.getLevel().isGreaterOrEqual(Level.WARN)) {
      if (log == null) {
        log = new ThrottledLog(LoggerFactory.getLogger(RepeatedLines.class));
      }
      log.about(line.getLoggerName()).warn("{}", line.getFormattedMessage());
    }
  }
}
