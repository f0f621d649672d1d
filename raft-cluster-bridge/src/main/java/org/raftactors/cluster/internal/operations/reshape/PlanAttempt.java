package org.raftactors.cluster.internal.operations.reshape;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.ReplicaReport;

/**
 * The controller's notes on one open plan: the last answer of each node, and the pace of asking.
 * Losing them costs one round of questions, and begins the time for the plan anew. Times are
 * nanoseconds of a monotonic clock.
 */
final class PlanAttempt {

  private static final long SHORTEST_PAUSE = Duration.ofMillis(10).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofMillis(500).toNanos();

  /** A pause is this part of the time that its step has taken, and so adds little to that. */
  private static final int PART = 10;

  private final long begunAt;
  private final Duration waitForReaders;
  private final Map<NodeId, PlanMessage.Progress> answers = new TreeMap<>();
  private final Set<NodeId> asked = new HashSet<>();

  /** The last word of each node that was asked, by partition. A silence does not end it. */
  private final Map<NodeId, Map<PartitionId, Boolean>> readersBehind = new HashMap<>();

  /** Nodes that were asked, and have neither answered once nor been found absent. */
  private final Set<NodeId> unheard = new HashSet<>();

  private Optional<String> refusal = Optional.empty();
  private @Nullable PlanStep step;
  private long stepSince;

  /** The step that awaits its answer, or the next round after that. */
  private @Nullable PlanStep taken;

  private boolean answered;
  private boolean isOverdue;
  private boolean delaysRepair;
  private Optional<String> hindrance = Optional.empty();

  PlanAttempt(long now, Duration waitForReaders) {
    this.waitForReaders = waitForReaders;
    this.begunAt = now;
    this.stepSince = now;
  }

  long age(long now) {
    return now - begunAt;
  }

  /** Notes a question to a node. Returns false if the last one is still open. */
  boolean ask(NodeId node) {
    if (!readersBehind.containsKey(node)) {
      unheard.add(node);
    }
    return asked.add(node);
  }

  /** Notes the answer of a node, or with null its silence. */
  void heard(NodeId node, PlanMessage.@Nullable Progress progress) {
    asked.remove(node);
    if (progress == null) {
      answers.remove(node);
      return;
    }
    unheard.remove(node);
    Map<PartitionId, Boolean> behind = readersBehind.computeIfAbsent(node, any -> new HashMap<>());
    progress.replicas().forEach(each -> behind.put(each.partition(), each.readersBehind()));
    answers.put(node, progress);
    if (progress.refused()) {
      refused("node " + node + " refuses: " + progress.problem().orElse(""));
    }
  }

  /** Notes that a node is not heard at all. Nobody waits for its readers. */
  void absent(NodeId node) {
    readersBehind.put(node, new HashMap<>());
    unheard.remove(node);
    heard(node, null);
  }

  /** Notes whether a lost replica could be replaced if the plan were closed. */
  void delaysRepair(boolean delays) {
    delaysRepair = delays;
  }

  /** Notes why the plan could not be finished now. No keys are fenced for such a plan. */
  void hindered(Optional<String> reason) {
    hindrance = reason;
  }

  /** Notes a reason to give the plan up, if it still can be. */
  void refused(String reason) {
    refusal = Optional.of(reason);
  }

  /** Finds the next step, with the answers so far. */
  PlanStep next(ClusterMap map, Plan plan, Duration giveUpAfter, long now) {
    Optional<String> giveUp = refusal;
    isOverdue = Duration.ofNanos(now - begunAt).compareTo(giveUpAfter) >= 0;
    if (giveUp.isEmpty() && isOverdue) {
      giveUp =
          Optional.of(
              "it took longer than raft-actors.reshaping.give-up-after = %d ms%s"
                  .formatted(giveUpAfter.toMillis(), problems()));
    }
    PlanStep next = PlanStep.next(map, plan, reports(), giveUp);
    if (deletesLog(next) && awaitsReaders(now)) {
      next = new PlanStep.Wait("readers of " + plan.source() + " have not reached its seal", true);
    }
    if (next instanceof PlanStep.Append
        && plan.phase() == Plan.Phase.PLANNED
        && plan.kind() != Plan.Kind.REMOVAL
        && hindrance.isPresent()) {
      next = new PlanStep.Wait(hindrance.get());
    }
    if (!next.equals(step)) {
      step = next;
      stepSince = now;
    }
    return next;
  }

