package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.admin.cli.AdminTool;

/**
 * The command {@code recover}, on data of the first release: it has no map, and its snapshots lie
 * beside its store.
 */
@Tag("long")
class RecoveredReleaseTest {

  @TempDir private Path directory = Path.of("");

  private static String recover(int status, Object... arguments) throws InterruptedException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(text, true, StandardCharsets.UTF_8);
    List<String> line =
        Stream.concat(Stream.of("recover"), Stream.of(arguments).map(String::valueOf)).toList();
    assertThat(new AdminTool("admin", "NODES", "").run(line, out, out))
        .as("%s", text)
        .isEqualTo(status);
    return text.toString(StandardCharsets.UTF_8);
  }

  @Test
  void releasedData_isRecoveredStepByStep() throws Exception {
    try (InputStream zip = getClass().getResourceAsStream("/released/data-0.1.0.zip")) {
      Zip.unpack(Objects.requireNonNull(zip), directory);
    }
    Path data = TicketNode.store(directory);
    Path report = directory.resolve("n1.json");
    Path plan = directory.resolve("plan.json");
    assertThat(recover(0, "--data-dir", data, "--dry-run"))
        .contains("Nothing acknowledged is lost");
    assertThat(
            new ObjectMapper()
                .readTree(recover(0, "--data-dir", data, "--dry-run", "--json"))
                .at("/partitions/0/loss")
                .asText())
        .isEqualTo("NONE");
    assertThat(recover(1, "--data-dir", data)).contains("needs --lost none");
    assertThat(recover(1, "--data-dir", data, "--lost", "n2")).contains("needs --lost none");
    assertThat(recover(2, "force")).contains("'force' is not a command of admin recover");
    recover(0, "collect", "--data-dir", data, "--out", report);
    recover(0, "plan", "--from", report, "--lost", "none", "--out", plan);
    assertThat(recover(1, "plan", "--from", report, "--lost", "none", "--out", plan))
        .contains("exists already");
    recover(0, "apply", "--plan", plan, "--data-dir", data, "--dry-run");
    assertThat(directory.resolve("n1-snapshots")).as("nothing has changed so far").exists();
    assertThat(recover(0, "apply", "--plan", plan, "--data-dir", data)).contains("is applied here");
    assertThat(recover(0, "apply", "--plan", plan, "--data-dir", data))
        .contains("applied here before");

    try (TicketNode node = new TicketNode(directory)) {
      assertThat(node.take("meat")).isEqualTo(4);
      Raise.assertHappens(node);
    }
    assertThat(recover(0, "clean", "--data-dir", data)).contains("were deleted");
    try (TicketNode node = new TicketNode(directory)) {
      assertThat(List.of(node.last("meat"), node.last("cheese"), node.last("bread")))
          .containsExactly(4L, 2L, 1L);
    }

    Path other = directory.resolve("other");
    try (TicketNode node = new TicketNode(other)) {
      node.take("meat");
    }
    assertThat(recover(1, "apply", "--plan", plan, "--data-dir", TicketNode.store(other)))
        .contains("it is for cluster");
  }
}
