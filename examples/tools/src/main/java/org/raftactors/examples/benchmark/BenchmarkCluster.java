package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ThrowAwayCa;

/** The three nodes, as the launcher sees them. */
final class BenchmarkCluster implements AutoCloseable {

  private static final int NODES = 3;

  /** A restart is measured with the whole log, unless the command line says otherwise. */
  private static final List<String> WITHOUT_SNAPSHOTS =
      List.of(
          "-Draft-actors.partition.snapshot-after-entries=1000000000",
          "-Draft-actors.partition.snapshot-after-bytes=1TiB");

  /** Longest wait for the nodes. */
  private static final int SECONDS = 300;

  /** The end of a wait. */
  private record Until(String what, long end) {

    Until(String what) {
      this(what, System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS));
    }

    void pause(long millis) throws InterruptedException {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(SECONDS + " s were not enough until " + what);
      }
      TimeUnit.MILLISECONDS.sleep(millis);
    }
  }

  /**
   * A node's report about itself.
   *
   * @param replica the id of its replicas
   * @param leads number of partitions that it leads
   * @param applied number of commands that it has applied
   * @param sum a checksum over them
   */
  record Status(String replica, int leads, long applied, String sum) {
    static Status of(List<String> words) {
      return new Status(
          words.get(1), Integer.parseInt(words.get(2)), Long.parseLong(words.get(3)), words.get(4));
    }
  }

  private final Options options;
  private final Path root;
  private final Class<?> program;
  private final NodeLauncher launcher;
  private final List<ServerProcess> nodes = new ArrayList<>();
  private @Nullable ServerProcess loader;
  private int httpPort;

  BenchmarkCluster(Options options, Path root) throws IOException {
    this(
        options,
        root,
        options.scenario().isElastic() ? ElasticServer.class : BenchmarkServer.class);
  }

  BenchmarkCluster(Options options, Path root, Class<?> program) throws IOException {
    this.options = options;
    this.program = program;
    this.root = root;
    this.launcher = new NodeLauncher(root, NODES, options.partitions());
    if (options.tls()) {
      issueCertificates();
    }
    for (int i = 1; i <= NODES; i++) {
      nodes.add(start(i));
    }
  }

  private void issueCertificates() throws IOException {
    try {
      ThrowAwayCa ca = new ThrowAwayCa(root);
      for (int i = 1; i <= NODES + 1; i++) {
        ca.issue("n" + i);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("no certificates could be made in " + root, e);
    }
  }

  private ServerProcess start(int i) throws IOException {
    List<String> jvm = new ArrayList<>();
    if (options.scenario() == Scenario.RESTART) {
      jvm.addAll(WITHOUT_SNAPSHOTS);
    }
    if (options.classArchive()) {
      Path archive = root.resolve("classes.jsa"); // the first node writes it for all
      if (Files.exists(archive)) {
        jvm.add("-XX:SharedArchiveFile=" + archive);
      } else if (i == 1) {
        jvm.add("-XX:ArchiveClassesAtExit=" + archive);
      }
    }
    jvm.addAll(clientOptions(i));
    if (options.scenario() != Scenario.IDLE
        && options.scenario() != Scenario.SLEEP
        && !options.scenario().isElastic()) {
      // These scenarios gather the leaders of all partitions on the first node.
      jvm.add("-Draft-actors.node.eager-partitions=" + options.partitions());
      jvm.add("-Draft-actors.leader-balancing.enabled=off");
    }
    jvm.add("-Draft-actors.node.describe-timeout=20s"); // a thousand replicas may start at once
    if (i > NODES) {
      jvm.add("-Draft-actors.node.join=on");
    }
    jvm.addAll(options.jvm());
    return (i > NODES ? launcher.withFurtherNode() : launcher)
        .start(i, jvm, program, options.keys(), options.mode().name(), options.applyMicros());
  }

  /** Returns the options that a process needs for a client, with the certificate of node i. */
  private List<String> clientOptions(int i) {
    List<String> jvm = new ArrayList<>();
    if (options.tls()) {
      jvm.add("-Draft-actors.security.tls.ca=" + root.resolve("ca.crt"));
      jvm.add("-Draft-actors.security.tls.certificate=" + root.resolve("n" + i + ".crt"));
      jvm.add("-Draft-actors.security.tls.key=" + root.resolve("n" + i + ".key"));
    }
    if (options.mode() != Mode.HTTP) { // the library's default, not that of the service
      jvm.add("-Draft-actors.node.client.linger=auto");
    }
    return jvm;
  }

  /** Starts a fourth node. */
  ServerProcess join() throws IOException {
    nodes.add(start(NODES + 1));
    return nodes.get(NODES);
  }

  /** A process that loads the first node over HTTP. */
  private ServerProcess startLoader() throws IOException, InterruptedException {
    ServerProcess started =
        ServerProcess.java(
            "loader",
            root.resolve("loader.log"),
            Stream.concat(
                    Stream.of("-Xmx512m"),
                    options.jvm().stream().filter(each -> each.startsWith("-XX:")))
                .toList(),
            HttpLoader.class,
            List.of(Integer.toString(httpPort)));
    started.await("ready", 60);
    return started;
  }

  private ServerProcess startRemote() throws IOException, InterruptedException {
    List<String> jvm = clientOptions(NODES + 1);
    String seeds = String.join(",", launcher.seeds());
    jvm.addAll(options.jvm());
    ServerProcess started =
        ServerProcess.java(
            "remote", root.resolve("remote.log"), jvm, RemoteLoader.class, List.of(seeds));
    loader = started; // It must be stopped even if it never becomes ready.
    started.await("ready", SECONDS);
    return started;
  }

  /** The process that makes the load of the command line's mode. */
  ServerProcess generator() throws IOException, InterruptedException {
    return generator(options.mode());
  }

  /** The process that makes the load of a mode. A run has at most one besides the nodes. */
  ServerProcess generator(Mode mode) throws IOException, InterruptedException {
    if (mode != Mode.HTTP && mode != Mode.REMOTE) {
      return nodes.get(mode == Mode.FOLLOWER || mode == Mode.MESSAGES ? 1 : 0);
    }
    ServerProcess running = loader;
    if (running == null) {
      running = mode == Mode.HTTP ? startLoader() : startRemote();
      loader = running;
    }
    return running;
  }

  /** Kills the first node, on which leaders are gathered. */
  void killFirst() throws InterruptedException {
    nodes.get(0).kill();
  }

  /** Those that live after that. */
  List<ServerProcess> survivors() {
    return nodes.subList(1, NODES);
  }

  /** Kills the last node. */
  void killLast() throws InterruptedException {
    nodes.get(NODES - 1).kill();
  }

  /** Stops all nodes as an operator does. */
  void stopAll() throws InterruptedException {
    nodes.forEach(node -> node.send("stop"));
    for (ServerProcess node : nodes) {
      node.await("stopped", 120);
      node.stop();
    }
  }

  /** Starts all nodes again. */
  void startAll() throws IOException {
    for (int i = 1; i <= NODES; i++) {
      nodes.set(i - 1, start(i));
    }
  }

  /**
   * Starts the last node again, and waits until it has applied what another had when it started.
   *
   * @return seconds
   */
  double startLastAgain() throws IOException, InterruptedException {
    long start = System.nanoTime();
    long wanted = status(nodes.get(NODES - 2)).applied();
    ServerProcess last = start(NODES);
    nodes.set(NODES - 1, last);
    last.await("ready", SECONDS);
    Until applied = new Until("the third node has applied what it missed");
    while (status(last).applied() < wanted) {
      applied.pause(20);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /** Starts the first node again, which was killed. */
  void startFirstAgain() throws IOException, InterruptedException {
    ServerProcess first = start(1);
    nodes.set(0, first);
    first.await("ready", SECONDS);
  }

  /**
   * Waits until all nodes have applied so much.
   *
   * @return milliseconds since the start
   */
  double awaitApplied(long wanted, long start) throws InterruptedException {
    Until all = new Until("all nodes have applied " + wanted + " commands");
    while (statuses().stream().anyMatch(status -> status.applied() < wanted)) {
      all.pause(20);
    }
    return (System.nanoTime() - start) / 1e6;
  }

  /** Waits until every partition has a leader on one of these nodes. */
  void awaitLeaders(List<ServerProcess> among) throws InterruptedException {
    awaitCount("every partition has a leader", "leaders", among, options.partitions(), slowPace());
  }

  void awaitSleep() throws InterruptedException {
    awaitCount("every replica sleeps", "sleepers", nodes, NODES * options.partitions(), slowPace());
  }

  /** Waits until a survivor has woken its first replica. */
  void awaitDetection() throws InterruptedException {
    awaitCount("a replica wakes", "awake", survivors(), 1, 20);
  }

  /** Milliseconds between two questions that look at all partitions. */
  private long slowPace() {
    return 100L + options.partitions() / 50;
  }

  private void awaitCount(
      String what, String question, List<ServerProcess> among, int wanted, long pause)
      throws InterruptedException {
    Until all = new Until(what);
    while (true) {
      int count = 0;
      for (ServerProcess node : among) {
        count += Integer.parseInt(node.ask(question, question, 60).get(1));
      }
      if (count >= wanted) {
        return;
      }
      all.pause(pause);
    }
  }

  /** Has the first node's {@link PartitionWriter} write. */
  PartitionWriter.Outcome write(PartitionWriter.Among among, int count, int window, int seconds)
      throws InterruptedException {
    String command = "write " + among + " " + count + " " + window + " " + seconds;
    return PartitionWriter.Outcome.parse(
        nodes.get(0).ask(command, "written", SECONDS + seconds + count / 10));
  }

  /** Bytes that each node has on disk, in MiB: its log, and its snapshots. */
  List<Long> diskMib() throws IOException {
    List<Long> all = new ArrayList<>();
    for (int i = 1; i <= NODES; i++) {
      all.add(Machine.diskMib(root.resolve("n" + i)));
    }
    return all;
  }

  List<ServerProcess> nodes() {
    return nodes;
  }

  /** Waits until all nodes run; returns their election timeout in milliseconds. */
  long awaitReady() throws InterruptedException {
    long electionTimeout = 0;
    for (ServerProcess node : nodes) {
      List<String> words = node.await("ready", SECONDS);
      electionTimeout = Long.parseLong(words.get(1));
      httpPort = node.equals(nodes.get(0)) ? Integer.parseInt(words.get(2)) : httpPort;
    }
    return electionTimeout;
  }

  /** Counters of each node; zeros for one that is not there. */
  List<Figures> figures() throws InterruptedException {
    List<Figures> all = new ArrayList<>();
    for (ServerProcess node : nodes) {
      all.add(
          node.isAlive()
              ? Figures.parse(node.ask("figures", "figures", 60))
              : new Figures(0, 0, 0, 0));
    }
    return all;
  }

  /** Bytes that each node has caused to be written to disk; -1 of one that is not there. */
  List<Long> writtenBytes() throws IOException {
    List<Long> all = new ArrayList<>();
    for (ServerProcess node : nodes) {
      all.add(Machine.writtenBytes(node.pid()));
    }
    return all;
  }

  /** Memory of each node, in MiB. */
  List<Long> residentMib() throws IOException {
    List<Long> all = new ArrayList<>();
    for (ServerProcess node : nodes) {
      all.add(Machine.residentMib(node.pid()));
    }
    return all;
  }

  /** Threads of each node. */
  List<Long> threads() throws IOException {
    List<Long> all = new ArrayList<>();
    for (ServerProcess node : nodes) {
      all.add(Machine.threads(node.pid()));
    }
    return all;
  }

  List<Status> statuses() throws InterruptedException {
    List<Status> statuses = new ArrayList<>();
    for (ServerProcess node : nodes) {
      statuses.add(status(node));
    }
    return statuses;
  }

  private static Status status(ServerProcess node) throws InterruptedException {
    return Status.of(node.ask("status", "status", 60));
  }

  /** Waits until the first node leads every partition, and sees to it. */
  List<Status> gatherLeaders() throws InterruptedException {
    Until gathered = new Until("the first node leads all partitions");
    while (true) {
      List<Status> statuses = statuses();
      if (statuses.get(0).leads() == options.partitions()
          && statuses.stream().mapToInt(Status::leads).sum() == options.partitions()) {
        return statuses;
      }
      for (ServerProcess node : nodes.subList(1, NODES)) {
        node.ask("gather " + statuses.get(0).replica(), "gathered", SECONDS);
      }
      gathered.pause(20);
    }
  }

  /** Waits, not for ever, until all replicas have applied the same; whether they have. */
  boolean replicasAgree() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      List<Status> all = statuses();
      boolean sameCount = all.stream().mapToLong(Status::applied).distinct().count() == 1;
      boolean sameSum = all.stream().map(Status::sum).distinct().count() == 1;
      if (sameCount && sameSum) {
        return true;
      }
      if (sameCount || System.nanoTime() > end) {
        System.err.println("benchmark: the replicas do not agree: " + all);
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  List<Double> cpuSecondsOfEach() throws IOException {
    List<Double> all = new ArrayList<>();
    for (ServerProcess node : nodes) {
      all.add(!node.isAlive() ? 0 : Machine.cpuSeconds(node.pid()));
    }
    return all;
  }

  double cpuSeconds() throws IOException {
    double sum = 0;
    for (double each : cpuSecondsOfEach()) {
      sum += each;
    }
    ServerProcess running = loader;
    return running == null ? sum : sum + Machine.cpuSeconds(running.pid());
  }

  @Override
  public void close() {
    nodes.forEach(ServerProcess::stop);
    ServerProcess running = loader;
    if (running != null) {
      running.stop();
    }
  }
}
