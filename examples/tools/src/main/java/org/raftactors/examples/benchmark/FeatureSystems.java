package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.examples.ProgramOptions;
import org.raftactors.examples.process.Folders;
import org.raftactors.examples.service.Host;
import org.raftactors.examples.service.Service;
import org.raftactors.examples.service.SpringService;
import org.raftactors.examples.service.Starter;
import org.raftactors.examples.service.StarterService;

/**
 * Starts and stops the systems of the table of features, and knows what each of them has been
 * given. One thread uses it, and a shutdown hook may close it at any time.
 */
class FeatureSystems {

  /** Throws if it fails. */
  interface Step {
    void run() throws Exception;
  }

  private static final class Running {
    final Map<String, Object> notes = new HashMap<>();
    final Map<String, Step> audits = new LinkedHashMap<>();
    volatile Runnable end = () -> {};
    Supplier<List<Long>> pids = List::of;
    @Nullable Object handle;
  }

  private static final int NODES = 3;
  private static final int SMOKE_DIVISOR = 100;
  private static final int SMOKE_MILLIS = 100;
  private static final int HTTP_ACCOUNTS = 5_000;
  private static final String ONE_PARTITION = "-Draft-actors.node.partitions=1";

  private final Options options;
  private final Path root;
  private final Map<Rig, Running> running = new ConcurrentHashMap<>();
  private final Map<Rig, Exception> unstartable = new EnumMap<>(Rig.class);
  private long preparingNanos;

  FeatureSystems(Options options, Path root) {
    this.options = options;
    this.root = root;
  }

  Options options() {
    return options;
  }

  Path root() {
    return root;
  }

  /** The length of an ordinary turn. */
  int millis() {
    return options.features().smoke() ? SMOKE_MILLIS : options.measureSeconds() * 1_000;
  }

  /** Returns a number of keys, rows or events, which is smaller in a smoke run. */
  int sized(int count) {
    return options.features().smoke() ? Math.ceilDiv(count, SMOKE_DIVISOR) : count;
  }

  int accounts() {
    return sized(options.wallet().accounts());
  }

  FeatureCluster cluster(Rig rig) {
    return handle(rig, FeatureCluster.class);
  }

  Service service(Rig rig) {
    return handle(rig, Service.class);
  }

  PostgresServers postgres() {
    return handle(Rig.POSTGRES, PostgresServers.class);
  }

  private <T> T handle(Rig rig, Class<T> type) {
    return type.cast(Objects.requireNonNull(of(rig).handle));
  }

  private Running of(Rig rig) {
    return Objects.requireNonNull(running.get(rig), () -> "the side does not name " + rig);
  }

  /** Returns what is noted about a system, which is forgotten when the system stops. */
  Map<String, Object> notes(Rig rig) {
    return of(rig).notes;
  }

  /** Prepares something in a system, unless that has been done since its start. */
  void once(Rig rig, String name, Step step) throws Exception {
    if (notes(rig).putIfAbsent("once " + name, true) == null) {
      long start = loadClock();
      step.run();
      preparingNanos += loadClock() - start;
    }
  }

  /** Returns a time in nanoseconds that stands still while a system starts or is prepared. */
  long loadClock() {
    return System.nanoTime() - preparingNanos;
  }

  /** Has some money counted after the present group of rows. */
  void auditLater(Rig rig, String name, Step audit) {
    of(rig).audits.put(ProgramOptions.wordOf(rig) + " " + name, audit);
  }

  Map<String, Step> takeAudits() {
    Map<String, Step> all = new LinkedHashMap<>();
    for (Running each : running.values()) {
      all.putAll(each.audits);
      each.audits.clear();
    }
    return all;
  }

  /** Returns the process ids of a system's JVMs, if it runs. */
  List<Long> jvms(Rig rig) {
    Running it = running.get(rig);
    return it == null ? List.of() : it.pids.get();
  }

  double compilerSeconds(Rig rig) {
    return jvms(rig).stream().mapToDouble(Machine::compilerSeconds).sum();
  }

  double cpuSeconds() throws IOException {
    double sum = 0;
    for (Running each : running.values()) {
      for (long pid : each.pids.get()) {
        sum += Machine.cpuSeconds(pid);
      }
    }
    return sum;
  }

