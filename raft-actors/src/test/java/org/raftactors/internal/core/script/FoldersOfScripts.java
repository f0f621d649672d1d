package org.raftactors.internal.core.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The scripts of {@link ScriptsTest}, a folder in each test. For mutation tests only, which run
 * each test many hundred times: that costs more for a dynamic test than the script that it plays.
 */
class FoldersOfScripts {

  @Test
  void commitScripts_pass() throws IOException {
    play("commit");
  }

  @Test
  void electionScripts_pass() throws IOException {
    play("election");
  }

  @Test
  void preVoteScripts_pass() throws IOException {
    play("prevote");
  }

  @Test
  void readScripts_pass() throws IOException {
    play("reads");
  }

  @Test
  void replicationScripts_pass() throws IOException {
    play("replication");
  }

  @Test
  void storageScripts_pass() throws IOException {
    play("storage");
  }

  @Test
  void transferScripts_pass() throws IOException {
    play("transfer");
  }

  private static void play(String folder) throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.list(Path.of("src", "test", "resources", "scripts", folder))) {
      files = found.sorted().toList();
    }
    for (Path file : files) {
      ScriptFile script = new ScriptFile(file);
      assertThat(script.actual()).as("%s", file).isEqualTo(script.expected());
    }
  }
}
