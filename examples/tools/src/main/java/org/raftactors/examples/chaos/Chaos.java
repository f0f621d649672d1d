package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.raftactors.examples.process.Folders;
import org.raftactors.examples.process.NodeProcess;

/** One run: nodes, load, faults, healing, verdict. */
public final class Chaos {

  private static final int BAD_COMMAND_LINE = 64;
  private static final int NOBODY_KNOWS = 2;
  private static final long PROGRESS_MILLIS = 5_000;
  private static final long WARM_UP_MILLIS = 12_000;

  private final ChaosOptions options;
  private final ChaosCluster cluster;
  private final Waiting waiting;
  private final Findings findings = new Findings();
  private final Ranges ranges;

  /** Of each partition, the index of its last command when its replicas last agreed. */
  private final Map<Integer, Long> lastIndexes = new HashMap<>();

  private Chaos(ChaosOptions options, ChaosCluster cluster) {
    this.options = options;
    this.cluster = cluster;
    this.ranges = new Ranges(options.partitions());
    this.waiting = new Waiting(options.patienceSeconds());
  }

  /**
   * The result of a run.
   *
   * @param status for the process to end with: 0, 1 for a violation, 2 if nobody knows
   * @param line the figures
   * @param findings violations and reasons for doubt, for people
   */
  record Result(int status, ObjectNode line, List<String> findings) {

    static Result of(Findings findings, ObjectNode line) {
      int status =
          switch (findings.verdict()) {
            case PASSED -> 0;
            case VIOLATED -> 1;
            case INCONCLUSIVE -> NOBODY_KNOWS;
          };
      List<String> texts = new ArrayList<>(findings.violations());
      findings.doubts().forEach(text -> texts.add("inconclusive: " + text));
      return new Result(status, line, texts);
    }
  }

  /** Before there was any load: nothing is known. */
  static final class NotStarted extends Exception {
    private static final long serialVersionUID = 1L;

    NotStarted() {
      this("the nodes did not become ready; see their logs");
    }

    NotStarted(String reason) {
      super(reason);
    }
  }

  /**
   * Runs once.
   *
   * @param arguments see {@code --help}
   * @throws Exception if the nodes cannot even be started
   */
  public static void main(String[] arguments) throws Exception {
    if (List.of(arguments).contains("--help")) {
      System.out.print(ChaosOptions.help());
      return;
    }
    ChaosOptions options;
    try {
      Path script = Path.of(System.getProperty("chaos.node", "bin/chaos-node"));
      options = ChaosOptions.parse(script, arguments);
    } catch (IllegalArgumentException e) {
      System.err.println("chaos: " + e.getMessage() + " (--help shows what there is)");
      System.exit(BAD_COMMAND_LINE);
      return;
    }
    Result result;
    try {
      result = run(options);
    } catch (NotStarted e) {
      System.err.println("chaos: " + e.getMessage());
      System.exit(NOBODY_KNOWS);
      return;
    }
    System.out.println(result.line());
    System.out.flush();
    System.exit(result.status());
  }

  static Result run(ChaosOptions options) throws Exception {
    boolean temporary = options.dataDir().equals(ChaosOptions.NONE);
    Path root =
        temporary
            ? Files.createTempDirectory("raft-actors-chaos-")
            : Files.createDirectories(options.dataDir());
    System.err.println("chaos: --seed " + options.seed() + ", data and logs in " + root);
    ChaosCluster cluster = new ChaosCluster(options, root);
    // A hook, so that Ctrl-C leaves no process behind.
    Thread hook = new Thread(() -> close(cluster));
    Runtime.getRuntime().addShutdownHook(hook);
    Result result;
    try {
      result =
          switch (options.workload()) {
            case KV -> new Chaos(options, cluster).run();
            case JOURNAL -> new JournalChaos(options, cluster, root).run();
            case WALLET -> new WalletChaos(options, cluster, root).run();
            case BILLING -> new BillingChaos(options, cluster, root).run();
            case WAREHOUSE -> new WarehouseChaos(options, cluster, root).run();
          };
      result.findings().forEach(text -> System.err.println("chaos: " + text));
      if (result.status() != 0 || options.keep()) {
        keep(cluster);
      }
    } finally {
      close(cluster);
      Runtime.getRuntime().removeShutdownHook(hook);
    }
    if (result.status() != 0 || options.keep()) {
      System.err.println("chaos: data and logs of the nodes are in " + root);
    } else {
      Folders.delete(root);
    }
    return result;
  }

  /** A failure to keep the files must not cost the verdict. */
  private static void keep(ChaosCluster cluster) throws InterruptedException {
    for (ChaosNode node : cluster.nodes()) {
      try {
        node.keep();
      } catch (IOException e) {
        System.err.println("chaos: not all files of " + node + " could be kept: " + e);
      }
    }
  }

