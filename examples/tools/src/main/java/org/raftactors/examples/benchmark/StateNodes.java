package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.raftactors.examples.process.Folders;

/** The processes of one cluster at a time, which answer each command with figures. */
final class StateNodes {

  private static final int PATIENCE_SECONDS = 3_600;

  /** A node is at rest if it writes at most {@link #REST_BYTES} in this time. */
  private static final int REST_SECONDS = 3;

  private static final int REST_BYTES = 1 << 20;

  private final ObjectMapper json = new ObjectMapper();
  private final Options options;
  private final Path root;
  private final int patienceSeconds;
  private final List<ServerProcess> processes = new CopyOnWriteArrayList<>();
  private List<String> jvm = List.of();
  private Class<?> program = StateServer.class;
  private NodeLauncher launcher;

  StateNodes(Options options, Path root) {
    this(options, root, PATIENCE_SECONDS);
  }

  StateNodes(Options options, Path root, int patienceSeconds) {
    this.patienceSeconds = patienceSeconds;
    this.options = options;
    this.root = root;
    this.launcher = new NodeLauncher(root, 0, 0);
  }

  /**
   * Replaces the present cluster by a new cluster, and waits until that is ready.
   *
   * @param more options of the JVMs, which win over the options of the command line
   */
  void create(boolean onDisk, int nodes, int partitionCount, String... more) throws Exception {
    create(StateServer.class, onDisk, nodes, partitionCount, more);
  }

  /** The same with another program in each process. */
  void create(Class<?> main, boolean onDisk, int nodes, int partitionCount, String... more)
      throws Exception {
    prepare(main, onDisk, nodes, partitionCount, more);
    start();
  }

  /** The same without the start. */
  void prepare(Class<?> main, boolean onDisk, int nodes, int partitionCount, String... more)
      throws IOException {
    kill();
    program = main;
    if (!launcher.home().equals(root) && !options.keep()) {
      Folders.delete(launcher.home());
    }
    Path home = Files.createTempDirectory(root, onDisk ? "disk-" : "heap-");
    launcher = new NodeLauncher(home, nodes, partitionCount);
    jvm = new ArrayList<>(options.jvm());
    jvm.add("-Draft-actors.node.cluster-kind=" + (onDisk ? "disk" : ""));
    jvm.addAll(List.of(more));
  }

  List<Path> dataDirectories() {
    return IntStream.rangeClosed(1, launcher.ports().size())
        .mapToObj(i -> launcher.home().resolve("n" + i))
        .toList();
  }

  List<String> seeds() {
    return launcher.seeds();
  }

  List<Long> pids() {
    return processes.stream().map(ServerProcess::pid).toList();
  }

  void start() throws IOException, InterruptedException {
    for (int i = 1; i <= launcher.ports().size(); i++) {
      processes.add(launcher.start(i, jvm, program));
    }
    for (ServerProcess process : processes) {
      processes.forEach(process::failWith);
      process.await("ready", patienceSeconds);
    }
  }

  /** Stops the only node cleanly, and returns the milliseconds until it answers again. */
  long restart() throws IOException, InterruptedException {
    ask("stop");
    kill();
    long launched = System.nanoTime();
    start();
    ask("answer");
    return (System.nanoTime() - launched) / 1_000_000;
  }

  /** Has the first node obey a command of its program, and returns its figures. */
  ObjectNode ask(Object... words) throws IOException, InterruptedException {
    return askOne(0, List.of(words));
  }

  ObjectNode askOne(int index, List<?> words) throws IOException, InterruptedException {
    ServerProcess process = processes.get(index);
    process.send(words.stream().map(String::valueOf).collect(Collectors.joining(" ")));
    return (ObjectNode) json.readTree(process.awaitText("done", patienceSeconds));
  }

  /**
   * Waits until the first node has ended its compactions and snapshots, and returns the seconds.
   */
  long awaitRest() throws IOException, InterruptedException {
    long pid = processes.get(0).pid();
    long seconds = 0;
    long before;
    do {
      before = Machine.writtenBytes(pid);
      TimeUnit.SECONDS.sleep(REST_SECONDS);
      seconds += REST_SECONDS;
    } while (Machine.writtenBytes(pid) - before > REST_BYTES && seconds < PATIENCE_SECONDS);
    return seconds;
  }

  /** Has all nodes obey their commands at the same time, and returns their figures. */
  List<JsonNode> askEach(IntFunction<List<?>> words) throws IOException, InterruptedException {
    for (int i = 0; i < processes.size(); i++) {
      processes
          .get(i)
          .send(words.apply(i).stream().map(String::valueOf).collect(Collectors.joining(" ")));
    }
    List<JsonNode> answers = new ArrayList<>();
    for (ServerProcess process : processes) {
      answers.add(json.readTree(process.awaitText("done", patienceSeconds)));
    }
    return answers;
  }

  double cpuSeconds() throws IOException {
    double sum = 0;
    for (ServerProcess process : processes) {
      sum += Machine.cpuSeconds(process.pid());
    }
    return sum;
  }

  long peakResidentMib() throws IOException {
    return Machine.peakResidentMib(processes.get(0).pid());
  }

  /** The size of a folder of the first node, or of all its files for an empty name. */
  long diskMib(String folder) throws IOException {
    return Machine.diskMib(launcher.home().resolve("n1").resolve(folder));
  }

  long freeMib() throws IOException {
    return Files.getFileStore(root).getUsableSpace() >> 20;
  }

  void kill() {
    processes.forEach(ServerProcess::stop);
    processes.clear();
  }
}
