package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.raftactors.examples.process.NodeClient;
import org.raftactors.examples.process.NodeProcess;
import org.raftactors.internal.commands.backup.BackupName;

/**
 * One run that ages a cluster of the wallet: load, deployments and kills, a restore, and the
 * verdict.
 *
 * <p>A restart would hide a leak in a process. So one node, the <i>elder</i>, keeps its first
 * process until the last sample is taken, and only then gets the newest build.
 *
 * <p>Of the requests, 30 % are deposits, 30 % transfers, 20 % withdrawals and 20 % reads. Each
 * account has two fixed payees. A write is retried with its id until it is decided. Every balance
 * must be exact after the load, and again in a new cluster that is restored from the bucket. A
 * third cluster then begins with a periodic backup from the time of the load. The {@link
 * WalletWitness} checks that backup, and a view of the balances in all three clusters.
 *
 * <p>The wallet has two partitions, so half of the transfers take the direct path. At the start and
 * during each deployment, 768 further callers add a peak of transfers.
 *
 * <p>The periods scale with {@code --seconds}. In two hours, another build is deployed every ten
 * minutes, and a node is killed every half hour. Each build charges another fee for withdrawals.
 * Ids, snapshots, bases and restore points turn over after five minutes. In a run of more than an
 * hour, the nodes have the recommended compiler options. RocksDB's buffers and caches are scaled
 * down, so that they fill early. The elder is {@code n3}.
 *
 * <p>The enum {@code Measure} says by how much each measure may rise, and what a run below 600
 * seconds judges. With {@code --shipped-settings}, nothing is scaled. The ids then outlive the run,
 * so only the elder's heap, threads and files must level off, and the disks are held to the {@link
 * DiskPlan}.
 *
 * <p>The run appends its samples to {@code samples.csv}, also by kind of file and object, and
 * writes histograms of the heap of {@code n3} to {@code classes-*.txt}. Old versions and delete
 * markers are only counted, because the bucket has no life-cycle rule.
 *
 * <p>{@code promptPercentOutsideKills} is the share of requests that succeeded within a second of
 * their scheduled time. It includes deployments, during which the restarting node gets no requests.
 * It leaves out the time from a kill until that node is ready. It depends on the machine, so it
 * does not affect the verdict.
 */
final class WalletChaos {

  private static final int ELDER = 2;
  private static final String ARCHIVE = "archive";
  private static final String NODES = "nodes";

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Path root;
  private final AgingPlan plan;
  private final Waiting waiting;
  private final AgingNodes nodes;
  private final WalletBackups backups;
  private final Findings findings = new Findings();
  private final Promptness promptness = new Promptness();
  private final ObjectNode levels = JsonNodeFactory.instance.objectNode();
  private int kills;

  WalletChaos(ChaosOptions options, ChaosCluster cluster, Path root) {
    this.options = options;
    this.cluster = cluster;
    this.root = root;
    this.plan = AgingPlan.of(options);
    this.waiting = new Waiting(options.patienceSeconds());
    this.nodes = new AgingNodes(cluster, waiting, findings);
    this.backups = new WalletBackups(options, cluster, root, findings);
  }

  Chaos.Result run() throws IOException, InterruptedException, Chaos.NotStarted {
    cluster.bucket().start(waiting);
    nodes.start();
    try (var load = new WalletLoad(options, cluster.places(), nodes::serves, findings);
        var witness = new WalletWitness(options, cluster.places(), nodes::serves, findings)) {
      try {
        load.openAccounts();
        witness.start();
        age(load);
        BackupName periodic = backups.awaitOne(witness);
        witness.stop();
        load.checkMoney("after the load");
        witness.checkView("after the load");
        if (!options.shippedSettings()) {
          waiting.require(
              "a pruning", () -> cluster.bucket().count().containsKey("markers/segment"));
        }
        restore();
        load.checkMoney("after the restore");
        witness.checkView("after the restore");
        backups.restore(periodic, witness);
      } catch (ExecutionException | IllegalStateException e) {
        findings.violation("the run ended early: " + e.getMessage());
      }
      return verdict(load, witness);
    }
  }

  private void age(WalletLoad load) throws IOException, InterruptedException, ExecutionException {
    Clock clock = new Clock(0);
    AgingSamples samples = new AgingSamples(root.resolve("samples.csv"), clock);
    ExecutorService sampler = Executors.newSingleThreadExecutor();
    try {
      load.start(clock, promptness);
      Future<?> sampling = sampler.submit(() -> sampleAll(samples, clock, load));
      int build = 0;
      do {
        build++;
        waiting.pass(build * plan.periodMillis() - clock.nowMillis());
        for (int node = 0; node < ELDER; node++) {
          samples.add(NODES, deploy(node, build));
        }
        if (build % 3 == 1) {
          waiting.pass((2 * build + 1) * plan.periodMillis() / 2 - clock.nowMillis());
          samples.add(NODES, Map.of("start/killed", kill(kills % ELDER, clock)));
        }
      } while (build + 1 < plan.builds() && clock.nowMillis() < plan.seconds() * 1_000L);
      if (plan.isFull() && build + 1 < plan.builds()) {
        findings.doubt("the time was up after " + build + " deployments");
      }
      sampling.get();
      if (options.shippedSettings()) {
        judgeWhileDataGrows(samples);
      } else {
        judge(samples);
      }
      samples.add(NODES, Map.of("start/elder", nodes.deploy(ELDER, build)));
      waiting.require("a second build to decide a withdrawal", () -> load.builds() > 1);
      load.stop();
    } finally {
      sampler.shutdownNow();
    }
  }

