package org.raftactors.examples.service;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Nodes of the unchanged example for the Spring starter. Every request adds one to a counter, which
 * reads a row, writes it, and stores a request id, as a deposit does.
 */
public final class SpringService extends Service {

  /**
   * Prepares nodes on loopback, with the JVM options of a starter project and from its checkout.
   */
  public SpringService(Starter starter, int count, int accounts, Path home) throws IOException {
    super(starter.name(), accounts);
    Path target = starter.checkout().resolve("examples/spring/target");
    if (!Files.isDirectory(target.resolve("lib"))) {
      throw new IllegalStateException(
          target
              + " has no folder lib, so run 'mvn package -Punchecked,long -pl examples/spring"
              + " -am'");
    }
    String classPath =
        Starter.jarIn(target, "raft-actors-example-spring")
            + File.pathSeparator
            + target.resolve("lib")
            + "/*";
    List<Integer> remotingPorts = FreePorts.find(count);
    for (int port : FreePorts.find(count)) {
      String id = "n" + (nodes.size() + 1);
      List<String> command = new ArrayList<>(List.of(Starter.JAVA));
      command.addAll(starter.options(List.of()));
      command.removeIf(option -> option.startsWith("-Dlogback."));
      command.addAll(List.of("-cp", classPath, "org.raftactors.examples.spring.CounterService"));
      command.add("--server.port=" + port);
      command.add("--raft-actors.node.node-id=" + id);
      command.add("--pekko.remote.artery.canonical.port=" + remotingPorts.get(nodes.size()));
      command.add("--raft-actors.persistence.rocksdb.store.directory=" + home.resolve(id));
      for (int i = 0; i < count; i++) {
        command.add(
            "--raft-actors.node.initial-nodes[%s]=n%s@%s:%s"
                .formatted(i, i + 1, Host.LOOPBACK, remotingPorts.get(i)));
      }
      nodes.add(new Node(id, Host.LOCAL, port, command, home));
    }
  }

  @Override
  String text(Request request, long timeoutMillis) {
    String headers =
        "Content-Type: text/plain\r\nIdempotency-Key: %s\r\nRequest-Timeout-Ms: %s\r\n"
            .formatted(Long.toHexString(request.id()), timeoutMillis);
    return Connection.request("POST /counters", headers, request.key());
  }

  /** The counters hold no money, and cannot be read, so there is nothing to compare later. */
  @Override
  void record(Request request, Answer last) {}

  @Override
  long tally(Answer answer) {
    return Long.parseLong(answer.text().substring("count ".length()).strip());
  }

  /** The starter has one partition. */
  @Override
  int partitionOf(int account) {
    return 1;
  }

  @Override
  boolean isReady(Node node) {
    return Connection.ask(node.http(), "GET /actuator/health/readiness", "").status() == 200;
  }
}
