package org.raftactors.cluster.internal.node;

import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * The HTTP server for operators, which the optional artifact {@code raft-cluster-admin} implements.
 * The implementation is found by its name, because merged jars often lose service files.
 */
public interface OperatorServer {

  /** The section of the server's settings. */
  String SECTION = "raft-actors.admin.server";

  /**
   * Starts the server, and blocks until it listens.
   *
   * @param client the client without a replica, or null if the process is a node
   * @param stop completes when the server is to stop; the end of the actor system stops it, too
   * @throws IllegalArgumentException naming the setting or the file that is wrong
   */
  void serve(ActorSystem<?> system, int port, @Nullable RaftRemote client, CompletionStage<?> stop);

  /** Starts the server as {@link #serve} does, provided that the settings name a port. */
  static void startIfSet(
      ActorSystem<?> system, @Nullable RaftRemote client, CompletionStage<?> stop) {
    SettingsReader reader = SettingsReader.of(system.settings().config(), SECTION);
    if (reader.is("port", "off")) {
      return;
    }
    int port = reader.number("port", 1, 65535);
    OperatorServer server;
    try {
      var make =
          Class.forName("org.raftactors.admin.internal.http.AdminServer").getDeclaredConstructor();
      make.setAccessible(true);
      server = (OperatorServer) make.newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(
          "%s = %d needs the artifact raft-cluster-admin on the class path: add that dependency, or set the port to off"
              .formatted(reader.path("port"), port),
          e);
    }
    server.serve(system, port, client, stop);
  }
}
