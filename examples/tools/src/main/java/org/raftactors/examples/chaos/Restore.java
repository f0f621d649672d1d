package org.raftactors.examples.chaos;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.examples.process.NodeProcess;

/** Restores a cluster from its log archive or a backup, by the steps of the manual. */
final class Restore {

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final Findings findings;
  private final Waiting waiting;

  Restore(ChaosOptions options, ChaosCluster cluster, Path root, Findings findings) {
    this.options = options;
    this.cluster = cluster;
    this.root = root;
    this.findings = findings;
    this.waiting = new Waiting(options.patienceSeconds());
  }

  /** Kills all nodes, and gives them the data of a point of the archive. */
  void replaceData(String archive, String at) throws IOException, InterruptedException {
    killAll();
    Path backup = root.resolve("restored.backup");
    admin("log-archive", "restore", "--from", archive, "--at", at, "--out", backup.toString());
    restoreAll(backup, "aged");
  }

  /** Kills all nodes, and gives them the data of a backup. */
  void replaceData(Path backup) throws IOException, InterruptedException {
    killAll();
    restoreAll(backup, "replaced");
  }

  private void killAll() throws IOException, InterruptedException {
    for (ChaosNode node : cluster.nodes()) {
      if (!node.kill().took()) {
        findings.violation(node + " has ended by itself");
      }
    }
  }

  private void restoreAll(Path backup, String aside) throws IOException, InterruptedException {
    for (Place place : cluster.places()) {
      Path data = place.home().resolve("data");
      Files.move(data, place.home().resolve(aside));
      admin("restore", "--from", backup.toString(), "--data-dir", data.toString());
    }
  }

  void start() throws IOException, InterruptedException {
    for (ChaosNode node : cluster.nodes()) {
      node.mayRun();
    }
    waiting.require("the restored nodes to be ready", cluster::allReady);
  }

  void resume(NodeProcess asked) throws IOException, InterruptedException {
    admin("resume", "--nodes", "http://" + asked.host() + ":" + asked.httpPort());
  }

  /** Runs {@code raft-admin}, which must succeed. */
  void admin(String... arguments) throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("admin"), Stream.of(arguments)).toList();
    var tool =
        new NodeProcess(
            options.script(),
            "raft-admin",
            new InetSocketAddress(0),
            List.of(),
            command,
            root.resolve("admin.log"));
    tool.start();
    try {
      waiting.require(command + " to end", () -> !tool.isAlive());
    } finally {
      tool.kill();
    }
    if (tool.awaitExit() != 0) {
      throw new IllegalStateException(command + " has failed: " + tool.outputTail(5));
    }
  }
}
