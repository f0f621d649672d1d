package org.raftactors.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.internal.ports.FreePorts;

/** The whole demonstration, twice over the same logs: every replica comes to the same entries. */
@Tag("release")
@Tag("nodes")
class DemoTest {

  private static final Pattern APPLIED = Pattern.compile("(n\\d) has (\\{.*})", Pattern.MULTILINE);

  @TempDir private Path directory = Path.of("");

  @Test
  void nodes_applyEachCommand_afterOneWasStopped() {
    int port = FreePorts.findBlock(3);
    for (int run = 1; run <= 2; run++) {
      String printed = run(port);
      assertThat(printed).contains("DEL pears: Committed");
      assertThat(last(printed)).as(printed).isEqualTo(allWith("{apples=4}"));
    }
  }

  private static Map<String, String> allWith(String entries) {
    return Map.of("n1", entries, "n2", entries, "n3", entries);
  }

  /** The entries of each node after the last command that it applied. */
  private static Map<String, String> last(String printed) {
    Map<String, String> last = new TreeMap<>();
    Matcher applied = APPLIED.matcher(printed);
    while (applied.find()) {
      last.put(applied.group(1), applied.group(2));
    }
    return last;
  }

  private String run(int port) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      Demo.main(
          directory.toString(),
          "n1@127.0.0.1:" + port,
          "n2@127.0.0.1:" + (port + 1),
          "n3@127.0.0.1:" + (port + 2));
    } finally {
      System.setOut(before);
    }
    return printed.toString(StandardCharsets.UTF_8);
  }
}
