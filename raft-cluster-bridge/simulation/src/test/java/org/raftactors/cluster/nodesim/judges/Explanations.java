package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.operator.Advice;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges that {@code explain} names each lasting cause in a calm and reports nothing false, and
 * that the cluster can do without the nodes for which {@code readiness} says so.
 *
 * <p>The table from causes to codes is {@code Causes.Kind}. A false finding fails the run if it
 * lasts or keeps returning for 45 s. {@code ClaimsTest} fails for a code that has no rule in {@code
 * Claims}. A remedy must offer {@code recover} or {@code remove} only for a majority that is gone
 * for good, and never while the majorities work. The judge also asks {@code readiness} whether one
 * or two nodes may stop. If the answer is yes, it stops these nodes, and each partition must still
 * serve.
 */
public final class Explanations {

  /** The time in which a node must have noticed a cause. Plans are given up sooner than that. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private static final Duration ANSWER = Duration.ofSeconds(15);

  /** The number of true answers in a row that must follow a false answer. */
  private static final int TRUE_ANSWERS = 3;

  private final Site site;
  private final World world;
  private final Progress progress;
  private final RandomGenerator random;

  public Explanations(Site site, Progress progress, int round) {
    this.site = site;
    this.world = site.world();
    this.progress = progress;
    this.random = world.random("explanations " + round);
  }

  /** Asks a node a question, and waits for the answer. The result is empty if the node ends. */
  static <T> Optional<T> ask(Machine at, Function<RaftCluster, CompletionStage<T>> question) {
    return askNode(at, node -> question.apply(node.cluster()));
  }

  static <T> Optional<T> askNode(Machine at, Function<RaftNode, CompletionStage<T>> question) {
    NodeProcess node = at.process();
    World world = node.process().world();
    CompletableFuture<T> answer =
        CompletableFuture.supplyAsync(() -> question.apply(node.node()), node.process())
            .thenCompose(stage -> stage);
    world.runUntil(answer::isDone, ANSWER);
    if (!answer.isDone() && at.isUp() && at.process() == node) {
      world.fail("answers", at + " has not answered a question within " + ANSWER);
    }
    return Optional.ofNullable(answer.exceptionally(failure -> null).getNow(null));
  }

  public void demandTheTruth() {
    if (!site.serving().isEmpty()) {
      Machine at = site.serving().get(random.nextInt(site.serving().size()));
      demandAllCauses(at);
      demandNoFalseFinding(at);
    }
    tryReadiness();
  }

  /**
   * A false finding may have been true a moment ago, but it must neither last nor keep returning.
   */
  private void demandNoFalseFinding(Machine at) {
    Map<String, Long> firstSeen = new HashMap<>();
    int answersLeft = 1;
    while (answersLeft-- > 0 && site.serving().contains(at)) {
      for (Finding finding : falseFindings(at)) {
        long since = firstSeen.computeIfAbsent(finding.code() + finding.node(), any -> world.now());
        if (world.now() - since > PATIENCE.toNanos()) {
          world.fail("explanations", at + " reports what is not true: " + finding);
        }
        world.count("finding " + finding.code() + " in doubt");
        answersLeft = TRUE_ANSWERS;
      }
      if (answersLeft > 0) {
        world.runFor(Duration.ofSeconds(2));
      }
    }
  }

  private List<Finding> falseFindings(Machine at) {
    Map<NodeProcess, Machine> witnesses = Claims.witnessesIn(site);
    List<Finding> findings =
        ask(at, RaftCluster::explain).map(Explanation::findings).orElse(List.of());
    for (Finding finding : findings) {
      // A person may act on the first answer, so this advice must not be given even for a moment.
      if (new Advice(finding).risksDataWithoutALoss()) {
        world.fail("explanations", at + " advises a step that can lose writes: " + finding);
      }
      world.count("finding " + finding.code());
    }
    return site.serving().contains(at) && !findings.isEmpty()
        ? findings.stream().filter(new Claims(site, at, witnesses)::refutes).toList()
        : List.of();
  }

  /** Asks a node again and again, until each cause has been named or has ended. */
  private void demandAllCauses(Machine at) {
    List<Causes.Cause> open = new ArrayList<>(Causes.seenFrom(site, at));
    long end = world.now() + PATIENCE.toNanos();
    while (!open.isEmpty() && site.serving().contains(at)) {
      List<Finding> findings =
          ask(at, RaftCluster::explain).map(Explanation::findings).orElse(List.of());
      for (Causes.Cause cause : List.copyOf(open)) {
        if (findings.stream().anyMatch(cause::isNamedBy)) {
          world.count("explained " + cause.kind());
          open.remove(cause);
        }
      }
      open.retainAll(site.serving().contains(at) ? Causes.seenFrom(site, at) : List.of());
      if (!open.isEmpty()) {
        if (world.now() > end) {
          world.fail("explanations", at + " does not name " + open + " among " + findings);
        }
        List.copyOf(open).forEach(cause -> provoke(at, cause, open));
        world.runFor(Duration.ofSeconds(2));
      }
    }
  }

