package org.raftactors.cluster.nodesim.operator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Sends the operator's requests to nodes, and writes their answers to the trace. */
public final class Calls {

  private static final Duration LONGEST_REPEAT = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(700);
  private static final Pattern REASON = Pattern.compile("Refused\\[reason=(\\w+)");

  private final Occasion on;
  private final Machine asked;
  private final boolean wrongArguments;
  private final boolean twice;

  /** Decides whether the next request is a mistake, as about a third of the requests are. */
  private Calls(Occasion on, Machine asked) {
    int mistake = on.random().nextInt(6);
    this.on = on;
    this.asked = asked;
    this.wrongArguments = mistake == 0;
    this.twice = mistake == 1;
  }

  /** Prepares a request at the target or else at any node, even a node that is still starting. */
  static Optional<Calls> of(Occasion on) {
    List<Machine> running = running(on.site());
    return running.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Calls(on, running.contains(on.target()) ? on.target() : on.oneOf(running)));
  }

  private static List<Machine> running(Site site) {
    return site.machines().stream()
        .filter(each -> each.isUp() && each.process().hasNode())
        .toList();
  }

  /** Sends one request to a running node. The result never completes if the node is killed. */
  public static <T> CompletableFuture<T> send(
      Machine at, String what, Function<RaftCluster, CompletionStage<T>> request) {
    return sendToNode(at, what, node -> request.apply(node.cluster()));
  }

  /** The same for a request to any part of the node's API. */
  public static <T> CompletableFuture<T> sendToNode(
      Machine at, String what, Function<RaftNode, CompletionStage<T>> request) {
    NodeProcess node = at.process();
    World world = node.process().world();
    world.trace().add("operator", what + " at " + at);
    CompletableFuture<T> call =
        CompletableFuture.supplyAsync(() -> request.apply(node.node()), node.process())
            .thenCompose(stage -> stage);
    at.called(what, call);
    return call.whenComplete(
        (answer, failure) -> {
          if (failure != null) {
            world.fail("answers", what + " at " + at + " failed with " + failure);
          } else {
            String outcome = answer.getClass().getSimpleName();
            Matcher reason = REASON.matcher(answer.toString());
            String why = reason.lookingAt() ? " as " + reason.group(1) : "";
            world.count("operator " + what.split(" ", 2)[0] + " " + outcome + why);
            world.trace().add("operator", what + " at " + at + ": " + outcome);
            world.trace().remark("operator", answer.toString());
          }
        });
  }

  /** Sends the request. By mistake it may be sent again, at once or soon, and to any node. */
  <T> boolean send(String what, Function<RaftCluster, CompletionStage<T>> request) {
    return send(what, request, calls -> true);
  }

  /** Sends a request that prepares another call, which follows if the answer comes soon. */
  <T> boolean send(
      String what, Function<RaftCluster, CompletionStage<T>> request, Predicate<Calls> next) {
    return sendToNode(what, node -> request.apply(node.cluster()), next);
  }

  /** The same for a request to any part of the node's API. */
  <T> boolean sendToNode(
      String what, Function<RaftNode, CompletionStage<T>> request, Predicate<Calls> next) {
    World world = on.site().world();
    long latest = world.now() + LONGEST_REPEAT.toNanos();
    var unused =
        sendToNode(asked, what, request)
            .thenRun(
                () -> {
                  if (world.now() < latest) {
                    later(PAUSE, next);
                  }
                });
    if (twice) {
      on.site()
          .world()
          .after(
              on.random().nextBoolean() ? 0 : on.random().nextLong(LONGEST_REPEAT.toNanos()),
              () -> {
                List<Machine> running = running(on.site());
                if (!running.isEmpty()) {
                  var unusedAgain = sendToNode(on.oneOf(running), what, request);
                }
              });
    }
    return true;
  }

  /** Makes another call after some time, if a node runs then. */
  void later(Duration delay, Predicate<Calls> next) {
    World world = on.site().world();
    world.after(
        delay,
        () -> world.count(of(on).filter(next).isPresent() ? "later call" : "later call left out"));
  }

  Occasion on() {
    return on;
  }

  /** Tells whether the arguments of this request are to be chosen without looking. */
  boolean isCareless() {
    return wrongArguments;
  }

  /** Returns the partitions as the asked node lists them, which may be outdated. */
  List<ClusterPartition> partitions() {
    return asked.process().node().cluster().partitions().list();
  }

  /** Returns the nodes that have a replica of a partition, as the asked node lists them. */
  List<NodeId> holdersOf(PartitionId partition) {
    return partitions().stream()
        .filter(each -> each.id().equals(partition))
        .flatMap(each -> each.replicas().stream())
        .map(ClusterPartition.Replica::node)
        .toList();
  }

  /** Returns a fitting partition, or by mistake any id, which may be an old or a future id. */
  PartitionId partition(List<ClusterPartition> fitting) {
    long highest = partitions().stream().mapToLong(each -> each.id().value()).max().orElse(0);
    return wrongArguments || fitting.isEmpty()
        ? new PartitionId(on.random().nextLong(highest + 2))
        : on.oneOf(fitting).id();
  }

  /** Returns a fitting node, or by mistake any node, which may be dead, gone or unknown. */
  NodeId node(List<NodeId> fitting) {
    if (wrongArguments || fitting.isEmpty()) {
      return new NodeId(
          on.random().nextInt(5) == 0 ? "unknown" : on.oneOf(on.site().machines()).nodeId());
    }
    return on.oneOf(fitting);
  }

  /** Returns the nodes whose disks are too full to take a replica. */
  List<NodeId> fullNodes() {
    return on.site().serving().stream()
        .filter(each -> !each.room().isEnoughForTheStore() || !each.room().isEnoughForSnapshots())
        .map(each -> new NodeId(each.nodeId()))
        .toList();
  }

  /** Returns the nodes that serve at present. */
  List<NodeId> servingNodes() {
    return on.site().serving().stream().map(each -> new NodeId(each.nodeId())).toList();
  }

  /**
   * Notes that partitions may get so few voters, or returns false if the operator must not ask for
   * that. A fault that destroys a write is harmless only among three or more copies.
   */
  public static boolean mayHaveVoters(Site site, int voters) {
    if (voters < 3 && site.hasRiskedCopies()) {
      return false;
    }
    site.allowVoters(voters);
    return true;
  }

  boolean mayHaveVoters(int voters) {
    return mayHaveVoters(on.site(), voters);
  }
}
