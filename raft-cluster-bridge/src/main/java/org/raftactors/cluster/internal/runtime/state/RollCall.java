package org.raftactors.cluster.internal.runtime.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;

/**
 * Chooses nodes of the cluster, asks all of them one question at once, and collects the answers.
 * The caller supplies the message and its timeout. A node whose question fails is silent: it is
 * missing from the answers, and does not fail the other questions. The class is immutable.
 *
 * @param nodes the chosen nodes
 */
public record RollCall(NodeState state, List<MappedNode> nodes) {

  /** Chooses the nodes of a map that have not left and are heard, which includes this node. */
  public static RollCall ofPresent(NodeState state, ClusterMap map) {
    return new RollCall(state, map.nodes())
        .only(
            node -> node.standing() != NodeStanding.GONE && state.presence().isPresent(node.id()));
  }

  /** Keeps the nodes that meet a condition. */
  public RollCall only(Predicate<MappedNode> condition) {
    return new RollCall(state, nodes.stream().filter(condition).toList());
  }

  /** Asks the chosen nodes, and returns their answers in the order of the nodes. Never fails. */
  public <A> CompletionStage<Map<NodeId, A>> ask(
      Function<MappedNode, CompletionStage<A>> question) {
    return ask(question, (node, answer) -> {});
  }

  /**
   * Asks the chosen nodes, and also passes on each answer without waiting for the other answers.
   *
   * @param arrived runs on the thread that brings the answer; if it throws, the result fails
   */
  public <A> CompletionStage<Map<NodeId, A>> ask(
      Function<MappedNode, CompletionStage<A>> question, BiConsumer<NodeId, A> arrived) {
    Map<NodeId, CompletableFuture<Optional<A>>> asked = new LinkedHashMap<>();
    for (MappedNode node : nodes) {
      CompletionStage<Optional<A>> outcome =
          question
              .apply(node)
              .handle((answer, silence) -> Optional.ofNullable(answer))
              .whenComplete(
                  (answer, never) -> answer.ifPresent(it -> arrived.accept(node.id(), it)));
      asked.put(node.id(), outcome.toCompletableFuture());
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApply(
            done -> {
              Map<NodeId, A> answers = new LinkedHashMap<>();
              asked.forEach(
                  (node, outcome) -> outcome.join().ifPresent(it -> answers.put(node, it)));
              return answers;
            });
  }
}
