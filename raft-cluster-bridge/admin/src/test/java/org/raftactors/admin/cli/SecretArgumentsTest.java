package org.raftactors.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line repeats no secret that was typed in the wrong place. */
class SecretArgumentsTest {

  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  private int admin(String nodes, String line) throws InterruptedException {
    PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
    return new AdminTool("raft-admin", "RAFT_NODES", nodes).run(List.of(line.split(" ")), out, out);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nodes --nodes ftp://ann:hunter2@localhost:1",
        "nodes --nodes ann:hunter2@localhost:1",
        "nodes --nodes http://localhost:1/?token=hunter2",
        "nodes --token=hunter2",
        "--token=hunter2 nodes",
        "nodes s3://id:hunter2@bucket",
        "verify s3://id:a@hunter2@bucket/x"
      })
  void wrongArgument_isRefusedWithoutItsSecret(String line) throws InterruptedException {
    assertThat(admin("", line)).isEqualTo(2);
    assertThat(said.toString(StandardCharsets.UTF_8)).doesNotContain("hunter2");
  }

  @Test
  void help_hidesAPasswordInTheDefaultNodes() throws InterruptedException {
    assertThat(admin("https://ann:hunter2@localhost:1", "--help")).isZero();
    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("localhost:1")
        .doesNotContain("hunter2");
  }

  @Test
  void syntaxErrorInSettings_isNamedByItsLineAlone(@TempDir Path data) throws Exception {
    Path file = Files.writeString(data.resolve("a.conf"), "password hunter2");

    assertThat(admin("", "recover --dry-run --data-dir " + data + " --config " + file))
        .isEqualTo(2);

    assertThat(said.toString(StandardCharsets.UTF_8))
        .contains("a.conf: 1")
        .doesNotContain("hunter2");
  }
}
