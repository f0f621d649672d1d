package org.raftactors.examples.kv;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import scala.concurrent.duration.FiniteDuration;

/** Settings of the HTTP server that follow from others. */
final class HttpSettings {

  /** Time for the service's own answer to arrive before the server gives one in its place. */
  private static final Duration HEAD_START = Duration.ofSeconds(5);

  /**
   * Heap for each allowed connection. It is about twice what a connection can take outside the
   * budgets for heads and bodies, with TLS.
   */
  private static final int HEAP_PER_CONNECTION = 192 << 10;

  private HttpSettings() {}

  static ServerSettings of(ServerSettings configured, KvLimits limits) {
    return of(configured, limits, maxDescriptors(), Runtime.getRuntime().maxMemory());
  }

  /**
   * Adapts the configured settings.
   *
   * @param configured as {@code pekko.http.server} says
   * @param limits the service's own
   * @param descriptors maximum number of files and connections that the process may have open
   * @param heapBytes maximum size of the heap
   * @return time-outs longer than any request may take, and no more connections than fit the heap
   *     and half of the descriptors, so that the log and the other nodes keep theirs
   */
  static ServerSettings of(
      ServerSettings configured, KvLimits limits, long descriptors, long heapBytes) {
    FiniteDuration request =
        millis(limits.requestTimeout().plus(limits.bodyTimeout()).plus(HEAD_START));
    FiniteDuration idle = request.plus(millis(HEAD_START));
    ServerSettings.Timeouts timeouts = configured.getTimeouts();
    if (timeouts.requestTimeout().compareTo(request) < 0) {
      timeouts = timeouts.withRequestTimeout(request);
    }
    if (timeouts.idleTimeout().compareTo(idle) < 0) {
      timeouts = timeouts.withIdleTimeout(idle);
    }
    long affordable = Math.min(descriptors / 2, heapBytes / HEAP_PER_CONNECTION);
    long connections = Math.min(configured.getMaxConnections(), Math.max(1, affordable));
    return configured.withMaxConnections((int) connections).withTimeouts(timeouts);
  }

  private static FiniteDuration millis(Duration duration) {
    return FiniteDuration.create(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static long maxDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }
}
