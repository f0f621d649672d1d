package org.raftactors.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ApplyTimesTest {

  private record Pay(String secret) {}

  @Test
  void slowCommand_isLoggedOnceWithoutItsData() {
    Logger logger = (Logger) LoggerFactory.getLogger(ApplyTimes.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    ApplyTimes times = new ApplyTimes(Distribution.APPLY.newHistogram(), "p3/r1");
    try {
      for (long nanos : new long[] {9_000, 99_000_000, 240_000_000, 300_000_000}) {
        times.record(new Pay("alice"), nanos);
      }
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.contains("Pay"))
        .containsExactly("p3/r1 took 240 ms to apply a " + Pay.class.getName());
    assertThat(times.histogram().buckets()).startsWith(new Histogram.Bucket(10_000, 1, 9_000));
  }
}
