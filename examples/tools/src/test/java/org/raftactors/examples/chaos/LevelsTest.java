package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The parts from which {@link Levels} makes its verdict. */
class LevelsTest {

  private static final long MIB = 1 << 20;

  @Test
  void disk_fails_whenItsPeakExceedsThePlanOfTheManual() {
    var plan = new DiskPlan(100 * MIB, 2);
    var findings = new Findings();

    plan.judge("n1.disk", List.of(MIB, 2_324 * MIB, MIB), findings);
    plan.judge("n2.disk", List.of(MIB, 2_325 * MIB, MIB), findings);

    assertThat(findings.violations()).singleElement().asString().startsWith("n2.disk reached");
  }

  @Test
  @Tag("long")
  void probe_seesTheLiveHeap(@TempDir Path folder) throws IOException, InterruptedException {
    byte[] live = new byte[32 << 20];

    var values = ProcessProbe.measure(ProcessHandle.current().pid(), folder.resolve("classes"));

    assertThat(values.get("heap")).isGreaterThan(live.length);
    assertThat(values.get("threads")).isGreaterThan(1);
    assertThat(values.get("files")).isGreaterThan(2);
  }
}