  /** Sends a request, since an idle partition may have no reason to notice a cause. */
  private void provoke(Machine at, Causes.Cause cause, List<Causes.Cause> open) {
    if (cause.partition().isPresent()) {
      boolean endsWithService = cause.kind() == Causes.Kind.LOG_END_IN_DOUBT;
      var unused =
          progress
              .mayServe(at, cause.partition().get())
              .thenAccept(
                  serves -> open.removeIf(each -> serves && endsWithService && each.equals(cause)));
    }
  }

  /** Sometimes asks whether one or two nodes may stop, and stops them if the answer is yes. */
  private void tryReadiness() {
    boolean isFaulty =
        site.machines().stream()
            .anyMatch(each -> !each.isUp() || !Majorities.hasWorkingDisk(site, each));
    if (random.nextInt(isFaulty ? 1 : 6) > 0 || site.serving().size() < 2) {
      return;
    }
    List<Machine> failed =
        site.machines().stream().filter(each -> each.device().hasFailedForGood()).toList();
    world.runFor(Duration.ofSeconds(2)); // A store measures its free space once a second.
    List<Machine> staying = new ArrayList<>(site.serving());
    List<Machine> stopping = new ArrayList<>();
    for (int left = random.nextInt(4) == 0 ? 2 : 1; left > 0 && staying.size() > 1; left--) {
      stopping.add(staying.remove(random.nextInt(staying.size())));
    }
    if (stopping.isEmpty()
        || !staying.stream().allMatch(each -> hidesNoFault(each, staying, failed))) {
      return;
    }
    Set<NodeId> without =
        stopping.stream()
            .map(each -> new NodeId(each.nodeId()))
            .collect(Collectors.toCollection(TreeSet::new));
    Machine asked = staying.get(random.nextInt(staying.size()));
    Majorities.View before = Majorities.View.of(asked);
    boolean isReady =
        ask(asked, cluster -> cluster.readiness(without))
            .filter(ClusterReadiness::ready)
            .isPresent();
    world.count("readiness says " + (isReady ? "yes" : "no"));
    if (isReady) {
      world.trace().add("readiness", "stop " + stopping);
      List<ClusterPartition> down =
          before.partitions().stream().filter(each -> awaitsARemedy(each, before)).toList();
      stopping.removeIf(each -> !each.isWanted());
      stopping.forEach(Machine::stop);
      world.runUntil(() -> stopping.stream().allMatch(each -> each.process() == null), ANSWER);
      progress.demandThroughAnyNode(
          "readiness has allowed to stop " + stopping,
          key ->
              before.ownerOf(key).filter(down::contains).isPresent()
                  || hasMovedTo(without, staying, key, before));
      stopping.forEach(Machine::start);
    }
  }

  /** Tells whether failed replicas or full disks keep a partition from taking writes already. */
  private boolean awaitsARemedy(ClusterPartition partition, Majorities.View view) {
    Majorities majorities = new Majorities(site, view);
    List<Machine> voters = majorities.voters(partition.id());
    List<Machine> storing =
        voters.stream()
            .filter(each -> each.room().ofTheStore().getUsableSpace() >= Room.RESERVE / 2)
            .toList();
    boolean hasNoRoom =
        2 * storing.size() <= voters.size()
            || storing.stream().allMatch(each -> !each.room().isEnoughForTheStore());
    boolean hasABadReplica =
        voters.stream()
            .anyMatch(
                each ->
                    Applications.isFaulty(site, each)
                        || site.marks(each).contains(Mark.LOST_REPLICA));
    return (hasNoRoom && !voters.isEmpty())
        || (hasABadReplica && majorities.ableToServe(partition).isEmpty());
  }

  /** deploying.md: the check cannot know of a move that begins later. */
  private boolean hasMovedTo(
      Set<NodeId> nodes, List<Machine> staying, String key, Majorities.View before) {
    Majorities.View now = Majorities.View.newest(site).orElse(before);
    List<NodeId> earlier = voters(before, key);
    List<NodeId> present = voters(now, key);
    boolean hasGained =
        present.stream().anyMatch(node -> nodes.contains(node) && !earlier.contains(node));
    List<NodeId> counted =
        staying.stream().map(each -> new NodeId(each.nodeId())).filter(earlier::contains).toList();
    boolean hasLostAnother =
        2 * counted.size() > earlier.size()
            && !present.isEmpty()
            && !present.containsAll(counted)
            && before.ownerOf(key).stream().allMatch(owner -> owner.plan().isEmpty());
    return (hasGained || hasLostAnother)
        && now.ownerOf(key).stream()
            .allMatch(owner -> new Majorities(site, now).ableToServe(owner).isEmpty());
  }

  private static List<NodeId> voters(Majorities.View view, String key) {
    return view.ownerOf(key).stream()
        .flatMap(partition -> partition.replicas().stream())
        .filter(replica -> replica.role() != ClusterPartition.Role.LEARNER)
        .map(replica -> replica.node())
        .toList();
  }

  /**
   * deploying.md: the check sees only what the nodes have noticed. It misses cuts, disks with no
   * failed write, disks that are about to fill, and defects that no call has met.
   */
  private boolean hidesNoFault(Machine machine, List<Machine> staying, List<Machine> failed) {
    return (!site.marks(machine).contains(Mark.BAD_DISK) || failed.contains(machine))
        && machine.room().isSteady()
        && !Applications.isFaulty(site, machine)
        && staying.stream().allMatch(each -> site.network().isSound(machine.name(), each.name()));
  }
}
