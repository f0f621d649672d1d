package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.completeWithFuture;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMultiMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.requests.StartReplica;

/** Routes for rolling restarts and load balancers: majorities, and the leader of one partition. */
final class ReadinessRoutes {

  /** A replica that takes longer to answer is no target for a load balancer. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final String WITHOUT = "without";

  private final ActorSystem<?> system;
  private final RaftNode node;

  ReadinessRoutes(ActorSystem<?> system) {
    this.system = system;
    this.node = RaftNode.get(system);
  }

  Route create() {
    return concat(
        path(segment("cluster").slash("ready"), () -> get(() -> parameterMultiMap(this::ready))),
        path(
            segment("health").slash("leader"),
            () ->
                get(
                    () ->
                        BasicRoutes.ofPartition(node.cluster().partitions().ids(), this::leader))));
  }

  /** Refuses unknown parameters: a misspelt one would allow a stop that is not safe. */
  private Route ready(Map<String, List<String>> parameters) {
    if (!Set.of(WITHOUT).containsAll(parameters.keySet())) {
      return complete(
          bad("the parameters are " + parameters.keySet() + ", but there is only 'without'"));
    }
    Set<NodeId> without = new HashSet<>();
    try {
      for (String list : parameters.getOrDefault(WITHOUT, List.of())) {
        Stream.of(list.split(",", -1)).map(String::strip).map(NodeId::new).forEach(without::add);
      }
    } catch (IllegalArgumentException e) {
      return complete(bad("parameter without: " + e.getMessage()));
    }
    return BasicRoutes.withoutServerTimeout(
        () -> completeWithFuture(survey(without).exceptionally(ReadinessRoutes::refusal)));
  }

  /**
   * The permission to stop a node must not pass for health, so it names the problems that remain.
   */
  private CompletionStage<HttpResponse> survey(Set<NodeId> without) {
    var asked = node.cluster().readiness(without);
    return asked.thenCombine(
        without.isEmpty() ? asked : node.cluster().readiness(Set.of()), ReadinessRoutes::report);
  }

  private static HttpResponse report(ClusterReadiness readiness, ClusterReadiness withAll) {
    ObjectNode report = Reports.object().put("ready", readiness.ready());
    readiness.problems().forEach(report.putArray("problems")::add);
    if (readiness.ready() && !withAll.ready()) {
      withAll.problems().forEach(report.putArray("remaining")::add);
    }
    Map<String, Integer> led = new TreeMap<>();
    readiness.leaders().values().forEach(leader -> led.merge(leader.value(), 1, Integer::sum));
    led.forEach(report.putObject("leaders")::put);
    return answer(readiness.ready(), report);
  }

  private static HttpResponse refusal(Throwable wrapped) {
    Throwable failure = Objects.requireNonNullElse(wrapped.getCause(), wrapped);
    String message = String.valueOf(failure.getMessage());
    return failure instanceof IllegalArgumentException
        ? bad(message)
        : BasicRoutes.error(StatusCodes.SERVICE_UNAVAILABLE, "not-started", message);
  }

  private Route leader(PartitionId partition) {
    Optional<ActorRef<RaftPartition.Command>> replica = node.partition(partition);
    // A load balancer sends no request before there is a leader.
    replica.ifPresent(actor -> actor.tell(StartReplica.now()));
    return replica.isEmpty()
        ? complete(leadership(partition, Optional.empty()))
        : completeWithFuture(
            Stages.plain(
                    AskPattern.<RaftPartition.Command, PartitionStatus>ask(
                        replica.get(), Describe::new, PATIENCE, system.scheduler()))
                .handle((status, silence) -> leadership(partition, Optional.ofNullable(status))));
  }

  private HttpResponse leadership(PartitionId partition, Optional<PartitionStatus> status) {
    boolean leads = status.filter(ReadinessRoutes::servesAsLeader).isPresent();
    ObjectNode report = Reports.object().put("partition", partition.value()).put("leads", leads);
    status
        .flatMap(PartitionStatus::leader)
        .flatMap(leader -> node.nodeOf(partition, leader))
        .ifPresent(leader -> report.put("leader", leader.value()));
    return answer(leads, report);
  }

  private static boolean servesAsLeader(PartitionStatus status) {
    return status.role() == Role.LEADER && status.leaderPublished() && status.detail().isEmpty();
  }

  private static HttpResponse answer(boolean good, ObjectNode report) {
    return BasicRoutes.json(good ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE, report);
  }

  private static HttpResponse bad(String message) {
    return BasicRoutes.error(StatusCodes.BAD_REQUEST, "bad-request", message);
  }
}
