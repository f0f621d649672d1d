package org.raftactors.cluster.nodesim.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Sends the log of this JVM to the trace of a run instead of the console. The level is WARN unless
 * {@code -Dnodes.log} names another level, which can change the course of the run.
 */
final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {

  private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  private final Level levelBefore = root.getLevel();
  private final List<Appender<ILoggingEvent>> before = new ArrayList<>();
  private final Trace trace;
  private final Supplier<String> process;

  CapturedLog(Trace trace, Supplier<String> process) {
    this.trace = trace;
    this.process = process;
    root.iteratorForAppenders().forEachRemaining(before::add);
    before.forEach(root::detachAppender);
    setContext(root.getLoggerContext());
    start();
    root.addAppender(this);
    root.setLevel(Level.toLevel(System.getProperty("nodes.log"), Level.WARN));
  }

  @Override
  protected void append(ILoggingEvent event) {
    String logger = event.getLoggerName().substring(event.getLoggerName().lastIndexOf('.') + 1);
    String text = event.getLevel() + " " + logger + ": " + event.getFormattedMessage();
    if (event.getThrowableProxy() != null) {
      text += "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
    }
    trace.remark(process.get(), text);
  }

  @Override
  public void close() {
    root.detachAppender(this);
    before.forEach(root::addAppender);
    root.setLevel(levelBefore);
  }
}
