package org.raftactors.cluster.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftFlow;
import org.slf4j.LoggerFactory;

/** The warning about ids that cannot be renewed, with rounds that the test begins. */
class HeldIdsTest {
  private final Queue<Runnable> rounds = new ArrayDeque<>();
  private final HeldIds ids = new HeldIds(Duration.ofMinutes(8), (pause, task) -> rounds.add(task));
  private final List<String> warnings = new ArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(RaftFlow.class);
  private final String thread = Thread.currentThread().getName();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getThreadName().equals(thread)) {
            warnings.add(event.getFormattedMessage());
          }
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
  }

  @Test
  void failedRenewals_warnOnlyOfAnIdThatIsHeldForHalfItsLife() {
    HeldIds.Renewal failing =
        within ->
            CompletableFuture.completedFuture(new ProposalResult.Unknown<>(UnknownReason.STOPPED));
    for (int id = 0; id < 3; id++) {
      ids.releaseOldest();
      ids.hold(failing);
      for (int round = 0; round < 3; round++) {
        rounds.remove().run();
      }
    }
    assertThat(warnings).isEmpty();

    rounds.remove().run();
    assertThat(warnings).singleElement().asString().contains("cannot renew a request id");
  }
}
