package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.junit.jupiter.api.Test;
import scala.concurrent.duration.Duration.Infinite;

class HttpSettingsTest {

  /** Size that the JVM reports for the default of {@code kv-node}, 1 GiB. */
  private static final long HEAP = 910 << 20;

  private static ServerSettings configured(String more) {
    return ServerSettings.create(
        ConfigFactory.parseString(more).withFallback(ConfigFactory.load()).resolve());
  }

  private static KvLimits limits(Duration request) {
    return new KvLimits(20, 100, request, Duration.ofSeconds(10), request);
  }

  @Test
  void server_waitsLongerThanTheService() {
    ServerSettings settings =
        HttpSettings.of(configured(""), limits(Duration.ofMinutes(5)), 100_000, HEAP);
    assertThat(settings.getTimeouts().requestTimeout().toSeconds()).isEqualTo(315);
    assertThat(settings.getTimeouts().idleTimeout().toSeconds()).isEqualTo(320);
  }

  @Test
  void longerServerTimeouts_areKept() {
    ServerSettings settings =
        HttpSettings.of(
            configured("pekko.http.server { request-timeout = infinite, idle-timeout = 10m }"),
            limits(Duration.ofSeconds(1)),
            100_000,
            HEAP);
    assertThat(settings.getTimeouts().requestTimeout()).isInstanceOf(Infinite.class);
    assertThat(settings.getTimeouts().idleTimeout().toMinutes()).isEqualTo(10);
  }

  @Test
  void clients_takeAtMostHalfOfTheFileDescriptors() {
    KvLimits limits = limits(Duration.ofSeconds(1));
    assertThat(HttpSettings.of(configured(""), limits, 320, HEAP).getMaxConnections())
        .isEqualTo(160);
    assertThat(HttpSettings.of(configured(""), limits, 1 << 20, HEAP).getMaxConnections())
        .isEqualTo(4096);
  }

  @Test
  void smallHeap_allowsFewerConnections() {
    KvLimits limits = limits(Duration.ofSeconds(1));
    assertThat(HttpSettings.of(configured(""), limits, 1 << 20, 96 << 20).getMaxConnections())
        .isEqualTo(512);
  }
}
