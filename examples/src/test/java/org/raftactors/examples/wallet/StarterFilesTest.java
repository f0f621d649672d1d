package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.process.Programs;

/**
 * Users copy the starter project alone, so it has copies of files that must follow their source.
 */
class StarterFilesTest {

  @Test
  void jvmOptions_areTheRequiredAndTheRecommendedOptions() throws IOException {
    List<String> expected = new ArrayList<>(optionsIn("deploy/jvm.options"));
    expected.addAll(optionsIn("bin/lib/node-options.sh"));
    expected.remove("-XX:+UseTransparentHugePages"); // Only a JVM on Linux starts with it.
    expected.remove("-Xmx1g"); // It would override the share that a container gives the heap.
    expected.add("-Xlog:cds=off"); // The starter has a class archive.

    assertThat(optionsIn("wallet/jvm.options")).isNotEmpty().isEqualTo(expected);
  }

  @Test
  void environment_isThatOfEveryNode() {
    assertThat(Path.of("wallet/jvm.env")).hasSameTextualContentAs(Path.of("deploy/jvm.env"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void environment_isRead_asWindowsSavesIt(boolean hasComments, @TempDir Path project)
      throws Exception {
    Path deploy = Files.createDirectories(project.resolve("examples/deploy"));
    Path script = Files.createDirectories(deploy.resolveSibling("bin/lib")).resolve("common.sh");
    Files.copy(Path.of("bin/lib/common.sh"), script);
    Files.copy(Path.of("deploy/jvm.options"), deploy.resolve("jvm.options"));
    String text = Files.readString(Path.of("wallet/jvm.env"));
    String saved = hasComments ? text : text.replaceAll("#.*\n", "").strip().replace("2", "\"2\" ");
    Files.writeString(deploy.resolve("jvm.env"), "\uFEFF" + saved.replace("\n", " \r\n"));
    String taught =
        Files.readAllLines(Path.of("../src-docs/first-service.md")).stream()
            .filter(line -> line.contains(" jvm.env"))
            .findFirst()
            .orElseThrow();

    assertThat(text).contains(taught);
    for (String line : List.of(taught, ". ../bin/lib/common.sh; use_required_environment")) {
      String all = "unset MALLOC_ARENA_MAX; cd \"$0\"; " + line + "; printenv MALLOC_ARENA_MAX";
      assertThat(Programs.run("bash", "-c", all, deploy.toString()).output()).isEqualTo("2\n");
    }
  }

  private static List<String> optionsIn(String file) throws IOException {
    String text = Files.readString(Path.of(file)).replaceAll("#.*", "");
    return Pattern.compile("-[XD][^\\s)]+")
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .toList();
  }
}
