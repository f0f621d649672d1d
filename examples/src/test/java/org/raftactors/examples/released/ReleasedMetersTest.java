package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.released.LetterNode.PATIENTLY;

import com.typesafe.config.ConfigFactory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.metrics.SampleCalls;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.state.StateStore;

/**
 * Each released meter keeps its name and exactly its labels. A further label is a break, because a
 * program that has selected one series then gets several. A label may get further values.
 */
@Tag("long")
class ReleasedMetersTest {

  private static final Path SOURCES = Path.of("../raft-cluster-bridge/metrics/src/main/java");

  private static final List<String> ofALeader = new ArrayList<>();
  private static final List<String> ofAClient = new ArrayList<>();

  /** The meters of followers, other nodes and projections appear only when those exist. */
  @BeforeAll
  static void scrapeALeader() {
    try (TestCluster cluster =
        TestCluster.builderPerSystem(
                system ->
                    RaftApplication.of(
                        Depots.CODECS, StateStore.get(system).recording(new Depots())))
            .start()) {
      String scrape =
          PATIENTLY.until(
              () -> scrape(cluster.system(cluster.leaderOf(new PartitionId(1)))),
              text -> text.contains("follower=\"") && text.contains("peer=\""));
      ofALeader.addAll(MeterLabels.describe(scrape));
    }
  }

  private static String scrape(ActorSystem<?> system) {
    noteAProjectionAndCalls(system);
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    try (RaftMetrics metrics = RaftMetrics.of(system)) {
      metrics.bindTo(registry);
      return registry.scrape();
    }
  }

  /** The route {@code /metrics} finds the scraper of a client by its name, too. */
  @BeforeAll
  static void scrapeAClient() throws ReflectiveOperationException {
    var system = ActorSystem.create(Behaviors.empty(), "client", ConfigFactory.defaultReference());
    try {
      noteAProjectionAndCalls(system);
      var scraper =
          Class.forName("org.raftactors.metrics.Scraper").getDeclaredConstructor(ActorSystem.class);
      scraper.setAccessible(true);
      ofAClient.addAll(
          MeterLabels.describe((String) ((Supplier<?>) scraper.newInstance(system)).get()));
    } finally {
      system.terminate();
      DepotNode.get(system.getWhenTerminated());
    }
  }

  private static void noteAProjectionAndCalls(ActorSystem<?> system) {
    SampleCalls.register(system);
    ProjectionDelays.get(system)
        .note("runner", new ProjectionDelays.Report("orders", "", 0, "", false));
  }

  @Test
  void releasedMeters_haveExactlyTheirLabels() throws IOException {
    assertThat(MeterLabels.breaks(Released.ofLastRelease("meters"), ofALeader))
        .as("breaks of released programs; add a new meter beside the old one")
        .isEmpty();
    assertThat(MeterLabels.breaks(Released.ofLastRelease("client-meters"), ofAClient))
        .as("breaks in a client without a replica")
        .isEmpty();
  }

  @Test
  void scrape_hasEveryMeterThatTheSourcesName() throws IOException {
    Pattern name = Pattern.compile("\"(raft\\.[a-z.]+)\"");
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        name.matcher(Files.readString(file))
            .results()
            .forEach(each -> names.add(each.group(1).replace('.', '_')));
      }
    }
    assertThat(names).hasSizeGreaterThan(80);
    assertThat(names)
        .as("meters whose event this test must cause, so that a release records them")
        .allMatch(each -> ofALeader.stream().anyMatch(line -> line.startsWith(each)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "raft_a{kind=\"x\",node=\"n7\"} 1; false",
        "raft_a{kind=\"x\",node=\"n1\"} 1|raft_a{kind=\"y\",node=\"n1\"} 1|raft_b 2; false",
        "raft_a{cause=\"c\",kind=\"x\",node=\"n1\"} 1; true",
        "raft_a{kind=\"x\",node=\"n1\"} 1|raft_a{cause=\"c\",kind=\"x\",node=\"n1\"} 1; true",
        "raft_a{kind=\"x\"} 1; true",
        "raft_a{kind=\"y\",node=\"n1\"} 1; true",
        "raft_b{kind=\"x\",node=\"n1\"} 1; true"
      })
  void changedMeter_isABreak_unlessItOnlyHasFurtherValues(String scrape, boolean isABreak) {
    List<String> today = MeterLabels.describe(scrape.replace('|', '\n'));

    assertThat(MeterLabels.breaks(List.of("raft_a kind=x node"), today)).hasSize(isABreak ? 1 : 0);
  }

  /** Writes the files of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws IOException {
    String version = System.getProperty("released.write");
    Files.write(Released.file("meters-" + version + ".txt"), ofALeader);
    Files.write(Released.file("client-meters-" + version + ".txt"), ofAClient);
  }
}
