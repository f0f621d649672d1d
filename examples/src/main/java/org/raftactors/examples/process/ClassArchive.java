package org.raftactors.examples.process;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Makes the JVM's archive of the classes that a node loads, with which it starts a third sooner.
 * The build runs this program. The archive appears whole or not at all, and nodes run without it.
 */
public final class ClassArchive {

  private static final String HOST = "127.0.0.1";
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 100;
  private static final List<String> PAGES =
      List.of("/health/ready", "/kv/a", "/raft/partitions", "/cluster/members", "/cluster/nodes");

  private final Path script;
  private final Path work;
  private final List<Integer> ports = FreePorts.find(4);
  private final NodeClient client = new NodeClient();

  private ClassArchive(Path script, Path work) {
    this.script = script;
    this.work = work;
  }

  /**
   * Makes the archive, or says why the nodes have to do without.
   *
   * @param arguments the path of {@code bin/kv-node}
   * @throws InterruptedException if the waiting for a node is interrupted
   */
  public static void main(String[] arguments) throws InterruptedException {
    Path script = Path.of(arguments[0]);
    Path archive = of(script);
    Path work = archive.resolveSibling("class-archive");
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    try {
      Files.deleteIfExists(archive);
      Folders.delete(work);
      Files.move(new ClassArchive(script, work).record(), archive, ATOMIC_MOVE);
      Folders.delete(work);
    } catch (IOException | RuntimeException e) {
      System.err.printf(
          "%s was not made, so nodes start more slowly: %s; logs are in %s%n", archive, e, work);
    }
  }

  /**
   * {@return the place of the archive for this JVM}
   *
   * @param script {@code bin/kv-node}
   */
  public static Path of(Path script) {
    Path target = script.toAbsolutePath().resolveSibling(Path.of("..", "target")).normalize();
    String name = "node-" + System.getProperty("java.vm.version") + ".jsa";
    // Relative, since the script splits options at the spaces that folders above may have.
    return Path.of("").toAbsolutePath().relativize(target.resolve(name));
  }

  /** Runs a cluster of two: a lone node loads little of remoting. */
  private Path record() throws IOException, InterruptedException {
    Path recorded = work.resolve("node.jsa");
    List<NodeProcess> nodes = List.of(node(1), node(2));
    NodeProcess recording = nodes.get(0);
    recording.javaOptions("-Xlog:disable", "-XX:ArchiveClassesAtExit=" + recorded);
    try {
      for (NodeProcess node : nodes) {
        node.start();
      }
      for (String key : List.of("a", "b", "c", "d")) {
        for (NodeProcess node : nodes) {
          awaitSuccess(nodes, () -> client.put(node, key, "1"));
        }
      }
      for (String page : PAGES) {
        awaitSuccess(nodes, () -> client.get(recording, page));
      }
      int status = recording.terminate();
      if (status != 0) {
        throw new IOException(recording + " has ended with " + status);
      }
      return recorded;
    } finally {
      for (NodeProcess node : nodes) {
        if (node.isAlive()) {
          node.kill();
        }
      }
    }
  }

  private static void awaitSuccess(List<NodeProcess> nodes, Supplier<Reply> request)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (request.get().status() != 200) {
      if (!nodes.stream().allMatch(NodeProcess::isAlive)) {
        throw new IOException("a node has ended");
      }
      if (System.nanoTime() - end > 0) {
        throw new IOException("the nodes do not serve after " + PATIENCE.toSeconds() + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private NodeProcess node(int number) {
    String id = "n" + number;
    int http = ports.get(number + 1);
    List<String> arguments =
        List.of(
            "--node-id", id,
            "--host", HOST,
            "--port", Integer.toString(ports.get(number - 1)),
            "--http-port", Integer.toString(http),
            "--seeds", "n1@%1$s:%2$s,n2@%1$s:%3$s".formatted(HOST, ports.get(0), ports.get(1)),
            "--data-dir", work.resolve(id).toAbsolutePath().toString());
    InetSocketAddress address = InetSocketAddress.createUnresolved(HOST, http);
    return new NodeProcess(script, id, address, List.of(), arguments, work.resolve(id + ".log"));
  }
}