  private static void close(ChaosCluster cluster) {
    try {
      cluster.close();
    } catch (IOException e) {
      System.err.println("chaos: " + e);
    }
  }

  private Result run() throws Exception {
    cluster.startAll();
    if (!waiting.until("all nodes to be ready", cluster::allReady)) {
      throw new NotStarted();
    }
    cluster.expected().forEach(node -> ranges.saw(cluster.map(node)));
    List<Fault> faults = faults();
    Clock clock = new Clock(options.fullLoad() ? WARM_UP_MILLIS : 0);
    Waiting pausing = new Waiting(options.patienceSeconds(), new Pauses(options, clock)::left);
    try (Load load = new Load(cluster, clock, pausing);
        OnceLoad once = new OnceLoad(options, cluster, ranges, clock, pausing, findings);
        LeaderWatch watch = new LeaderWatch(cluster, clock);
        Strikes strikes = new Strikes(cluster, options.seed(), clock);
        Reshapes reshapes = new Reshapes(options, cluster, ranges, watch, clock, findings);
        Members members = new Members(cluster, options.seed(), clock, waiting)) {
      if (options.fullLoad()) {
        warmUp(clock, once, reshapes);
      }
      load.start(options.seed());
      once.start();
      strikes.schedule(faults);
      if (options.membersChange()) {
        members.start();
      }
      if (options.reshapes()) {
        reshapes.start(options.seed());
      }
      showProgress(clock, load, strikes, members);
      once.stop();
      awaitEnd(strikes, members, reshapes);
      if (!load.stop()) {
        findings.violation("a client still waits for an answer a minute after the load");
      }
      once.settle();
      long commands = heal(load);
      long additions = once.judgeValues();
      once.judgeStreams(lastIndexes, commands, load.placed());
      Recording recording =
          new Recording(
              options,
              load.history(),
              load.samples(),
              load.placed(),
              Stream.of(strikes.done(), members.done(), reshapes.done())
                  .flatMap(List::stream)
                  .sorted(Comparator.comparingLong(Strike::began))
                  .toList(),
              strikes.endedByThemselves(),
              watch.claims(),
              commands - additions);
      findings.violations(load.wrongAnswers());
      findings.doubts(load.problems());
      findings.doubts(strikes.problems());
      findings.doubts(members.problems());
      judgeNodes(load, once.figures());
      once.judgeSessions(recording.strikes());
      reshapes.count(once.figures());
      return judge(recording, commands, once.figures().put("sleeps", sleeps(watch)));
    }
  }

  /** The first seconds of full load go to compilers, and no change of partitions gets through. */
  private void warmUp(Clock clock, OnceLoad once, Reshapes reshapes) throws InterruptedException {
    if (options.reshapes()) {
      reshapes.stopBalancing();
    }
    once.flood();
    waiting.pass(-clock.nowMillis());
  }

  private List<Fault> faults() {
    long millis = options.seconds() * 1_000L;
    return options.reshapesUnderFullLoad()
        ? FaultSchedule.drawSpaced(options.seed(), options.places(), options.faults(), millis)
        : FaultSchedule.draw(options.seed(), options.places(), options.faults(), millis);
  }

  private void awaitEnd(Strikes strikes, Members members, Reshapes reshapes)
      throws InterruptedException {
    reshapes.stop();
    if (!strikes.awaitEnd(waiting)) {
      findings.doubt("a fault did not come to its end");
    }
    String unfinished = members.awaitEnd();
    if (!unfinished.isEmpty()) {
      findings.violation(late("the last fault a change of members is not over: " + unfinished));
    }
    if (options.reshapes()) {
      reshapes.awaitEnd();
    }
  }

  private int sleeps(LeaderWatch watch) {
    if (options.sleep() && watch.sleeps() == 0) {
      findings.doubt("no partition was seen asleep");
    }
    return watch.sleeps();
  }

  /** Returns when the time of the load is up. */
  private void showProgress(Clock clock, Load load, Strikes strikes, Members members)
      throws InterruptedException {
    while (clock.nowMillis() < options.seconds() * 1_000L) {
      waiting.pass(Math.min(PROGRESS_MILLIS, options.seconds() * 1_000L - clock.nowMillis()));
      System.err.printf(
          Locale.ROOT,
          "chaos: %d of %d s, %d operations succeeded %s %s%n",
          clock.nowMillis() / 1_000,
          options.seconds(),
          load.succeeded(),
          strikes.underWay(),
          members.underWay());
    }
  }

  /** The logs come last, so that they include the last faults of the network. */
  private void judgeNodes(Load load, ObjectNode figures) throws IOException, InterruptedException {
    if (options.faults().contains(Fault.Kind.CUT)) {
      figures.put("healingMs", Healing.judge(cluster, waiting, findings, load.placed()));
    }
    judgeFiles(figures);
  }

