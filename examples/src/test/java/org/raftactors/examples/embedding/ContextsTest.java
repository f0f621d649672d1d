package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application's code has its own class loader, and no trace or MDC of another request. */
class ContextsTest {

  private static final String AGENT = "io.opentelemetry.javaagent:opentelemetry-javaagent:2.34.0";

  @TempDir private Path folder = Path.of("");

  @Test
  @Tag("long")
  void applicationsCode_hasItsOwnContext_withManyRequests() {
    assertThat(new MixedCallers().run(folder.toString(), OpenTelemetry.noop())).isEmpty();
  }

  /** The agent exports nothing, and asks no cloud where it runs. */
  @Test
  @Tag("release")
  @Tag("processes")
  void applicationsCode_hasItsOwnContext_withOpenTelemetrysAgent()
      throws IOException, InterruptedException {
    OtherJars jvm = new OtherJars(folder);
    List<String> options =
        List.of(
            "-javaagent:" + jvm.fetch(List.of(AGENT)).get(0),
            "-Dotel.traces.exporter=none",
            "-Dotel.metrics.exporter=none",
            "-Dotel.logs.exporter=none",
            "-Dotel.resource.providers.aws.enabled=false",
            "-Dotel.resource.providers.azure.enabled=false",
            "-Dotel.resource.providers.gcp.enabled=false");

    String output = jvm.run(options, List.of(), MixedCallers.class);

    assertThat(output.lines()).contains(MixedCallers.AGENT_WORKS, MixedCallers.WRONG + "[]");
  }
}
