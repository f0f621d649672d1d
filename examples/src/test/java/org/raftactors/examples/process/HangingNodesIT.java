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
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.fixtures.Installed;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * First the disks and then the state machines of three processes hang, for longer than an election
 * timeout. Each process has a single loop. All processes hang at once, so no healthy majority can
 * hide a loop that has stopped. In each process, the sync that hangs is a sync on the loop. The
 * simulated {@code HangingNodesTest} asserts that answers are prompt, and that no term changes.
 */
@Tag("release")
@Tag("processes")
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
    startAll();
    writeToAll();

    patiently("reads while all disks hang").until(this::readsAreAnsweredWhileDisksHang);

    List<CompletableFuture<String>> hung =
        IntStream.range(1, PARTITIONS).mapToObj(partition -> ask(0, "hang/" + partition)).toList();
    hung.forEach(write -> assertUnconfirmed(write.join()));
    IntStream.range(1, PARTITIONS).forEach(this::awaitHungStateMachines);
    for (int node = 0; node < 3; node++) {
      awaitResult(node, "write/" + PARTITIONS, "Committed");
    }
  }

  /**
   * Such a read needs a round of heartbeats, so it always fails if a loop has stopped. It also
   * fails after a leader has stepped down, because no election can end until the disks work again.
   */
  private boolean readsAreAnsweredWhileDisksHang() throws IOException {
    String outcome = writeThatHangsOnAllLoops().join();
    assertUnconfirmed(outcome);
    boolean answered =
        outcome.startsWith("Unknown")
            && askAll("read/2").stream().allMatch(read -> read.startsWith("Answered"));
    releaseDisks();
    writeToAll();
    return answered;
  }

  /** Sends the command again while it hangs nowhere, because an election may have dropped it. */
  private void awaitHungStateMachines(int partition) {
    patiently("hung state machines of partition " + partition)
        .until(
            () -> {
              List<String> hung = askAll("is-hung/" + partition);
              if (!hung.contains("true")) {
                assertUnconfirmed(ask(0, "hang/" + partition).join());
              }
              return hung.stream().allMatch("true"::equals);
            });
  }

  private static void assertUnconfirmed(String outcome) {
    assertThat(outcome).containsPattern("^(Unknown|Rejected)");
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
    patiently(path)
        .until(() -> ask(node, path).exceptionally(Throwable::toString).join().startsWith(kind));
  }

  private ConditionFactory patiently(String what) {
    return ProcessCluster.awaiting(what + "; the logs are in " + LOGS)
        .atMost(Duration.ofMinutes(5))
        .failFast("a node has ended", () -> !nodes.stream().allMatch(Process::isAlive));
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
