package org.raftactors.examples.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.TestCluster.HOST;
import static org.raftactors.examples.process.TestCluster.awaiting;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The JVM's archive of the classes that a node loads. The process tests start some fifty nodes, and
 * a start is mostly loading of classes: with the archive it takes little more than half the work.
 */
public final class SharedClasses {

  private static final Path SCRIPT = Path.of("bin", "kv-node");
  private static final Path ROOT = Path.of("target", "process-tests", "SharedClasses");

  private SharedClasses() {}

  /**
   * Makes the archive, unless there is one of these jars. Other JVMs with tests wait for it.
   *
   * @throws IOException if files cannot be written
   * @throws InterruptedException if the waiting for the node is interrupted
   */
  public static synchronized void prepare() throws IOException, InterruptedException {
    Files.createDirectories(ROOT.getParent());
    try (FileChannel turn = FileChannel.open(ROOT.resolveSibling("archive.lock"), CREATE, WRITE)) {
      turn.lock();
      Path archive = NodeProcess.classArchive(SCRIPT);
      if (archive.toFile().lastModified() <= newestJarMillis()) {
        make(archive);
      }
    }
  }

  /**
   * Makes the archive if need be, and returns the options for a JVM that a script of bin starts.
   */
  public static String options() throws IOException, InterruptedException {
    prepare();
    return NodeProcess.SHORT_LIVED
        + " -XX:SharedArchiveFile="
        + NodeProcess.classArchive(SCRIPT).toAbsolutePath();
  }

  private static long newestJarMillis() throws IOException {
    try (Stream<Path> own = Files.list(Path.of("target"));
        Stream<Path> libraries = Files.list(Path.of("target", "lib"))) {
      return Stream.concat(own, libraries)
          .filter(file -> file.toString().endsWith(".jar"))
          .mapToLong(jar -> jar.toFile().lastModified())
          .max()
          .orElseThrow();
    }
  }

  /** Runs a cluster of two: a lone node loads little of remoting. */
  private static void make(Path archive) throws IOException, InterruptedException {
    Files.deleteIfExists(archive);
    TestCluster.delete(ROOT);
    List<Integer> ports = FreePorts.find(4);
    NodeProcess node =
        NodeProcess.archiving(SCRIPT, http(1, ports), arguments(1, ports), ROOT.resolve("n1.log"));
    NodeProcess other =
        new NodeProcess(
            SCRIPT, "n2", http(2, ports), List.of(), arguments(2, ports), ROOT.resolve("n2.log"));
    try {
      node.start();
      other.start();
      use(node, other);
      assertThat(node.terminate()).as(node.outputTail(60)).isZero();
      assertThat(archive).as(node.outputTail(60)).exists();
    } finally {
      for (NodeProcess each : List.of(node, other)) {
        if (each.isAlive()) {
          each.kill();
        }
      }
    }
    TestCluster.delete(ROOT.resolve("data"));
  }

  private static void use(NodeProcess node, NodeProcess other) {
    NodeClient client = new NodeClient();
    for (String key : List.of("a", "b", "c", "d")) {
      for (NodeProcess each : List.of(node, other)) {
        awaiting(each + " serves").until(() -> client.put(each, key, "1").status() == 200);
      }
    }
    for (String path :
        List.of(
            "/health/ready", "/kv/a", "/raft/partitions", "/cluster/members", "/cluster/nodes")) {
      awaiting(node + " answers " + path).until(() -> client.get(node, path).status() == 200);
    }
  }

  private static InetSocketAddress http(int node, List<Integer> ports) {
    return InetSocketAddress.createUnresolved(HOST, ports.get(node + 1));
  }

  private static List<String> arguments(int node, List<Integer> ports) {
    return List.of(
        "--node-id", "n" + node,
        "--host", HOST,
        "--port", Integer.toString(ports.get(node - 1)),
        "--http-port", Integer.toString(http(node, ports).getPort()),
        "--seeds", "n1@%1$s:%2$d,n2@%1$s:%3$d".formatted(HOST, ports.get(0), ports.get(1)),
        "--data-dir", ROOT.resolve("data").resolve("n" + node).toAbsolutePath().toString());
  }
}
