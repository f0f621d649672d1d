package org.raftactors.examples.wallet;

import static org.raftactors.examples.wallet.PrivateCluster.HOST;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Loads the classes that a node needs, so that the build can put them into a class archive, with
 * which nodes start sooner. It runs the whole service as a {@link PrivateCluster}, and sends a few
 * requests.
 */
public final class Training {

  private Training() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    // A run that hangs must not hold up the build, since nodes also start without an archive.
    CompletableFuture.delayedExecutor(3, TimeUnit.MINUTES)
        .execute(() -> Runtime.getRuntime().halt(1));
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, failure) -> {
              thread.getThreadGroup().uncaughtException(thread, failure);
              Runtime.getRuntime().halt(1); // A half-started node would keep the process alive.
            });
    Path data = Files.createTempDirectory("wallet-training");
    List<ActorSystem<Void>> nodes = new ArrayList<>();
    try {
      List<Integer> ports = PrivateCluster.freePorts(6);
      for (int i = 0; i < 2; i++) {
        Map<String, Object> servers =
            Map.ofEntries(
                Map.entry("raft-actors.admin.server.port", ports.get(2 + i)),
                Map.entry("http-host", HOST),
                Map.entry("http-max-requests", 256),
                Map.entry("http-port", ports.get(4 + i)));
        Config own = ConfigFactory.parseMap(servers);
        nodes.add(WalletService.start(PrivateCluster.settings(i, ports, data, own)));
      }
      for (int port : ports.subList(4, 6)) {
        for (String request : PrivateCluster.requests("alice", "bob")) {
          int status = sendWhenOpen(port, request);
          System.out.println("Training for the class archive: " + request + " gave " + status);
        }
      }
    } finally {
      nodes.forEach(ActorSystem::terminate);
      nodes.forEach(node -> node.getWhenTerminated().toCompletableFuture().join());
      PrivateCluster.delete(data);
    }
  }

  private static int sendWhenOpen(int port, String request)
      throws IOException, InterruptedException {
    while (true) {
      try {
        return PrivateCluster.send(port, request);
      } catch (ConnectException notReadyYet) {
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }
}
