package org.raftactors.examples.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Starts the nodes {@code n1}, {@code n2} and so on of one cluster, with the arguments that {@link
 * BenchmarkServer#configuration} reads.
 *
 * @param home the directory for the data and the log of each node
 * @param ports the port of each node for the other nodes
 * @param partitions the number of partitions of the new cluster
 */
record NodeLauncher(Path home, List<Integer> ports, int partitions) {

  NodeLauncher(Path home, int nodes, int partitions) {
    this(home, FreePorts.find(nodes), partitions);
  }

  NodeLauncher withFurtherNode() {
    return new NodeLauncher(
        home, Stream.concat(ports.stream(), FreePorts.find(1).stream()).toList(), partitions);
  }

  List<String> seeds() {
    return IntStream.range(0, ports.size())
        .mapToObj(i -> "n" + (i + 1) + "@127.0.0.1:" + ports.get(i))
        .toList();
  }

  ServerProcess start(int number, List<String> jvm, Class<?> program, Object... more)
      throws IOException {
    String id = "n" + number;
    Path data = Files.createDirectories(home.resolve(id));
    Stream<Object> usual = Stream.of(id, String.join(",", seeds()), data, partitions);
    List<String> arguments = Stream.concat(usual, Stream.of(more)).map(String::valueOf).toList();
    return ServerProcess.java(id, home.resolve(id + ".log"), jvm, program, arguments);
  }
}
