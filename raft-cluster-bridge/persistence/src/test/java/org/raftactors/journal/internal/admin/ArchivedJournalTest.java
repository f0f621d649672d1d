package org.raftactors.journal.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.StateMachine;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.state.StateStore;

/** The journal comes back from its log archive, without any code of the application. */
@Tag("release")
@Tag("nodes")
class ArchivedJournalTest {

  @SuppressWarnings("NullAway.Init") // JUnit sets it.
  @TempDir
  Path directory;

  private String settings() throws IOException {
    return "raft-actors.log-archive { directory = \"%s\", every = 1s, max-pause = 500ms }"
        .formatted(Files.createDirectory(directory.resolve("archive")));
  }

  /** Returns the time of a point that has all writes so far. */
  private static Instant awaitPoint(JournalNodes nodes) {
    Instant now = Instant.now();
    ArchiveWatch watch = ArchiveWatch.get(nodes.system(1));
    Awaitility.await()
        .atMost(JournalNodes.PATIENCE)
        .until(() -> watch.newestPoint().filter(now::isBefore).isPresent());
    return watch.newestPoint().orElseThrow();
  }

  private List<String> restore(Object at) {
    String from = directory.resolve("archive").toString();
    String out = directory.resolve("backup").toString();
    return List.of("log-archive", "restore", "--from", from, "--at", at.toString(), "--out", out);
  }

  private static String journalAdmin(int status, List<String> line) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int exit = new JournalTool(ConfigFactory::empty, out, out).run(line);
    assertThat(exit).as(bytes.toString(StandardCharsets.UTF_8)).isEqualTo(status);
    return bytes.toString(StandardCharsets.UTF_8);
  }

  @Test
  void mistake_isUndoneByRestoringAnEarlierPoint() throws Exception {
    try (JournalNodes nodes = JournalNodes.alone(1, settings())) {
      Entity entity = new Entity(nodes.system(1), "a");
      await(entity.persist("1", "2"));
      Instant before = awaitPoint(nodes);
      await(entity.persist("mistake"));
      await(entity.deleteTo(2));
      awaitPoint(nodes);
      nodes.wipe(1);

      assertThat(journalAdmin(0, restore(before)))
          .contains("the restore point " + before, "pekko-lease");
      String archive = directory.resolve("archive").toString();
      assertThat(journalAdmin(0, List.of("log-archive", "check", "--from", archive)))
          .contains("no bases were compared", "restored and verified");
      String backup = directory.resolve("backup").toString();
      String data = nodes.directory(1).toString();
      assertThat(journalAdmin(0, List.of("restore", "--from", backup, "--data-dir", data)))
          .contains("raft-actors.node.bootstrap = on", "periodic backups");
      nodes.start(1, "raft-actors.node.bootstrap = on");
      nodes.awaitReady();

      assertThat(Entity.recover(nodes.system(1), "a")).containsExactly("1", "2");
    }
  }

  private void archiveAnEvent() throws Exception {
    try (JournalNodes nodes = JournalNodes.alone(1, settings())) {
      await(new Entity(nodes.system(1), "a").persist("1"));
      awaitPoint(nodes);
    }
  }

  @Test
  void status_failsForASilentCluster_whileAnotherClusterArchives() throws Exception {
    archiveAnEvent();
    Path archive = directory.resolve("archive");
    List<String> status = List.of("log-archive", "status", "--from", archive.toString());
    journalAdmin(0, status);

    Files.createFile(archive.resolve("lost.segment.000001.0000000001.1000.00000001.00000000.fp"));

    assertThat(journalAdmin(1, status)).contains("no restore point of the cluster lost");
    assertThat(journalAdmin(2, restore("latest"))).contains("--cluster", "log-archive status");
  }

  /** Ends its process during a replay, as Ctrl-C does. */
  static final class Interrupted {
    public static void main(String[] arguments) throws InterruptedException {
      int status;
      try (StateStore store = StateStore.temporary(Path.of(arguments[arguments.length - 1]))) {
        var main = RaftApplication.of(JournalMachine.CODECS, partition -> endTheProcess());
        status =
            new AdminTool("admin", "NODES", "")
                .withApplications(main, RaftPersistence.applicationsForReplay(store))
                .run(List.of(arguments), System.out, System.err);
      }
      System.exit(status);
    }

    private static StateMachine<Command, Query, Answer> endTheProcess() {
      new Thread(() -> System.exit(130)).start();
      while (!Thread.currentThread().isInterrupted()) {
        LockSupport.park();
      }
      throw new IllegalStateException("interrupted");
    }
  }

  @Test
  void interruptedRestore_leavesNoFiles() throws Exception {
    archiveAnEvent();
    Path work = Files.createDirectory(directory.resolve("work"));
    List<String> line = new ArrayList<>();
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), Interrupted.class.getName()));
    line.addAll(restore("latest"));
    line.addAll(List.of("--work-dir", work.toString()));

    Process program = new ProcessBuilder(line).redirectErrorStream(true).start();
    String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(program.waitFor()).as(output).isEqualTo(130);
    assertThat(work).isEmptyDirectory();
    assertThat(directory).isDirectoryNotContaining("glob:**/backup*");
    assertThat(output).contains("the command was interrupted").doesNotContain("has failed");
  }

  @Test
  void modeBeside_needsTheMainApplication() throws Exception {
    try (JournalNodes nodes = JournalNodes.beside(1, settings())) {
      await(new Entity(nodes.system(1), "a").persist("1"));
      awaitPoint(nodes);
    }
    assertThat(journalAdmin(1, restore("latest")))
        .contains("RaftPersistence.applicationsForReplay");

    try (StateStore temporary = StateStore.temporary(directory)) {
      var bytes = new ByteArrayOutputStream();
      var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
      var main =
          RaftApplication.of(JournalMachine.CODECS, temporary.recording(new JournalMachine()));
      AdminTool tool = new AdminTool("admin", "NODES", "");
      tool.withApplications(main, List.of()).run(restore("latest"), out, out);
      assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("the named application 'pekko-");

      tool = tool.withApplications(main, RaftPersistence.applicationsForReplay(temporary));
      assertThat(tool.run(restore("latest"), out, out)).as("%s", bytes).isZero();
    }
  }
}
