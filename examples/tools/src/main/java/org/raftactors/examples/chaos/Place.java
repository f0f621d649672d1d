package org.raftactors.examples.chaos;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.examples.process.ClassArchive;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.internal.commands.backup.BackupFile;

/**
 * One machine, so to speak: addresses and a directory, for one node after the other. Place i
 * advertises 127.0.1.i, where its proxies listen, binds 127.0.2.i with the same ports, and connects
 * to others from there.
 *
 * @param number its number, from 0
 * @param port for other nodes
 * @param httpPort for clients
 * @param linkPort for replication links
 * @param root directory of the run
 */
record Place(int number, int port, int httpPort, int linkPort, Path root) {

  /**
   * A longer run needs the JVM's second compiler. Only that compiler lets the processor's own
   * instructions compute the checksums of snapshots.
   */
  private static final int LONG_RUN_SECONDS = 300;

  private static final int BACKUP_TIMEOUT_MILLIS = 60_000;

  String advertised() {
    return "127.0.1." + (number + 1);
  }

  String bound() {
    return "127.0.2." + (number + 1);
  }

  /**
   * The address for the load of every workload but the key-value service. Its port is that of the
   * server for operators.
   */
  String workload() {
    return "127.0.3." + (number + 1);
  }

  /** Directory of all files of the node here. */
  Path home() {
    return root.resolve("n" + (number + 1));
  }

  /** A node here, as others are told where it is. */
  String address(String id) {
    return id + "@" + advertised() + ":" + port;
  }

  /**
   * A process here; nothing runs yet.
   *
   * @param id of the node
   * @param cluster arguments that say which cluster it belongs to
   */
  NodeProcess process(ChaosOptions options, String id, List<String> cluster) {
    List<String> arguments = new ArrayList<>(List.of("--node-id", id));
    arguments.addAll(List.of("--host", advertised(), "--bind", bound()));
    arguments.addAll(List.of("--port", Integer.toString(port)));
    arguments.addAll(List.of("--http-port", Integer.toString(httpPort)));
    arguments.addAll(List.of("--data-dir", home().resolve("data").toString()));
    if (options.onDisk()) {
      arguments.addAll(List.of("--state", "disk"));
    }
    arguments.addAll(cluster);
    return launcher(options, id, settings(options), arguments);
  }

  /** Takes a backup at the node here. Returns its verified file, or nothing if that fails. */
  Optional<Path> backup() {
    Path file = root.resolve("last.backup");
    URI route = URI.create("http://" + bound() + ":" + httpPort + "/raft/backup");
    try {
      var connection = route.toURL().openConnection();
      LocalToken.find(route)
          .ifPresent(token -> connection.setRequestProperty("Authorization", "Bearer " + token));
      connection.setConnectTimeout(BACKUP_TIMEOUT_MILLIS);
      connection.setReadTimeout(BACKUP_TIMEOUT_MILLIS);
      try (var in = connection.getInputStream()) {
        Files.copy(in, file, StandardCopyOption.REPLACE_EXISTING);
      }
      BackupFile.verify(file);
      return Optional.of(file);
    } catch (IOException e) {
      System.err.println("chaos: a backup has failed: " + e);
      return Optional.empty();
    }
  }

  /** The file with the number of the build that the next process here runs. */
  Path buildFile() {
    return root.resolve(home().getFileName() + ".build");
  }

  /** Prepares a process of the wallet. */
  NodeProcess wallet(ChaosOptions options, String id, List<String> nodes, String archive)
      throws IOException {
    List<String> settings =
        new ArrayList<>(List.of("raft-actors.log-archive.directory=" + archive));
    settings.addAll(WalletBackups.settings(root, options.seconds()));
    settings.add("raft-actors.node.partitions=2"); // With one, every transfer would be direct.
    if (options.shippedSettings()) {
      return aging(options, id, nodes, settings);
    }
    settings.addAll(AgingPlan.of(options).settings());
    settings.add(
        "raft-actors.log-archive.founding-check=5m"); // A busy machine loads the SDK slowly.
    if (!AgingPlan.of(options).isFull()) {
      // A short run shares its machine, and each needless election interrupts the archiver.
      settings.add("raft-actors.partition.election-timeout-min=3s");
      settings.add("raft-actors.partition.election-timeout-max=6s");
    }
    return aging(options, id, nodes, settings);
  }

  /** Prepares a process of the billing service, which the other nodes reach through proxies. */
  NodeProcess billing(ChaosOptions options, String id, List<String> nodes, int providerPort)
      throws IOException {
    List<String> settings = new ArrayList<>(BillingChaos.settings(root, providerPort));
    settings.add("pekko.remote.artery.bind.hostname=" + bound());
    settings.add("pekko.remote.artery.advanced.tcp.outbound-client-hostname=" + bound());
    return aging(options, id, nodes, settings);
  }

