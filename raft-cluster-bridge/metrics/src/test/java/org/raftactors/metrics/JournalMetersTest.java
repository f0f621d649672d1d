package org.raftactors.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.monitoring.JournalSample;

class JournalMetersTest {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Meters meters = new Meters(registry, Tags.empty());

  @Test
  void meters_areZero_untilTheJournalIsUsed() {
    var sample = new AtomicReference<Optional<JournalSample>>(Optional.empty());
    JournalMeters.register(meters, sample::get);
    assertThat(scrape()).hasSize(8).allMatch(line -> line.endsWith(" 0.0"));

    sample.set(Optional.of(new JournalSample(1, 2, 3, 4, 5, 6, 7, 8)));

    assertThat(scrape())
        .containsExactlyInAnyOrder(
            "raft_journal_events_written_total 1.0",
            "raft_journal_events_replayed_total 2.0",
            "raft_journal_states_written_total 3.0",
            "raft_journal_snapshots_saved_total 4.0",
            "raft_journal_stale_writes_total 5.0",
            "raft_journal_failed_requests_total 6.0",
            "raft_journal_unusable_values_total 7.0",
            "raft_journal_waiting_recoveries 8.0");
  }

  private List<String> scrape() {
    return registry.scrape().lines().filter(line -> !line.startsWith("#")).toList();
  }
}