  private Map<String, Long> deploy(int node, int build) throws IOException, InterruptedException {
    long millis = nodes.deploy(node, build);
    String launch = nodes.ask(cluster.places().get(node), "launch").strip();
    return launch.isEmpty() ? Map.of() : Measure.ofStart(millis, Long.parseLong(launch));
  }

  private long kill(int node, Clock clock) throws IOException, InterruptedException {
    kills++;
    promptness.killBegins();
    long millis = nodes.kill(node);
    promptness.killEnds(clock.now());
    return millis;
  }

  /**
   * Takes a fixed number of samples, however slow the machine is, and returns that number. The
   * peaks lie between two samples, so that their connections do not count as a leak.
   */
  private long sampleAll(AgingSamples samples, Clock clock, WalletLoad load)
      throws IOException, InterruptedException, ExecutionException {
    long rounds = plan.seconds() * 1_000L / plan.sampleMillis();
    for (long round = 0; round < rounds; round++) {
      waiting.pass((2 * round + 1) * plan.sampleMillis() / 2 - clock.nowMillis());
      nodes.sample(samples);
      samples.add(ARCHIVE, cluster.bucket().count());
      samples.add("load", promptness.totals());
      if (round % 10 == 0) {
        load.peak();
      } else if (round % 10 == 9) {
        Files.writeString(
            root.resolve("classes-" + (round / 10) + ".txt"),
            nodes.ask(cluster.places().get(ELDER), "classes"));
      }
    }
    return rounds;
  }

  private void judgeWhileDataGrows(AgingSamples samples) {
    String elder = cluster.nodes().get(ELDER).toString();
    for (Measure measure : List.of(Measure.HEAP, Measure.THREADS, Measure.FILES)) {
      String name = elder + "." + measure.label();
      measure.judge(name, samples.of(elder, measure), plan.isFull(), findings);
      Measure.report(name, samples.of(elder, measure), levels);
    }
    DiskPlan.judge(cluster, samples, findings, levels);
  }

  private void judge(AgingSamples samples) {
    // In a short run, the other processes are too young to be compared.
    List<String> judged =
        cluster.nodes().stream().skip(plan.isFull() ? 0 : ELDER).map(ChaosNode::toString).toList();
    for (Measure measure : Measure.values()) {
      List<String> sources =
          switch (measure) {
            case HEAP, RESIDENT, THREADS, FILES, DISK, BOOKKEEPING -> judged;
            case OBJECTS, BUCKET -> List.of(ARCHIVE);
            case STATE -> List.of(); // The bases in the bucket show it.
            case SHARDED_HEAP -> List.of();
            case START -> List.of(NODES);
          };
      for (String source : sources) {
        String name = source + "." + measure.label();
        List<Long> series = samples.of(source, measure);
        if (measure != Measure.DISK) {
          measure.judge(name, series, plan.isFull(), findings);
        }
        Measure.report(name, series, levels);
      }
    }
    // The archiver's node takes further snapshots, and so keeps less log. That role moves.
    var disks =
        Measure.byRank(judged.stream().map(node -> samples.of(node, Measure.DISK)).toList());
    for (int rank = 0; rank < disks.size(); rank++) {
      String name = "rank" + (rank + 1) + "." + Measure.DISK.label();
      Measure.DISK.judge(name, disks.get(rank), plan.isFull(), findings);
      Measure.report(name, disks.get(rank), levels);
    }
  }

  /** Takes the steps of the manual, with a program that has none of the wallet's builds. */
  private void restore() throws IOException, InterruptedException {
    System.err.println("chaos: all nodes are killed, and a new cluster starts from the archive");
    NodeProcess asked = cluster.nodes().get(0).process();
    NodeClient client = new NodeClient();
    waiting.require(
        "a restore point",
        () -> client.post(asked, "/raft/restore-point").body().contains("\"point\":"));
    var restore = new Restore(options, cluster, root, findings);
    restore.replaceData(cluster.bucket().location(), "latest");
    backups.moveAside();
    restore.start();
    restore.resume(asked);
  }

  private Chaos.Result verdict(WalletLoad load, WalletWitness witness) throws IOException {
    ObjectNode line = nodes.verdict(options).put("kills", kills);
    promptness.report(line);
    load.report(line);
    witness.report(line);
    line.put("allLevelsJudged", plan.isFull() && !options.shippedSettings()).set("levels", levels);
    return Chaos.Result.of(findings, line);
  }
}
