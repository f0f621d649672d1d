package org.raftactors.examples.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.internal.commands.backup.BackupName;

/** The periodic backups of a run of the wallet, and the restore of one of them. */
final class WalletBackups {

  private static final String PLACE = "backups";

  private final ChaosCluster cluster;
  private final Path root;
  private final Findings findings;
  private final Waiting waiting;
  private final Restore restore;
  private int earlierPlaces;

  WalletBackups(ChaosOptions options, ChaosCluster cluster, Path root, Findings findings) {
    this.cluster = cluster;
    this.root = root;
    this.findings = findings;
    this.waiting = new Waiting(options.patienceSeconds());
    this.restore = new Restore(options, cluster, root, findings);
  }

  /** With the shipped interval, a run of an hour would back up only its empty cluster. */
  static List<String> settings(Path root, int seconds) throws IOException {
    return Stream.of(
            "directory=" + Files.createDirectories(root.resolve(PLACE)),
            "every=" + Math.max(10, seconds / 4) + "s",
            "keep=1000")
        .map(setting -> "raft-actors.periodic-backups." + setting)
        .toList();
  }

  /** Returns the newest complete backup, which must have begun after the witness. */
  BackupName awaitOne(WalletWitness witness) throws InterruptedException {
    return waiting
        .value(
            "a periodic backup", () -> newest().filter(it -> witness.depositsBefore(it.time()) > 0))
        .orElseThrow(() -> new IllegalStateException("there is no periodic backup of the load"));
  }

  private Optional<BackupName> newest() {
    return Stream.of(Objects.requireNonNull(root.resolve(PLACE).toFile().list()))
        .filter(name -> name.endsWith(".ok"))
        .flatMap(name -> BackupName.parse(name.replaceFirst("\\.ok$", "")).stream())
        .max(Comparator.naturalOrder());
  }

  /** Gives the next cluster an empty place. No node may run. */
  void moveAside() throws IOException {
    Files.move(root.resolve(PLACE), root.resolve(PLACE + "-" + ++earlierPlaces));
    Files.createDirectory(root.resolve(PLACE));
  }

  /** Restores a backup of the first cluster, and checks that it needs no repair. */
  void restore(BackupName name, WalletWitness witness) throws IOException, InterruptedException {
    System.err.println("chaos: all nodes are killed, and a new cluster starts from " + name);
    NodeProcess asked = cluster.nodes().get(0).process();
    restore.replaceData(root.resolve(PLACE + "-1").resolve(name.toString()));
    moveAside();
    restore.start();
    NodeClient client = new NodeClient();
    var audit =
        waiting
            .value(
                "an audit",
                () ->
                    Optional.of(client.get(asked, "/raft/stalled-pairs?audit=true"))
                        .filter(reply -> reply.status() == 200))
            .orElseThrow(() -> new IllegalStateException("the restored pairs were not audited"));
    if (audit.json().get("total").asLong() > 0) {
      findings.violation("a periodic backup has pairs that do not fit: " + audit.body());
    }
    witness.checkInstant(name.time());
    restore.resume(asked);
    witness.checkView("after the restore of a periodic backup");
  }
}
