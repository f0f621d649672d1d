package org.raftactors.examples.tools;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.examples.process.Programs;

/** The scripts that need the jar of this module find it, and end with the released statuses. */
@Tag("release")
@Tag("processes")
class ToolScriptsIT {

  @ParameterizedTest
  @CsvSource({"benchmark, benchmark, 2", "chaos, chaos, 64", "chaos-node, kv-node, 2"})
  void script_showsHelpAndRefusesABadLine(String script, String program, int refused)
      throws Exception {
    String path = Path.of("bin", script).toString();
    Programs.Result help = Programs.run(path, "--help");
    assertThat(help.status()).as(help.output()).isZero();
    assertThat(help.output()).startsWith("Usage: " + program);
    assertThat(Programs.run(path, "--spoon").status()).isEqualTo(refused);
  }
}
