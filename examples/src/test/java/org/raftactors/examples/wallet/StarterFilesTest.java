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

/**
 * Users copy the starter project alone, so it has copies of files that must follow their source.
 */
class StarterFilesTest {

  @Test
  void jvmOptions_areTheRequiredAndTheRecommendedOptions() throws IOException {
    List<String> expected = new ArrayList<>(optionsIn("deploy/jvm.options"));
    expected.addAll(optionsIn("bin/node-options.sh"));
    expected.remove("-XX:+UseTransparentHugePages"); // Only a JVM on Linux starts with it.

    assertThat(optionsIn("wallet/jvm.options")).isNotEmpty().isEqualTo(expected);
  }

  @Test
  void environment_isThatOfEveryNode() {
    assertThat(Path.of("wallet/jvm.env")).hasSameTextualContentAs(Path.of("deploy/jvm.env"));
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
