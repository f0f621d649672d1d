package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Two nodes know each other by names, which a hosts file of the test resolves. Each write needs
 * both of them.
 */
@Tag("release")
@Tag("processes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one loopback address")
class DnsNamesIT {

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster();

  @Test
  void node_isFound_whenItsNameComesLateAndThenMoves() throws Exception {
    Files.createDirectories(cluster.file(""));
    Files.writeString(cluster.file("java.security"), "networkaddress.cache.negative.ttl=1\n");
    resolve("");
    NodeProcess first = start(1, "127.0.0.1", cluster.dataDir(1));
    NodeProcess second = start(2, "127.0.0.2", cluster.dataDir(2));
    awaitLog(first, "host n2.test does not resolve");
    awaitLog(second, "host n2.test does not resolve");
    resolve("127.0.0.1 n1.test\n127.0.0.2 n2.test\n");
    write(first, "before");
    awaitLog(first, "host n2.test resolves again");

    // Like a machine that has died, a paused process closes no connection. Its disk moves on.
    second.pause();
    awaiting("the process stands still").until(second::standsStill);
    Path disk = cluster.dataDir(3);
    assertThat(Programs.run("cp", "-R", cluster.dataDir(2).toString(), disk.toString()).status())
        .isZero();
    int logged = first.output().length();
    resolve("127.0.0.1 n1.test\n127.0.0.3 n2.test\n");
    NodeProcess moved = start(2, "127.0.0.3", disk);
    write(moved, "after");
    awaiting("the earlier write")
        .until(() -> cluster.client.get(moved, "/kv/before").status() == 200);
    awaiting("a link to the new address")
        .untilAsserted(
            () ->
                assertThat(first.output().substring(logged))
                    .containsPattern("replication link to \\S*n2.test\\S* opened"));
  }

  private void resolve(String hosts) throws IOException {
    Path next = Files.writeString(cluster.file("hosts.next"), "127.0.0.1 localhost\n" + hosts);
    Files.move(next, cluster.file("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private NodeProcess start(int number, String address, Path data) throws IOException {
    int httpPort = cluster.node(number).httpPort();
    String line =
        "--node-id n%1$d --host n%1$d.test --bind %2$s --port %3$d --http-port %4$d --partitions 1 --bootstrap on --seeds n1@n1.test:%5$d,n2@n2.test:%6$d --data-dir"
            .formatted(
                number, address, cluster.port(number), httpPort, cluster.port(1), cluster.port(2));
    List<String> arguments =
        Stream.concat(Stream.of(line.split(" ", -1)), Stream.of(data.toString())).toList();
    NodeProcess node = cluster.process("n" + number, address, httpPort, arguments, address);
    Path files = Path.of("").toAbsolutePath().relativize(cluster.file(""));
    node.javaOptions(
        "-Djdk.net.hosts.file=" + files.resolve("hosts"),
        "-Djava.security.properties=" + files.resolve("java.security"));
    node.start();
    return node;
  }

  private void write(NodeProcess through, String key) {
    cluster.awaitReady(through);
    awaiting("a write through " + through)
        .until(() -> cluster.client.put(through, key, "1").status() == 200);
  }

  private static void awaitLog(NodeProcess node, String words) {
    awaiting(node + " logs: " + words).until(() -> node.output().contains(words));
  }
}
