package org.raftactors.examples.internals;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/endurance} in a small repository, whose checks only note that they have run. */
@Tag("long")
class EnduranceScriptTest {

  private static final String CHECK =
      """
      #!/usr/bin/env bash
      [ "$1" != --help ] || exec printf '  nodes  real nodes\\n  search  fresh schedules\\n'
      echo "${0##*/} $*" >>ran
      [ ! -e "before-${0##*/}" ] || . "./before-${0##*/}"
      """;
  private static final String LIBRARY = "raft-actors/src/main/java/Core.java";

  @TempDir private Path project;

  private record Ended(int status, String output) {}

  @BeforeEach
  void createProject() throws Exception {
    write("pom.xml", "<pekko.version>1</pekko.version>");
    write(LIBRARY, "first");
    write(".ci/endurance", Files.readString(Path.of("../.ci/endurance")));
    for (String check : List.of("run", "release", "chaos")) {
      write(".ci/" + check, CHECK);
    }
    String commit = "git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit";
    assertThat(shell("git init -q && git add . && " + commit + " -qm first").status()).isZero();
  }

  @Test
  void script_runsEachStepOnce_withTheSearchFirst() throws Exception {
    assertThat(endurance("").output()).contains("Of the 10 steps, 10 have passed");
    assertThat(endurance("").status()).isZero();

    assertThat(ran()).hasSize(10).doesNotHaveDuplicates();
    assertThat(ran().subList(0, 3)).allMatch(line -> line.startsWith("release search"));
    assertThat(endurance("--summary").status()).isZero();
  }

  @Test
  void script_goesOnAndReportsTheFailure_afterAFailedStep() throws Exception {
    write("before-run", "rm before-run; exit 3");
    Ended failed = endurance("");
    assertThat(failed.status()).isOne();
    assertThat(failed.output()).contains("The step gate failed with exit code 3", "not run");

    assertThat(endurance("").output()).contains("passed, after 1 failed run", "10 have passed");
    assertThat(ran()).hasSize(11);
  }

  @Test
  void script_repeatsOnlyTheInterruptedStep_afterASignal() throws Exception {
    write("before-run", "rm before-run; kill -TERM $PPID; exec tail -f /dev/null");
    assertThat(endurance("").status()).isEqualTo(143);

    assertThat(endurance("").output()).contains("10 have passed").doesNotContain("failed");
    assertThat(ran()).hasSize(11);
  }

  @Test
  void build_endsOnly_whenALibraryOrADependencyChanges() throws Exception {
    assertThat(endurance("gate").output()).contains("1 have passed");

    write("raft-actors/src/test/java/CoreTest.java", "a test");
    write("README.md", "a manual");
    assertThat(endurance("--summary").output()).contains("1 have passed");

    write(LIBRARY, "second");
    assertThat(endurance("--summary").output()).contains("0 have passed");

    write(LIBRARY, "first");
    write("pom.xml", "<pekko.version>2</pekko.version>");
    assertThat(endurance("--summary").output()).contains("0 have passed");
  }

  @Test
  void step_fails_whenALibraryChangesWhileItRuns() throws Exception {
    write("before-run", "echo second >" + LIBRARY);

    Ended ended = endurance("gate");

    assertThat(ended.status()).isOne();
    assertThat(ended.output()).contains("the libraries changed meanwhile");
  }

  @Test
  void script_namesTheSteps_whenOneIsMisspelt() throws Exception {
    Ended ended = endurance("gates");

    assertThat(ended.status()).isEqualTo(2);
    assertThat(ended.output()).contains("'gates' is not a step", "search-1", "nodes");
  }

  private void write(String name, String text) throws IOException {
    Path file = project.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private List<String> ran() throws IOException {
    return Files.readAllLines(project.resolve("ran"));
  }

  private Ended endurance(String arguments) throws IOException, InterruptedException {
    return shell("exec .ci/endurance --results results " + arguments);
  }

  private Ended shell(String command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("bash", "-c", command)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
