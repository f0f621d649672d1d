package org.raftactors.admin.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.Standby;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.EmptyStart;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.RestoreMark;

/** A script goes on after its restore has failed, and starts the node with bootstrap = on. */
class FailedRestoreTest {

  private static final NodeSettings FIRST_START =
      NodeSettings.read(
          ConfigFactory.load(
              ConfigFactory.parseString(
                  "raft-actors.node { node-id = n1, initial-nodes = [\"n1@127.0.0.1:2551\"],"
                      + " bootstrap = on }")));

  @TempDir Path directory;

  private Path data() {
    return directory.resolve("data");
  }

  private String fail(String command) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    List<String> line =
        Stream.concat(
                Stream.of(command.split(" ", -1)),
                Stream.of(directory.resolve("missing").toString(), "--data-dir", data().toString()))
            .toList();
    assertThat(new AdminTool("admin", "NODES", "").run(line, out, out)).isOne();
    return bytes.toString(UTF_8);
  }

  private void start() {
    EmptyStart.check(FIRST_START, data());
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore --from", "standby promote"})
  void node_refusesToBeginEmpty_untilTheMarkIsDeleted(String command) throws Exception {
    Path area = data().resolve("restored");
    String output = fail(command);

    assertThatThrownBy(this::start)
        .isInstanceOf(NodeStartException.class)
        .hasMessageContainingAll("has failed", "Run the restore again", "delete " + area);
    assertThat(output).contains("missing", "delete " + area);

    Files.delete(area.resolve("pending"));
    assertThatCode(this::start).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "promote", "promote a certain backup"})
  void node_refusesToBeginEmpty_afterAFailedCallOfAProgram(String call) {
    Path missing = directory.resolve("missing");
    assertThatIOException()
        .isThrownBy(
            () -> {
              switch (call) {
                case "restore" -> Restore.restore(missing, data());
                case "promote" -> new Standby(missing).promote(data());
                default -> new Standby(missing).promote(data(), "0123456789abcdef");
              }
            });

    assertThatThrownBy(this::start).hasMessageContaining("Run the restore again");
  }

  @Test
  void restoreThatSucceeds_removesTheMark() throws Exception {
    fail("restore --from");
    Path backup = new NodeDirectory(data()).restored().file();

    RestoreMark.around(data(), text -> {}, () -> Files.createFile(backup));
    fail("restore --from");

    assertThat(NodeDirectory.entries(data().resolve("restored"))).containsExactly("backup");
    assertThatCode(this::start).doesNotThrowAnyException();
  }

  @Test
  void markBesideAWholeBackup_hasNoEffectAndGoesWithTheBackup() throws Exception {
    fail("restore --from");
    var area = new NodeDirectory(data()).restored();
    Files.createFile(area.file());

    assertThatCode(this::start).doesNotThrowAnyException();
    area.remove();
    assertThat(area.directory()).doesNotExist();
  }

  @Test
  void directoryWithData_isNotMarked() throws IOException, InterruptedException {
    Files.createFile(Files.createDirectory(data()).resolve("CURRENT"));

    fail("restore --from");

    assertThat(NodeDirectory.entries(data())).containsExactly("CURRENT");
  }
}