  /** Judges the nodes' state stores and logs. */
  private void judgeFiles(ObjectNode figures) throws IOException, InterruptedException {
    if (options.onDisk()) {
      figures.put("valuesOnDisk", new RowJudge(cluster, waiting, findings).judge());
    }
    for (ChaosNode node : cluster.nodes()) {
      for (NodeProcess process : node.processes()) {
        findings.violations(
            NodeLogs.alarms(
                process.id(),
                NodeLogs.lines(process),
                node.soundLines(),
                options.onDisk() && node.isStruck()));
      }
    }
    if (options.snapshots() == ChaosOptions.Snapshots.EAGER && cluster.snapshots() == 0) {
      findings.doubt("not one snapshot was taken");
    }
  }

  /**
   * Everything must come back, agree, and still be there after all nodes were killed at once.
   * Returns how many commands the replicas have applied.
   */
  private long heal(Load load) throws Exception {
    System.err.println("chaos: healing, then all nodes are killed and started again");
    if (!waiting.until("all nodes to be ready", cluster::allReady)) {
      findings.violation(late("the last fault not all nodes are ready"));
    }
    long before = agreement();
    cluster.restartAll();
    if (!waiting.until("all nodes to be ready", cluster::allReady)) {
      findings.violation(late("a restart of all nodes not all of them are ready"));
    } else if (!load.readAll()) {
      findings.violation(late("a restart of all nodes a read is not answered"));
    }
    long after = agreement();
    if (before != after) {
      findings.violation(
          "there were %d commands before all nodes were restarted, %d afterwards"
              .formatted(before, after));
    }
    return after;
  }

  private String late(String what) {
    return options.patienceSeconds() + " s after " + what;
  }

  private long agreement() throws InterruptedException {
    long commands = 0;
    for (int asked : ranges.partitions()) {
      Set<JsonNode> digests =
          waiting
              .value(
                  "the replicas of partition " + asked + " to agree",
                  () -> Optional.of(cluster.digests(asked)).filter(all -> all.size() == 1))
              .orElseGet(() -> cluster.digests(asked));
      findings.replicas(asked, digests);
      JsonNode digest = digests.iterator().next();
      commands += digest.path("commands").asLong();
      lastIndexes.put(asked, digest.path("lastCommandIndex").asLong());
    }
    return commands;
  }

  private static String damage(Recording run) {
    return String.join(
        "; ",
        run.strikes().stream()
            .filter(strike -> strike.fault().kind() == Fault.Kind.DAMAGE)
            .map(strike -> strike.effect().text())
            .toList());
  }

  private Result judge(Recording run, long commands, ObjectNode more) throws IOException {
    Judge.judge(run, findings);
    Judge.levels(run, findings);
    ranges.judge(run.placed(), findings);
    Findings.Verdict verdict = findings.verdict();
    long took = run.strikes().stream().filter(strike -> strike.effect().took()).count();
    ObjectNode line =
        JsonNodeFactory.instance
            .objectNode()
            .put("verdict", verdict.name().toLowerCase(Locale.ROOT))
            .put("seed", options.seed())
            .put("nodes", options.nodes())
            .put("seconds", options.seconds())
            .put("operations", run.history().size())
            .put("violations", findings.violations().size())
            .put("unknown", run.count(Sample.Outcome.UNKNOWN) + run.count(Sample.Outcome.LOST))
            .put("slowestMs", run.slowestMillis())
            .put("succeeded", run.count(Sample.Outcome.SUCCEEDED))
            .put("refused", run.count(Sample.Outcome.REFUSED))
            .put("notSent", run.count(Sample.Outcome.NOT_SENT))
            .put("keys", run.keys())
            .put("commands", commands)
            .put("faults", run.strikes().size())
            .put("faultsInEffect", took)
            .put("elections", run.elections())
            .put("endedByThemselves", run.ended().size())
            .put("snapshots", cluster.snapshots())
            .put("snapshotsSent", cluster.snapshotsSent())
            .put("damage", damage(run))
            .put("filesPutBack", cluster.nodes().stream().mapToInt(ChaosNode::filesPutBack).sum())
            .put("losses", String.join("; ", cluster.losses()))
            .put("leaseReads", run.reads(Level.Kind.LEASE))
            .put("atLeastReads", run.reads(Level.Kind.AT_LEAST))
            .put("staleReads", run.reads(Level.Kind.STALE));
    line.setAll(more);
    if (!options.report().equals(ChaosOptions.NONE)) {
      Files.writeString(options.report(), new Report(run, findings, line).html());
    }
    return Result.of(findings, line);
  }
}
