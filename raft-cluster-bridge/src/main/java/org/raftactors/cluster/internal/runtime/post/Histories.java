package org.raftactors.cluster.internal.runtime.post;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.history.HistoryPage;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.support.monitoring.LoggedIds;

/**
 * Asks the replicas of a partition in turn for a page of a key's history. Thread-safe.
 *
 * @param hash gives the hash under which the log stores a key or a request id
 */
record Histories(ActorSystem<?> system, NodeState state, Function<String, Id> hash) {

  private static final Duration PATIENCE = Duration.ofSeconds(6);

  /** Takes an id, or the hash of one that the log has shown, or the empty text for all commands. */
  CompletionStage<KeyHistory> read(NodeCarrier carrier, String key, String id, String page) {
    MappedPartition owner = carrier.ownerOf(key);
    String[] token = page.split("\\.", -1);
    MappedPartition partition =
        page.isEmpty()
            ? owner
            : state.routingMap().partition(new PartitionId(Long.parseLong(token[0])));
    if (owner == null
        || partition == null
        || !partition.application().equals(owner.application())) {
      String text = "the key's partition has been merged or removed. Begin with the first page";
      return failedStage(new IllegalArgumentException(text));
    } else if (!isOwnerOrItsParent(partition.id(), owner)) {
      String text = "%s is a page of %s, but the key is in %s. Begin with the first page";
      return failedStage(
          new IllegalArgumentException(text.formatted(page, partition.id(), owner.id())));
    }
    Routes routes = carrier.routes();
    var nearest = routes.nearest(partition);
    List<MappedReplica> inTurn =
        partition.replicas().stream()
            .sorted(
                Comparator.comparing((MappedReplica it) -> !routes.isWell(it))
                    .thenComparing(it -> !it.id().equals(nearest)))
            .toList();
    String idHash = id.isEmpty() ? "" : LoggedIds.of(hash.apply(id));
    Function<ActorRef<HistoryPage>, RaftPartition.Command> request =
        replyTo ->
            new ReadHistory(
                key,
                carrier.keys().position(key),
                hash.apply(key),
                id.isEmpty() ? List.of() : List.of(idHash, id),
                token.length > 1 ? Long.parseLong(token[1]) : 0,
                token.length > 2 ? Integer.parseInt(token[2]) : Integer.MAX_VALUE,
                replyTo);
    return new Round(routes, partition.id(), idHash, request, inTurn.iterator()).next();
  }

  /** A split may move the key between two pages. */
  private static boolean isOwnerOrItsParent(PartitionId partition, MappedPartition owner) {
    return partition.equals(owner.id())
        || owner.genesis().origin().filter(it -> it.parent().equals(partition)).isPresent();
  }

  /** Its steps follow each other. A page that may lag is the last resort. */
  private final class Round {
    private final Routes routes;
    private final PartitionId partition;
    private final String idHash;
    private final Function<ActorRef<HistoryPage>, RaftPartition.Command> request;
    private final Iterator<MappedReplica> replicas;
    private final List<String> problems = new ArrayList<>();
    private @Nullable KeyHistory lagging;

    Round(
        Routes routes,
        PartitionId partition,
        String idHash,
        Function<ActorRef<HistoryPage>, RaftPartition.Command> request,
        Iterator<MappedReplica> replicas) {
      this.routes = routes;
      this.partition = partition;
      this.idHash = idHash;
      this.request = request;
      this.replicas = replicas;
    }

    CompletionStage<KeyHistory> next() {
      MappedReplica replica = replicas.hasNext() ? replicas.next() : null;
      if (lagging != null && (replica == null || !routes.isWell(replica))) {
        return completedStage(lagging);
      } else if (replica == null) {
        String text = partition + " cannot show a history now: " + String.join(", and ", problems);
        return failedStage(new IllegalStateException(text + ". Ask again"));
      }
      return routes
          .replica(partition, replica.id())
          .map(
              actor ->
                  DirectAsk.<RaftPartition.Command, HistoryPage>detached(
                      actor, request::apply, PATIENCE, system))
          .orElseGet(() -> completedStage(HistoryPage.refused("does not run")))
          .exceptionally(silence -> HistoryPage.refused("does not answer"))
          .thenCompose(page -> answered(new KeyHistory(partition, replica.node(), idHash, page)));
    }

    private CompletionStage<KeyHistory> answered(KeyHistory answer) {
      HistoryPage page = answer.page();
      if (!page.refusal().isEmpty()) {
        problems.add("its replica on " + answer.node() + " " + page.refusal());
      } else if (!page.mayLag()) {
        return completedStage(answer);
      } else if (lagging == null || page.untilMillis() > lagging.page().untilMillis()) {
        lagging = answer;
      }
      return next();
    }
  }
}
