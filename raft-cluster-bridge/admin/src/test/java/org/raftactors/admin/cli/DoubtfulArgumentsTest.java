package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class DoubtfulArgumentsTest {
  @Command(name = "try")
  static final class Trial implements Callable<Boolean> {
    @Option(names = "--from", paramLabel = "KEY")
    String key = "";

    @Option(names = "--out", paramLabel = "FILE")
    String out = "";

    @Override
    public Boolean call() {
      return true;
    }
  }

  private final Trial trial = new Trial();

  /** Returns the output, followed by the exit status. */
  private String run(String... words) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    out.print(new AdminTool("admin", "NODES", "").withCommand(trial).run(List.of(words), out, out));
    return bytes.toString(UTF_8);
  }

  @Test
  void key_isTakenExactly_withAWarningAboutWhatCannotBeSeen() throws Exception {
    for (String key : List.of("a\r", "a ", " a", "\ufeffa", "a\u00a0b")) {
      assertThat(run("try", "--from", key))
          .contains(Columns.key(key) + " is taken exactly")
          .endsWith("0");
      assertThat(trial.key).isEqualTo(key);
    }
    assertThat(run("try", "--from=b\r")).contains("$'b\\x0d'");
    assertThat(run("try", "--from", "Z\u00fcrich 7")).isEqualTo("0");
  }

  @Test
  void key_isRefused_whenTheLocaleHasDamagedIt() throws Exception {
    String before = System.setProperty("sun.jnu.encoding", "ANSI_X3.4-1968");
    try {
      assertThat(run("try", "--from", "Z\ufffd\ufffdrich")).contains("LC_ALL").endsWith("2");
    } finally {
      System.setProperty("sun.jnu.encoding", before);
    }
  }

  @Test
  void differentKeys_lookDifferent() {
    assertThat(
            List.of(
                "",
                "''",
                "a",
                "a ",
                "'a '",
                "a\r",
                "a\\u000d",
                "\u0430",
                "\u00e4",
                "a\u0308",
                "\ud83d\ude00"))
        .map(key -> Columns.key(key).strip())
        .doesNotHaveDuplicates()
        .allMatch(cell -> cell.matches("[!-~]+"));
  }

  @Test
  void backup_isNotWrittenToAMistypedBucket() throws Exception {
    assertThat(run("try", "--out", "s3://bank/monday&kms-key=x"))
        .contains("has an option in its prefix")
        .endsWith("2");
    assertThat(run("try", "--out", "s3://bank/monday?kms-key=x")).isEqualTo("0");
  }

  @Test
  void backup_getsAWarning_inADataDirectory(@TempDir Path data) throws Exception {
    Files.createFile(data.resolve("CURRENT"));
    Files.createFile(data.resolve("LOCK"));

    assertThat(run("try", "--out", data + "/old/backup")).contains("is lost with it").endsWith("0");
    assertThat(run("try", "--out", data + "/../backup")).isEqualTo("0");
  }
}