  /** Prepares a process of an aging run. Its temporary files count as part of its disk. */
  NodeProcess aging(ChaosOptions options, String id, List<String> nodes, List<String> ofWorkload)
      throws IOException {
    List<String> settings = new ArrayList<>(ofWorkload);
    for (int i = 0; i < nodes.size(); i++) {
      settings.add("raft-actors.node.initial-nodes." + i + "=" + nodes.get(i));
    }
    settings.add("raft-actors.node.node-id=" + id);
    settings.add("pekko.remote.artery.canonical.hostname=" + advertised());
    settings.add("pekko.remote.artery.canonical.port=" + port);
    settings.add("raft-actors.replication-link.port=" + linkPort);
    settings.add("raft-actors.admin.server.interface=" + bound());
    settings.add("raft-actors.admin.server.port=" + httpPort);
    settings.add("raft-actors.persistence.rocksdb.store.directory=" + home().resolve("data"));
    settings.add("java.io.tmpdir=" + Files.createDirectories(home().resolve("tmp")));
    return launcher(
        options,
        id,
        settings,
        List.of(workload(), Integer.toString(httpPort), buildFile().toString()));
  }

  private NodeProcess launcher(
      ChaosOptions options, String id, List<String> settings, List<String> arguments) {
    NodeProcess process =
        new NodeProcess(
            options.script(),
            id,
            new InetSocketAddress(bound(), httpPort),
            settings,
            arguments,
            root.resolve(id + ".log"));
    Path classes = ClassArchive.of(options.script().resolveSibling("../../bin/kv-node"));
    boolean needsSecondCompiler =
        switch (options.workload()) {
          case KV, JOURNAL, BILLING -> options.seconds() > LONG_RUN_SECONDS;
          // The wallet's processes live for one period.
          case WALLET -> options.seconds() / AgingPlan.of(options).builds() > LONG_RUN_SECONDS;
          // Compiling would cost more than the warehouse's light load.
          case WAREHOUSE -> false;
        };
    if (needsSecondCompiler) {
      process.javaOptions("-XX:TieredStopAtLevel=4");
    } else if (Files.isReadable(classes)) { // A short run spends much of its time on starts.
      process.javaOptions("-XX:SharedArchiveFile=" + classes, "-Xlog:cds=off,cds+dynamic=off");
    }
    return process;
  }

  private List<String> settings(ChaosOptions options) {
    List<String> settings = new ArrayList<>(options.snapshots().settings());
    if (options.faults().contains(Fault.Kind.DAMAGE)) {
      // Otherwise the last second can be cut off unseen, and the judge could not know.
      settings.add("raft-actors.persistence.rocksdb.store.mark-interval=0s");
    }
    if (options.faults().contains(Fault.Kind.FULL)) {
      settings.addAll(OwnDisk.SMALL_SETTINGS);
    }
    settings.add("pekko.remote.artery.advanced.tcp.outbound-client-hostname=" + bound());
    settings.add("raft-actors.replication-link.port=" + linkPort);
    if (options.runsJournal()) {
      settings.add("accounts.host=" + workload());
      if (options.seconds() <= LONG_RUN_SECONDS) {
        // A short run has little data, and its five processes share their machine.
        settings.add("raft-actors.node.partitions=4");
        settings.add("pekko.actor.creation-timeout=60s");
        settings.add("pekko.cluster.failure-detector.acceptable-heartbeat-pause=10s");
        settings.add("pekko.cluster.split-brain-resolver.down-all-when-unstable=off");
      }
      return settings;
    }
    if (options.reshapes()) {
      // A partition with a lost replica is neither split nor merged before its repair.
      settings.add("raft-actors.node.repair-after=15s");
    }
    if (options.reshapesUnderFullLoad()) {
      // A merge waits this long for the streams of a killed node, and any plan for its replicas.
      settings.add("raft-actors.reshaping.give-up-after=6s");
      settings.add("raft-actors.reshaping.wait-for-readers=6s");
    }
    if (options.sleep()) {
      settings.add("raft-actors.sleep.after=200ms");
    }
    settings.add("raft-actors.leader-balancing.stability=1s");
    settings.add("raft-actors.leader-balancing.cool-down=5s");
    settings.add("raft-actors.partition.lease-reads=on");
    if (number % 2 == 1) {
      settings.add("raftactors.test.clock-drift-ppm=" + -10_000 * options.driftPercent());
    }
    return settings;
  }

  /** Proxies in front of the ports for other nodes. */
  List<Proxy> proxies(Map<InetAddress, Link> links) throws IOException {
    List<Proxy> proxies = new ArrayList<>();
    for (int each : List.of(port, linkPort)) {
      proxies.add(
          new Proxy(
              new InetSocketAddress(advertised(), each),
              new InetSocketAddress(bound(), each),
              links));
    }
    return proxies;
  }
}
