package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.RejectReason;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.MDC;
import org.slf4j.event.Level;

class MonitorTest {

  private final Monitor monitor = new Monitor("n1", ProcessEnvironment.real());

  @Test
  void counting_allocatesNothing() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int operations = 200_000;
    count(1);
    long before = threads.getCurrentThreadAllocatedBytes();
    count(operations);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(allocated).as("an object has 16 bytes or more").isLessThan(operations);
    assertThat(monitor.total(Counter.PEER_MESSAGES)).isEqualTo(operations + 1L);
  }

  private void count(int operations) {
    for (long i = 0; i < operations; i++) {
      monitor.count(Counter.PEER_MESSAGES);
      monitor.rejected(RejectReason.OVERLOADED, 1);
      monitor.histogram(Distribution.COMMIT_LATENCY).record(i * i);
    }
  }

  @Test
  void bucket_includesItsBound() {
    Histogram histogram = new Histogram(10);
    LongStream.of(0, 10, 11).forEach(histogram::record);
    assertThat(histogram.buckets())
        .containsExactly(
            new Histogram.Bucket(10, 2, 10), new Histogram.Bucket(Long.MAX_VALUE, 1, 11));
  }

  @Test
  void events_areTheLastOnes() {
    for (int i = 0; i <= Monitor.EVENTS_KEPT; i++) {
      monitor.report(Level.DEBUG, "event " + i);
    }
    assertThat(monitor.events())
        .hasSize(Monitor.EVENTS_KEPT)
        .extracting(NodeEvent::text)
        .startsWith("event 1");
  }

  @Test
  void report_leavesTheMdcAsItWas() {
    MDC.setContextMap(Map.of("request", "7"));
    monitor.report(Level.ERROR, "an event of a test");
    assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("request", "7"));
    MDC.clear();
  }
}
