package org.raftactors.examples.wallet;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs two private nodes, so that the build can archive the classes that a node loads.
 *
 * <p>The run uses none of your real settings. The JVM ignores an archive that is missing, or was
 * made for another JVM or other jars. So avoid a wildcard in the class path, whose order can differ
 * between machines. If a node uses its archive, {@code -Xlog:class+load} prints {@code shared
 * objects file (top)}.
 *
 * <p>Also keep signed jars off the class path, because Pekko opens every jar at the start, and the
 * JVM then verifies the signatures.
 */
public final class Training {

  private Training() {}

  public static void main(String[] args) throws IOException {
    // A run that hangs must not hold up the build, since nodes also start without an archive.
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(1));
    Path data = Files.createTempDirectory("wallet-training");
    List<Integer> ports = freePorts(6);
    var nodes = List.of(system(0, ports, data), system(1, ports, data));
    try {
      nodes.stream()
          .map(WalletService::serve)
          .toList()
          .forEach(it -> it.toCompletableFuture().join());
      for (String it : "POST /a/deposit/9,POST /a/transfer/b/1,GET /a,GET /a/json".split(",", -1)) {
        try (var socket =
            new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), ports.get(4))) {
          String head = "%1$s HTTP/1.0\r\nIdempotency-Key: %1$s\r\n\r\n".formatted(it);
          socket.getOutputStream().write(head.getBytes(UTF_8));
          System.out.println(
              it + " gave " + new String(socket.getInputStream().readAllBytes(), UTF_8));
        }
      }
    } finally {
      nodes.forEach(ActorSystem::terminate);
      nodes.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
      try (var files = Files.walk(data)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      }
    }
  }

  private static ActorSystem<Void> system(int node, List<Integer> ports, Path data) {
    var own =
        "node=%s, n0=%s, n1=%s, remoting=%s, admin=%s, http-port=%s"
            .formatted(
                node,
                ports.get(0),
                ports.get(1),
                ports.get(node),
                ports.get(2 + node),
                ports.get(4 + node));
    Config config =
        ConfigFactory.parseString(own)
            .withValue("data", ConfigValueFactory.fromAnyRef(data.toString()))
            .withFallback(ConfigFactory.parseResources("training.conf"))
            .withFallback(ConfigFactory.defaultReferenceUnresolved())
            // Defaults may refer to system properties, but those must not configure these nodes.
            .withFallback(
                ConfigFactory.systemProperties().withoutPath("pekko").withoutPath("raft-actors"))
            .resolve()
            // A plain value ends the fallbacks, to which Pekko would add the system properties.
            .withFallback(ConfigValueFactory.fromAnyRef(""));
    return ActorSystem.create(Behaviors.empty(), "wallet", config);
  }

  /** Holds each port until all are chosen, so that they differ. */
  private static List<Integer> freePorts(int count) throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<Integer> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
      ports.add(socket.getLocalPort());
      return ports;
    }
  }
}
