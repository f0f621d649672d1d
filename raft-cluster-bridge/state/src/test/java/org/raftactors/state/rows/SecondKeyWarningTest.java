package org.raftactors.state.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.slf4j.LoggerFactory;

class SecondKeyWarningTest {

  private final Logger logger = (Logger) LoggerFactory.getLogger(DiskMachine.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final TestReplica replica = new TestNode().start(1);

  @BeforeEach
  void listen() {
    lines.start();
    logger.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
  }

  private static void write(DiskState state, String... keys) {
    List.of(keys).forEach(key -> state.of(key).put("n", TEXT, "v"));
  }

  @Test
  void secondKey_isAccepted_withOneWarning() {
    replica.apply(state -> write(state, "a", "b")).apply(state -> write(state, "a", "c"));

    assertThat(replica.content()).containsOnlyKeys("a/n", "b/n", "c/n");
    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .singleElement()
        .asString()
        .contains("two keys", "Rows.send");
  }

  @Test
  void singleOrCheckedKey_getsNoWarning() {
    replica.apply(state -> write(state, "a", "a")).apply(state -> write(state, "b"));
    replica.apply(state -> write(state, "a", state.owns("c") ? "c" : "a"));

    assertThat(replica.content()).containsOnlyKeys("a/n", "b/n", "c/n");
    assertThat(lines.list).isEmpty();
  }
}
