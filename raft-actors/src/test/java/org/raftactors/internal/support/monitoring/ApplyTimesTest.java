package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.slf4j.LoggerFactory;

class ApplyTimesTest {

  private record Pay(String secret) {}

  private static LogEntry entry(ExactlyOnceEntry request) {
    return new LogEntry(1, 1, 0, EntryKind.HOSTED, Payload.of(request.encode()));
  }

  @Test
  void slowCommand_isLoggedOnceForEachIdWithoutItsData() {
    Logger logger = (Logger) LoggerFactory.getLogger(ApplyTimes.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    logger.setLevel(Level.INFO);
    ApplyTimes times = new ApplyTimes(Distribution.APPLY.newHistogram(), "p3/r1");
    try {
      for (long nanos : new long[] {9_000, 99_000_000, 240_000_000, 300_000_000}) {
        times.record(new Pay("alice"), entry(new ExactlyOnceEntry.Plain(7, Body.NONE)), nanos);
      }
      for (long id : new long[] {10, 11, 10}) {
        var request = new ExactlyOnceEntry.Once(7, new Id(id, 1), 0, 1, Body.NONE);
        times.record(new Pay("alice"), entry(request), 100_000_000);
      }
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
    }

    assertThat(lines.list)
        .map(ILoggingEvent::getFormattedMessage)
        .filteredOn(line -> line.contains("Pay"))
        .containsExactly(
            "p3/r1 took 240 ms to apply a " + Pay.class.getName(),
            "p3/r1 took 100 ms to apply a "
                + Pay.class.getName()
                + " with id-hash 000000000000000a",
            "p3/r1 took 100 ms to apply a "
                + Pay.class.getName()
                + " with id-hash 000000000000000b");
    assertThat(times.histogram().buckets()).startsWith(new Histogram.Bucket(10_000, 1, 9_000));
  }
}
