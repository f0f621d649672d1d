package org.raftactors.examples.process;

import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Runs programs of the tests as the processes of a cluster, with the classes of any release. */
final class Services {

  private final ProcessCluster cluster;

  Services(ProcessCluster cluster) {
    this.cluster = cluster;
  }

  /** Starts three members, and waits until they are ready. */
  List<NodeProcess> start(Path script) throws IOException {
    List<NodeProcess> members = Stream.of(1, 2, 3).map(this::member).toList();
    for (NodeProcess member : members) {
      member.install(script);
      member.start();
    }
    members.forEach(cluster::awaitReady);
    return members;
  }

  private NodeProcess member(int number) {
    int http = cluster.node(number).httpPort();
    List<String> arguments =
        Stream.<Object>of(
                number,
                cluster.dataDir(number),
                http,
                cluster.port(1),
                cluster.port(2),
                cluster.port(3))
            .map(Object::toString)
            .toList();
    NodeProcess member =
        cluster.process("n" + number, ProcessCluster.HOST, http, arguments, "member-" + number);
    // A slow machine must not get a running member downed. Each stop and start waits for gossip.
    member.javaOptions(
        "-Dpekko.cluster.gossip-interval=300ms",
        "-Dpekko.cluster.leader-actions-interval=200ms",
        "-Dpekko.cluster.failure-detector.acceptable-heartbeat-pause=10s",
        "-Dpekko.cluster.split-brain-resolver.down-all-when-unstable=off");
    return member;
  }

  Path script(String name, String classPath, Class<?> main) throws IOException {
    Path script = Files.createDirectories(cluster.file("bin")).resolve(name);
    Files.writeString(
        script,
        """
        #!/bin/sh
        exec "$JAVA_HOME/bin/java" $JAVA_OPTS -Dpekko.logger-startup-timeout=2m \\
          -Dsun.net.httpserver.nodelay=true -cp '%s' %s "$@"
        """
            .formatted(classPath, main.getName()));
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  String ask(NodeProcess client, String path) {
    return awaiting("the client's answer to " + path)
        .until(() -> cluster.client.get(client, path), reply -> reply.status() == 200)
        .body();
  }
}
