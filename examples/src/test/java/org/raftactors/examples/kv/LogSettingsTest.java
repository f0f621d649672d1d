package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.RepeatedLines;
import org.slf4j.LoggerFactory;

/** The service's {@code logback.xml}. */
class LogSettingsTest {

  @Test
  void handshakesForAWrongHost_areLoggedOnce() throws Exception {
    Logger target = (Logger) LoggerFactory.getLogger(RepeatedLines.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    target.addAppender(lines);
    LoggerContext service = new LoggerContext();
    JoranConfigurator settings = new JoranConfigurator();
    settings.setContext(service);
    settings.doConfigure(KvNode.class.getResource("/logback.xml"));
    for (int i = 0; i < 100; i++) {
      service
          .getLogger("org.apache.pekko.remote.artery.InboundHandshake$$anon$2")
          .warn("wrong host");
    }
    target.detachAppender(lines);
    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("wrong host");
  }
}
