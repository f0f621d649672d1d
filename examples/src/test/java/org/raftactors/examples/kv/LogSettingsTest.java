package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import ch.qos.logback.core.status.Status;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.RepeatedLines;
import org.slf4j.LoggerFactory;

/** The service's {@code logback.xml}. */
class LogSettingsTest {

  @Test
  void fileThatTheManualHasUsersCopy_needsNoClassOfTheExamples() throws Exception {
    String file = Files.readString(Path.of("wallet/src/main/resources/logback.xml"));
    LoggerContext service = new LoggerContext();
    JoranConfigurator settings = new JoranConfigurator();
    settings.setContext(service);
    settings.doConfigure(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)));

    assertThat(file).doesNotContain("org.raftactors.examples");
    assertThat(service.getStatusManager().getCopyOfStatusList())
        .allMatch(status -> status.getEffectiveLevel() == Status.INFO);
    assertThat(service.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("console")).isNotNull();
  }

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
