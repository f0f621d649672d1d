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

  /** Makes the archive if need be, and returns the option for a JVM that a script of bin starts. */
  public static String option() throws IOException, InterruptedException {
    prepare();
    return "-XX:SharedArchiveFile=" + NodeProcess.classArchive(SCRIPT).toAbsolutePath();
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

  private static void make(Path archive) throws IOException, InterruptedException {
    Files.deleteIfExists(archive);
    TestCluster.delete(ROOT);
    List<Integer> ports = FreePorts.find(2);
    NodeProcess node =
        NodeProcess.archiving(
            SCRIPT,
            InetSocketAddress.createUnresolved(HOST, ports.get(1)),
            List.of(
                "--node-id",
                "n1",
                "--host",
                HOST,
                "--port",
                Integer.toString(ports.get(0)),
                "--http-port",
                Integer.toString(ports.get(1)),
                "--seeds",
                "n1@" + HOST + ":" + ports.get(0),
                "--data-dir",
                ROOT.resolve("data").toAbsolutePath().toString()),
            ROOT.resolve("node.log"));
    node.start();
    try {
      NodeClient client = new NodeClient();
      awaiting("the lone node serves").until(() -> client.put(node, "a", "1").status() == 200);
      assertThat(node.terminate()).as(node.outputTail(60)).isZero();
      assertThat(archive).as(node.outputTail(60)).exists();
    } finally {
      if (node.isAlive()) {
        node.kill();
      }
    }
    TestCluster.delete(ROOT.resolve("data"));
  }
}
