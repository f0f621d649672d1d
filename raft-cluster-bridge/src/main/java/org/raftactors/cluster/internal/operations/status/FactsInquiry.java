package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.status.FactsMessage.Part;
import org.raftactors.cluster.internal.operations.status.FactsMessage.Request;
import org.raftactors.cluster.internal.runtime.explain.FactsFormat;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer.Kind;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;

/**
 * Asks one node for its facts. It first asks Pekko there whether a {@link FactsActor} exists: so a
 * node that has not been started is told from a silent one.
 *
 * @param only the partition to ask about; empty for all
 */
record FactsInquiry(
    ActorSystem<?> system,
    NodeState state,
    Addresses addresses,
    MappedNode node,
    Optional<PartitionId> only) {

  /** Wait for the first sign of life. By default, a node says hello at least once in this time. */
  private static final Duration REACH = Duration.ofSeconds(2);

  /** Wait for everything after that. */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  /** Never fails, and ends within the sum of both waits. */
  CompletableFuture<NodeAnswer> ask() {
    Presence presence = state.presence();
    long hellos = presence.isPresent(node.id()) ? presence.hellos(node.id()) : 0;
    // Pekko also answers "no such actor" for a question that it could not deliver. So the sign of
    // life is an actor that every system has: the guardian of /system.
    return identify("")
        .thenApply(Optional::orElseThrow)
        .thenCompose(
            alive ->
                process().orTimeout(facts(), patience()).exceptionally(late -> without(Kind.BUSY)))
        .exceptionally(
            silent ->
                without(
                    node.id().equals(presence.self())
                        ? Kind.BUSY
                        : hellos > 0 && presence.hellos(node.id()) > hellos
                            ? Kind.ONLY_HEARD
                            : Kind.SILENT));
  }

  private ProcessEnvironment process() {
    return ProcessEnvironment.of(system);
  }

  /** Grows by a second for each 2,000 partitions. */
  private Duration patience() {
    return PATIENCE.plusSeconds(only.isPresent() ? 0 : state.keyedPartitions().size() / 2_000);
  }

  private CompletableFuture<Optional<ActorRef<Request>>> identify(String name) {
    String root =
        node.id().equals(state.presence().self())
            ? ""
            : addresses.of(addresses.locate(node)).toString();
    return Stages.plain(
            Patterns.ask(
                system.classicSystem().actorSelection(root + "/system/" + name),
                new Identify(name),
                REACH),
            process().executor())
        .thenApply(answer -> ((ActorIdentity) answer).getActorRef().map(Adapter::toTyped));
  }

  private CompletableFuture<NodeAnswer> facts() {
    return identify(FactsActor.NAME)
        .thenCompose(
            actor ->
                actor.isPresent()
                    ? fetch(actor.get())
                    : CompletableFuture.completedFuture(without(Kind.NOT_STARTED)));
  }

  private CompletableFuture<NodeAnswer> fetch(ActorRef<Request> actor) {
    long sent = process().currentTimeMillis();
    return part(actor, 0, 0)
        .thenCompose(
            first -> {
              // A clock that agrees with this one was read between the question and the answer.
              long ahead =
                  first.clockMillis()
                      - Math.max(
                          sent, Math.min(first.clockMillis(), process().currentTimeMillis()));
              return rest(actor, first, new ArrayList<>(List.of(first.bytes())))
                  .thenApplyAsync(FactsFormat::read, OwnActors.executor(system))
                  .thenApply(facts -> answer(facts, ahead));
            });
  }

  /** The facts of any other node than the one that was asked for must not enter a diagnosis. */
  private NodeAnswer answer(NodeFacts facts, long clockAhead) {
    String theirs = facts.cluster();
    boolean isStranger = !theirs.isEmpty() && !cluster().orElse(theirs).equals(theirs);
    if (isStranger || !facts.node().equals(node.id())) {
      Kind kind = isStranger ? Kind.OTHER_CLUSTER : Kind.OTHER_NODE;
      return new NodeAnswer(kind, address(), NodeFacts.ofStranger(facts.node(), theirs), 0);
    }
    return new NodeAnswer(Kind.TOLD, address(), facts, clockAhead);
  }

  private Optional<String> cluster() {
    return Optional.of(state.clusterId()).filter(id -> !id.isEmpty());
  }

  private CompletableFuture<List<byte[]>> rest(
      ActorRef<Request> actor, Part first, List<byte[]> parts) {
    if (parts.size() >= Math.min(first.parts(), FactsFormat.MOST_PARTS)) {
      return CompletableFuture.completedFuture(parts);
    }
    return part(actor, first.look(), parts.size())
        .thenCompose(
            next -> {
              parts.add(next.bytes());
              return rest(actor, first, parts);
            });
  }

  private CompletableFuture<Part> part(ActorRef<Request> actor, long look, int part) {
    return DirectAsk.<Request, Part>detached(
            actor, replyTo -> new Request(only, look, part, replyTo, cluster()), patience(), system)
        .toCompletableFuture();
  }

  private NodeAnswer without(Kind kind) {
    return NodeAnswer.without(kind, address(), node.id());
  }

  private String address() {
    RosterNode place = addresses.locate(node);
    return place.host() + ":" + place.port();
  }
}