  /** The end of a merge or a removal deletes the log of the sealed partition. */
  private static boolean deletesLog(PlanStep next) {
    return next instanceof PlanStep.Tell tell
        && tell.plan().phase() == Plan.Phase.DONE
        && tell.plan().kind() != Plan.Kind.SPLIT;
  }

  /**
   * Readers that are known to lag get more time than nodes that may have such readers, but not at
   * the cost of a repair: a reader is told of its gap, whereas another loss may destroy the data.
   */
  private boolean awaitsReaders(long now) {
    if (readersBehind.values().stream().anyMatch(node -> node.containsValue(true))) {
      return !isOverdue
          || (!delaysRepair && Duration.ofNanos(now - begunAt).compareTo(waitForReaders) < 0);
    }
    return !isOverdue && !unheard.isEmpty();
  }

  /** Names the entry that a step waits for, with the last refusal. */
  String awaitedEntry(PlanStep.Append append) {
    return "the log of %s has not committed the plan's entry%s"
        .formatted(append.partition(), refusal.map(text -> ", and " + text).orElse(""));
  }

  PlanWait describe(String reason) {
    return describe(new PlanStep.Wait(reason));
  }

  /** Describes a wait for operators, and marks it if it is not going to end by itself. */
  PlanWait describe(PlanStep.Wait wait) {
    boolean isStalled =
        isOverdue || answers.values().stream().anyMatch(PlanMessage.Progress::refused);
    return new PlanWait(
        wait.reason() + problems(), isStalled, wait.forReaders(), List.of(), List.of());
  }

  /**
   * The first problem that a node has told, a lasting one if there is any, to be appended to a
   * sentence; empty if no node has told a problem.
   */
  String problems() {
    return answers.entrySet().stream()
        .sorted(Comparator.comparing(each -> !each.getValue().refused()))
        .flatMap(
            each ->
                problem(each.getValue())
                    .map(text -> " (node " + each.getKey() + ": " + text + ")")
                    .stream())
        .findFirst()
        .orElse("");
  }

  private static Optional<String> problem(PlanMessage.Progress progress) {
    Optional<String> ofReplica =
        progress.replicas().stream()
            .filter(status -> !status.detail().isEmpty())
            .map(status -> status.partition() + ": " + status.detail())
            .findFirst();
    return progress.problem().or(() -> ofReplica);
  }

  /**
   * Counts a state machine as divisible only while it serves. One that is blocked or has lost its
   * state still votes for the parent, but its child would not start.
   */
  private static Optional<Boolean> divisible(PartitionStatus status) {
    return status.divisible().filter(is -> !is || status.detail().isEmpty());
  }

  private List<ReplicaReport> reports() {
    Map<PartitionId, Long> terms = new HashMap<>();
    answers.values().stream()
        .flatMap(progress -> progress.replicas().stream())
        .filter(PlanAttempt::leads)
        .forEach(status -> terms.merge(status.partition(), status.term(), Math::max));
    List<ReplicaReport> reports = new ArrayList<>();
    for (PlanMessage.Progress progress : answers.values()) {
      for (PartitionStatus status : progress.replicas()) {
        reports.add(
            new ReplicaReport(
                status.partition(),
                status.replica(),
                leads(status) && status.term() == terms.getOrDefault(status.partition(), 0L),
                status.generation(),
                status.voters(),
                status.learners(),
                divisible(status),
                status.snapshotGeneration(),
                progress.held()));
      }
    }
    return reports;
  }

  private static boolean leads(PartitionStatus status) {
    return status.role() == Role.LEADER && status.leaderPublished();
  }

  /** Notes that a step is taken. Returns false if it just was. */
  boolean take(PlanStep next) {
    if (next.equals(taken)) {
      return false;
    }
    taken = next;
    answered = false;
    return true;
  }

  /** Notes the answer to a step, or that none came: the next round may take it again. */
  void answered(PlanStep done) {
    answered |= done.equals(taken);
  }

  /** Begins a round of questions. */
  void beginRound() {
    if (answered) {
      taken = null;
    }
  }

  /** The pause until the next round. */
  Duration pause(long now) {
    return Duration.ofNanos(
        Math.max(SHORTEST_PAUSE, Math.min(LONGEST_PAUSE, (now - stepSince) / PART)));
  }
}
