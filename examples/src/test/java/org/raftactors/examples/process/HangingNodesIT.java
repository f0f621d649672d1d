package org.raftactors.examples.process;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Installed;
import org.raftactors.testkit.ports.FreePorts;

/**
 * First the disks and then the state machines of three processes hang, for longer than an election
 * timeout. Each process has a single loop. All processes hang at once, so no healthy majority can
 * hide a loop that has stopped. In each process, the sync that hangs is a sync on the loop.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class HangingNodesIT {

  private static final int PARTITIONS = 6;
  private static final int MAX_ATTEMPTS = 200;
  private static final Path LOGS = Path.of("target", "process-tests", "HangingNodesIT");

  /**
   * Lets each sync wait while a directory exists, and leaves a mark of the process in that
   * directory. Unlike a frozen file system, it needs no rights.
   */
  private static final String HANGING_SYNCS =
      """
      #include <errno.h>
      #include <stdlib.h>
      #include <sys/stat.h>
      #include <sys/syscall.h>
      #include <unistd.h>
      static int hang(long call, int fd) {
        while (mkdir(getenv("HANG_MARK"), 0700) == 0 || errno == EEXIST) usleep(10000);
        return syscall(call, fd);
      }
      int fsync(int fd) { return hang(SYS_fsync, fd); }
      int fdatasync(int fd) { return hang(SYS_fdatasync, fd); }
      """;

  @RegisterExtension final ProcessReport report = new ProcessReport();
  @TempDir private Path directory = Path.of("");

  /** The three ports for remoting, and then the three for HTTP. */
  private final List<Integer> ports = FreePorts.find(6);

  private final List<Process> nodes = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  HangingNodesIT() throws IOException {}

  @AfterEach
  void killAll() {
    nodes.forEach(Process::destroyForcibly);
    nodes.forEach(node -> node.onExit().join());
  }

  @Test
  void heartbeatsAndOtherPartitions_goOn_whileDisksOrStateMachinesHang() throws Exception {
    // A stopped loop hinders progress in every run, and a busy machine only in a rare run.
    SoftAssertions progress = hangDisksAndStateMachines();
    for (int run = 2; run <= 3 && !progress.errorsCollected().isEmpty(); run++) {
      System.err.println("HangingNodesIT runs again after " + progress.errorsCollected());
      killAll();
      nodes.clear();
      directory = Files.createDirectory(directory.resolve("again"));
      progress = hangDisksAndStateMachines();
    }
    progress.assertAll();
  }

  /** Fails at once if a hanging write is confirmed, and returns the checks that depend on time. */
  private SoftAssertions hangDisksAndStateMachines() throws Exception {
    SoftAssertions progress = new SoftAssertions();
    startAll();
    writeToAll();
    // Partition 1 is left out, because a leader whose own write hangs hands over its leadership.
    String terms = ask(0, "terms/1").join();

    assertUnconfirmed(writeThatHangsOnAllLoops().join(), progress);
    for (int node = 0; node < 3; node++) { // Such a read needs a round of heartbeats.
      progress.assertThat(ask(node, "read/2").join()).startsWith("Answered");
    }
    releaseDisks();
    writeToAll();

    List<CompletableFuture<String>> hung =
        IntStream.range(1, PARTITIONS).mapToObj(partition -> ask(0, "hang/" + partition)).toList();
    hung.forEach(write -> assertUnconfirmed(write.join(), progress));
    for (int node = 0; node < 3; node++) {
      progress.assertThat(ask(node, "write/" + PARTITIONS).join()).startsWith("Committed");
      progress.assertThat(ask(node, "terms/1").join()).isEqualTo(terms);
    }
    return progress;
  }

  /** A write that an election has rejected is safe, but it has made nothing hang. */
  private static void assertUnconfirmed(String outcome, SoftAssertions progress) {
    assertThat(outcome).containsPattern("^(Unknown|Rejected)");
    progress.assertThat(outcome).startsWith("Unknown");
  }

  /**
   * Returns a write to partition 1, while the loop of each node hangs in a sync. A loop that
   * happens to have other work leaves the sync to the store's thread, so this may take some
   * attempts.
   */
  private CompletableFuture<String> writeThatHangsOnAllLoops() throws IOException {
    List<String> stacks = List.of();
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      assertThat(askAll("assume-fast-disk")).containsOnly("done");
      Files.createDirectory(disksHang());
      CompletableFuture<String> write = ask(0, "write/1");
      ProcessCluster.awaiting("a hanging sync in each process")
          .until(() -> write.isDone() || IntStream.range(0, 3).allMatch(this::hasHangingSync));
      stacks = askAll("committing-stack");
      if (IntStream.range(0, 3).allMatch(this::hasHangingSync)
          && stacks.stream().allMatch(stack -> stack.contains("LoopWrites.writeOrWake"))) {
        return write;
      }
      releaseDisks();
      writeTo(1);
    }
    throw new AssertionError("the syncs never hung on all loops; the last stacks are " + stacks);
  }

  private Path disksHang() {
    return directory.resolve("disks-hang");
  }

  private Path hangMark(int node) {
    return disksHang().resolve("n" + node);
  }

  private boolean hasHangingSync(int node) {
    return Files.exists(hangMark(node));
  }

  /** Moves the directory away in one step, because the waiting syncs keep making their marks. */
  private void releaseDisks() throws IOException {
    Files.move(disksHang(), Files.createTempDirectory(directory, "released").resolve("marks"));
  }

  private void writeToAll() {
    IntStream.rangeClosed(1, PARTITIONS).forEach(this::writeTo);
  }

  /** Ends when each node has applied a new write of the partition. */
  private void writeTo(int partition) {
    awaitResult(0, "write/" + partition, "Committed");
    for (int node = 0; node < 3; node++) {
      awaitResult(node, "read/" + partition, "Answered");
    }
  }

  private List<String> askAll(String path) {
    return IntStream.range(0, 3).mapToObj(node -> ask(node, path).join()).toList();
  }

  private void awaitResult(int node, String path, String kind) {
    ProcessCluster.awaiting(path + "; the logs are in " + LOGS)
        .atMost(Duration.ofMinutes(5))
        .failFast("a node has ended", () -> !nodes.stream().allMatch(Process::isAlive))
        .until(() -> ask(node, path).exceptionally(Throwable::toString).join().startsWith(kind));
  }

  private CompletableFuture<String> ask(int node, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(3 + node) + "/" + path))
            .timeout(ProcessCluster.CEILING)
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private void startAll() throws IOException, InterruptedException {
    Installed.program("gcc");
    String source = Files.writeString(directory.resolve("syncs.c"), HANGING_SYNCS).toString();
    String library = directory.resolve("syncs.so").toString();
    Programs.Result compiled = Programs.run("gcc", "-shared", "-fPIC", "-o", library, source);
    assertThat(compiled.status()).as(compiled.output()).isZero();
    for (int node = 0; node < 3; node++) {
      Path own = Files.createDirectories(directory.resolve("process-" + node));
      List<String> line = new ArrayList<>();
      line.addAll(List.of(NodeProcess.SHORT_LIVED.split(" ", -1)));
      line.add("-Dconfig.file=" + Files.writeString(own.resolve("node.conf"), settings(node, own)));
      line.addAll(List.of("-Xmx256m", "-Dsun.net.httpserver.nodelay=true"));
      line.addAll(List.of("-cp", System.getProperty("java.class.path")));
      line.addAll(List.of(HangingMember.class.getName(), ports.get(3 + node).toString()));
      Path log = Files.createDirectories(LOGS).resolve("n" + node + ".log");
      ProcessBuilder builder =
          ShippedJvm.java(line).redirectErrorStream(true).redirectOutput(log.toFile());
      builder.environment().put("LD_PRELOAD", library);
      builder.environment().put("HANG_MARK", hangMark(node).toString());
      // A killed process would leave RocksDB's library among the temporary files.
      builder.environment().put("ROCKSDB_SHAREDLIB_DIR", own.toString());
      nodes.add(report.watch(log, builder.start()));
    }
  }

  /** Only heartbeats that are missing for four seconds cause an election with these settings. */
  private String settings(int node, Path own) {
    return """
    include required(classpath("application.conf"))
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    raft-actors {
      node { node-id = n%d, initial-nodes = [%s], partitions = %d, bootstrap = on, loops = 1 }
      persistence.rocksdb.store.directory = "%s"
      partition { election-timeout-min = 4s, election-timeout-max = 5s }
      partition { write-stall-timeout = 5m, apply-stall-timeout = 5m }
      leader-balancing.enabled = off
      sleep.after = off
    }
    """
        .formatted(
            ports.get(node),
            node,
            IntStream.range(0, 3)
                .mapToObj(i -> "\"n%d@127.0.0.1:%d\"".formatted(i, ports.get(i)))
                .collect(joining(", ")),
            PARTITIONS,
            own.resolve("data"));
  }
}
