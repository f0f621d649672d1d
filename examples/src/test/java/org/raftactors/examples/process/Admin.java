package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.raftactors.admin.cli.AdminTool;

/** Runs today's {@code kv-admin} in the JVM of the test. */
final class Admin {

  private Admin() {}

  /** Checks the exit status, and returns all that the command has printed. */
  static String at(List<NodeProcess> asked, int status, String... arguments)
      throws InterruptedException {
    String nodes =
        asked.stream()
            .map(node -> "http://" + node.host() + ":" + node.httpPort())
            .collect(Collectors.joining(","));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int actual = new AdminTool("kv-admin", "KV_NODES", nodes).run(List.of(arguments), out, out);
    String output = bytes.toString(StandardCharsets.UTF_8);
    assertThat(actual).as("%s: %s", List.of(arguments), output).isEqualTo(status);
    return output;
  }
}
