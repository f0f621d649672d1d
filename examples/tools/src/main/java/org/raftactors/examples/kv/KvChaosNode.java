package org.raftactors.examples.kv;

import org.apache.pekko.http.javadsl.server.Route;

/** The node that {@code chaos} runs: that of the service, with further routes. */
public final class KvChaosNode {

  private KvChaosNode() {}

  /**
   * Runs a node until it is stopped or fails.
   *
   * @param arguments those of {@link KvNode}
   */
  public static void main(String[] arguments) {
    KvNode.run(
        arguments,
        (system, node, client, deadline) ->
            new RaftBackend(system, node, client, deadline) {
              // The routes are made anew for each request, and the session must outlive that.
              private final ChaosRoutes chaos = new ChaosRoutes(system, node, client);

              @Override
              public Route adminRoutes() {
                return chaos.create().orElse(super.adminRoutes());
              }
            });
  }
}
