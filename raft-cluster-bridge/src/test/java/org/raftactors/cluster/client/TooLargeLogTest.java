package org.raftactors.cluster.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class TooLargeLogTest {

  @Test
  void warning_namesSizeKeyAndLimit() {
    Logger logger = (Logger) LoggerFactory.getLogger(TooLargeLog.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    logger.addAppender(events);
    try {
      TooLargeLog log = new TooLargeLog(100);
      log.check("command", 100);
      log.check("command", 101);
    } finally {
      logger.detachAppender(events);
    }

    assertThat(events.list)
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("101 bytes", "raft-actors.partition.max-entry-bytes allows 100");
  }
}
