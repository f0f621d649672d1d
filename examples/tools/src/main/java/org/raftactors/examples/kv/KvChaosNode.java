package org.raftactors.examples.kv;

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
        (routes, system, client) ->
            routes.on("POST /chaos/{name}", new ChaosRoutes(system, client)::answer));
  }
}
