package org.raftactors.cluster.internal.operations.reshape;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.SealedState;
import org.raftactors.cluster.internal.operations.backup.Loan;
import org.raftactors.cluster.internal.runtime.hosting.MergeWatch;
import org.raftactors.cluster.internal.support.storage.StagedCopy;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;

/**
 * The way of one merge's source to the survivor's replica on this node; part of the {@link
 * PlanAgent}. It looks for a copy, makes one if there is none, and offers it until the survivor has
 * restored it. Durable is the file alone: after a crash it begins with the look again.
 *
 * <p>A node keeps its copy in {@code staged-STORE} inside the snapshot directory, until its replica
 * of the survivor has a snapshot that includes the merge. A replica that reaches the absorb entry
 * without a copy keeps voting. It waits for the copy, or for a snapshot from its leader.
 *
 * <p>The survivor's log does not contain the source's state, which has two consequences. First, a
 * later move waits until one of the voters that stay has applied the absorb entry. Second, a
 * snapshot from before the merge cannot replace a damaged later snapshot. The state must then come
 * from another replica or from a backup.
 */
final class Staging {

  private enum Stage {
    UNCHECKED,
    MISSING,
    OFFERED,
    READY,
    REFUSED
  }

  /** Looks between two offers of a refused copy. Each offer costs a restore. */
  private static final int REFUSAL_PAUSE = 50;

  private final StagingParts parts;
  private final StagedCopy copy;
  private Stage stage = Stage.UNCHECKED;
  private boolean busy;
  private int attempts;
  private long refusedLooks;
  private long sealedMillis;
  private Optional<String> problem = Optional.empty();

  /** The node that is copied from, and the loan if that is another one. */
  private NodeId lender;

  private @Nullable Loan<SnapshotHeader> loan;

  Staging(StagingParts parts, Plan plan) {
    this.parts = parts;
    this.lender = parts.self();
    this.copy =
        new StagedCopy(
            plan.id(),
            new MergeSource(plan.source(), plan.fencedGeneration()),
            plan.target().orElseThrow(),
            plan.targetGeneration());
  }

  StagedCopy copy() {
    return copy;
  }

  /** Tells whether work on the file is under way. */
  boolean isBusy() {
    return busy;
  }

  /** Takes the next step. Returns work that it has begun, whose end is for {@link #ended}. */
  Optional<CompletionStage<Optional<SnapshotHeader>>> advance(ClusterMap map) {
    if (busy) {
      if (!parts.state().presence().isPresent(lender)) {
        abort("it is not heard any more");
      }
      return Optional.empty();
    } else if (parts.savedGeneration().applyAsLong(copy.survivor()) >= copy.absorbedIn()) {
      return Optional.empty();
    }
    // A decided merge cannot be given up, and the cause may pass, such as a full disk.
    boolean isDecided = map.plan(copy.plan()).flatMap(Plan::sealed).isPresent();
    if (stage == Stage.REFUSED && isDecided && ++refusedLooks % REFUSAL_PAUSE == 0) {
      stage = Stage.OFFERED;
    }
    offer();
    Optional<CompletionStage<Optional<SnapshotHeader>>> work =
        switch (stage) {
          case UNCHECKED -> Optional.of(parts.copier().verify(copy));
          case MISSING -> nextLender(map).map(node -> fetch(node).thenApply(Optional::of));
          case OFFERED, READY, REFUSED -> Optional.empty();
        };
    busy = work.isPresent();
    return work;
  }

  /** Takes the source's nodes in turn: this one first, and each survivor's another one next. */
  private Optional<MappedNode> nextLender(ClusterMap map) {
    List<NodeId> nodes = new ArrayList<>(nodesOf(map, copy.source().partition()));
    nodes.removeIf(node -> !parts.state().presence().isPresent(node));
    if (nodes.isEmpty()) {
      problem = Optional.of("no node of " + copy.source().partition() + " is heard");
      return Optional.empty();
    }
    int first =
        (nodes.contains(parts.self()) ? nodes : nodesOf(map, copy.survivor()))
            .indexOf(parts.self());
    return Optional.ofNullable(
        map.node(nodes.get(Math.floorMod(first + attempts++, nodes.size()))));
  }

  private static List<NodeId> nodesOf(ClusterMap map, PartitionId partition) {
    return Objects.requireNonNull(map.partition(partition)).replicas().stream()
        .map(MappedReplica::node)
        .toList();
  }

  private CompletionStage<SnapshotHeader> fetch(MappedNode node) {
    lender = node.id();
    if (lender.equals(parts.self())) {
      return parts.copier().fromHere(copy, parts.own());
    }
    loan = parts.copier().from(copy, parts.addresses().service(node, SealedSnapshots.LENDER));
    return loan.begin();
  }

  /** Takes in the end of the work: the verified copy, or none, perhaps for a failure. */
  void ended(Optional<SnapshotHeader> found, Optional<String> failure) {
    problem = failure.map(reason -> "the copy from node " + lender + " failed: " + reason);
    stage = found.isPresent() ? Stage.OFFERED : Stage.MISSING;
    found.ifPresent(header -> sealedMillis = header.timestampMillis());
    busy = false;
    loan = null;
    lender = parts.self();
  }

  /** Takes in the survivor's answer. One from before the present copy was made says nothing. */
  void judged(MergeWatch.Verdict verdict, String reason) {
    if (stage == Stage.OFFERED || stage == Stage.READY) {
      problem = Optional.of(reason).filter(text -> !text.isEmpty());
      stage =
          switch (verdict) {
            case READY -> Stage.READY;
            case LACKS -> Stage.UNCHECKED;
            case REFUSES -> Stage.REFUSED;
          };
    }
  }

  PlanMessage.Progress progress(List<PartitionStatus> replicas) {
    Optional<SealedState> held =
        stage == Stage.READY
            ? Optional.of(new SealedState(copy.plan(), sealedMillis))
            : Optional.empty();
    return new PlanMessage.Progress(replicas, held, problem, stage == Stage.REFUSED);
  }

  /** Breaks off a copy from another node. */
  void abort(String reason) {
    if (loan != null) {
      loan.abort(reason);
    }
  }

  /** Tells the survivor of a copy that it has not answered. */
  void offer() {
    if (stage == Stage.OFFERED) {
      parts.tellSurvivor(copy, true);
    }
  }
}