  /** Starts a system unless it runs. One that has failed to start is not tried again. */
  void start(Rig rig) throws Exception {
    if (unstartable.containsKey(rig)) {
      throw unstartable.get(rig);
    } else if (running.containsKey(rig)) {
      return;
    }
    System.err.println("benchmark: starting " + ProgramOptions.wordOf(rig));
    Running it = new Running();
    running.put(rig, it);
    long start = loadClock();
    try {
      it.handle =
          switch (rig) {
            case NODES -> cluster(it, FeatureServer.class, NODES, kind(FeatureServer.Kind.WALLET));
            case SIZED -> cluster(it, FeatureServer.class, NODES, kind(FeatureServer.Kind.LEDGER));
            case GROUP -> cluster(it, FeatureServer.class, NODES, kind(FeatureServer.Kind.GROUP));
            case VIEWED -> cluster(it, FeatureServer.class, NODES, kind(FeatureServer.Kind.VIEWED));
            case SEARCHED -> cluster(it, ViewServer.class, NODES, ONE_PARTITION);
            case REMOTE -> remoteClient(it);
            case JOURNAL ->
                cluster(
                    it,
                    JournalServer.class,
                    NODES,
                    "-Draft-actors.node.cluster-kind=journal",
                    "-Draft-actors.node.bootstrap=on");
            case JDBC -> jdbcJournal(it);
            case STARTER, SPRING -> service(it, rig);
            case POSTGRES -> postgres(it);
          };
    } catch (IOException | RuntimeException e) {
      unstartable.put(rig, e);
      stop(rig);
      throw e;
    }
    preparingNanos += loadClock() - start;
  }

  String[] kind(FeatureServer.Kind kind) {
    return new String[] {
      "-D" + FeatureServer.KIND + "=" + kind,
      "-D" + WalletServer.ACCOUNTS + "=" + accounts(),
      ONE_PARTITION
    };
  }

  /** Returns processes whose silence fails a row soon enough for the other rows to follow. */
  StateNodes newNodes() {
    return new StateNodes(options, root, 120 + 80 * options.measureSeconds());
  }

  private FeatureCluster cluster(Running it, Class<?> program, int count, String... jvm)
      throws Exception {
    StateNodes nodes = newNodes();
    it.end = nodes::kill;
    it.pids = nodes::pids;
    nodes.create(program, true, count, 1, jvm);
    return new FeatureCluster(nodes, accounts());
  }

  private FeatureCluster remoteClient(Running it) throws Exception {
    start(Rig.NODES);
    FeatureCluster cluster = cluster(Rig.NODES);
    String kind = "-D" + FeatureServer.KIND + "=" + FeatureServer.Kind.REMOTE;
    String nodes = "-D" + FeatureServer.NODES + "=" + String.join(",", cluster.nodes().seeds());
    return cluster.withCallers(cluster(it, FeatureServer.class, 1, kind, nodes).nodes());
  }

  private FeatureCluster jdbcJournal(Running it) throws Exception {
    start(Rig.POSTGRES);
    once(
        Rig.POSTGRES,
        "journal",
        () -> postgres().runResource("/schema/postgres/postgres-create-schema.sql"));
    // Only this user can read the file, whereas everybody could read the password in an argument.
    Path file = Files.createTempFile(root, "jdbc", ".options");
    Files.writeString(file, "-D" + JournalServer.JDBC_URL + "=" + postgres().jdbcUrl());
    return cluster(it, JournalServer.class, 1, "@" + file);
  }

  private Service service(Running it, Rig rig) throws Exception {
    Starter own = options.service().starters().getFirst();
    List<String> jvm = Stream.concat(Stream.of(ONE_PARTITION), own.jvm().stream()).toList();
    Starter shipped = new Starter(ProgramOptions.wordOf(rig), own.checkout(), jvm);
    Path home = Files.createTempDirectory(root, "http-");
    Service service =
        rig == Rig.SPRING
            ? new SpringService(shipped, NODES, sized(HTTP_ACCOUNTS), home)
            : new StarterService(
                shipped, Collections.nCopies(NODES, Host.LOCAL), sized(HTTP_ACCOUNTS), home);
    it.end = service::close;
    service.start();
    it.pids = () -> service.nodes().stream().map(node -> node.process().pid()).toList();
    service.openAccounts();
    return service;
  }

  private PostgresServers postgres(Running it) throws Exception {
    Path programs =
        PostgresServers.find(options.wallet().postgres())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "PostgreSQL and pgbench were not found. Install them, or name their"
                            + " directory with --postgres."));
    if (Files.exists(root.resolve("postgres"))) {
      Folders.delete(root.resolve("postgres"));
    }
    PostgresServers servers = new PostgresServers(programs, root);
    it.end = servers::stop;
    servers.start();
    return servers;
  }

  /** Stops a system if it runs, and before it the systems that are its clients. */
  void stop(Rig rig) {
    if (rig == Rig.NODES) {
      stop(Rig.REMOTE);
    } else if (rig == Rig.POSTGRES) {
      stop(Rig.JDBC);
    }
    Running it = running.remove(rig);
    if (it != null) {
      it.end.run();
    }
  }

  void close() {
    List.of(Rig.values()).forEach(this::stop);
  }
}
