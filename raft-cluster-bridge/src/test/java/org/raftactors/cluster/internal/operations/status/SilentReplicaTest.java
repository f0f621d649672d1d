package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.internal.node.NodeActor;
import org.raftactors.cluster.internal.node.TestNode;
import org.slf4j.LoggerFactory;

/** A replica that hangs for long must not fill the log. */
class SilentReplicaTest {

  private static final Duration LONG = Duration.ofSeconds(60);

  private static final Logger ROUTER =
      (Logger) LoggerFactory.getLogger(NodeActor.class.getPackageName());

  @TempDir Path directory;

  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> log =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    ROUTER.setLevel(Level.INFO);
    ROUTER.addAppender(log);
    log.start();
  }

  @AfterEach
  void stopListening() {
    ROUTER.detachAppender(log);
    ROUTER.setLevel(null);
  }

  @Test
  void silentReplica_isLoggedOnceAndAgainWhenItAnswers() {
    TestNode node =
        new TestNode(
            "n1",
            Ports.roster("n1"),
            directory,
            "raft-actors.node { hello-interval = 20ms, describe-timeout = 20ms }");
    try {
      node.silent = true;
      await().atMost(LONG).until(() -> node.asked.get() >= 10);
      assertThat(lines).filteredOn(line -> line.contains("is silent")).hasSize(1);
      node.silent = false;
      await().atMost(LONG).until(() -> lines.stream().anyMatch(line -> line.contains("again")));
    } finally {
      node.stop();
    }
  }
}
