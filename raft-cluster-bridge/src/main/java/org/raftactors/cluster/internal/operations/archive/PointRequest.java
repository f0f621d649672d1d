package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.internal.commands.archive.WriteGate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks for a restore point whose instant is after the request, on behalf of an operator or of a
 * stopping node. It asks all nodes, because the archiver may change. Thread-safe.
 */
public final class PointRequest {

  private static final Logger LOG = LoggerFactory.getLogger(PointRequest.class);
  private static final Duration ASK_EVERY = Duration.ofMillis(100);
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Surroundings node;
  private final boolean newBases;
  private ArchiveMessage.Receipt last = new ArchiveMessage.Receipt(0, 0, 0, "");
  private long heardAt;

  private PointRequest(Surroundings node, boolean newBases) {
    this.node = node;
    this.newBases = newBases;
    this.heardAt = node.process().nanoTime();
  }

  /** Sends nothing yet. The result is empty unless the node runs and has an archive. */
  public static Optional<PointRequest> of(ActorSystem<?> system, boolean newBases) {
    return ArchiveWatch.get(system).node().map(node -> new PointRequest(node, newBases));
  }

  /** Returns the point if it is stored, and otherwise asks again, without blocking. */
  public synchronized Optional<Instant> poll() {
    ArchiveMessage.Receipt known = last;
    if (known.pointMillis() != 0) {
      return Optional.of(Instant.ofEpochMilli(known.pointMillis()));
    }
    var unused =
        RollCall.ofPresent(node.state(), node.state().map())
            .ask(
                each ->
                    DirectAsk.<ArchiveMessage.Request, ArchiveMessage.Receipt>stage(
                        node.addresses().service(each, ArchiveAgent.NAME),
                        replyTo ->
                            new ArchiveMessage.Demand(
                                known.archiver(), known.round(), newBases, replyTo),
                        PATIENCE,
                        node.system()),
                (from, receipt) -> heard(receipt));
    return Optional.empty();
  }

  private synchronized void heard(ArchiveMessage.Receipt receipt) {
    last = last.pointMillis() == 0 ? receipt : last;
    heardAt = node.process().nanoTime();
  }

  private synchronized boolean isUnheard() {
    return node.process().nanoTime() - heardAt > PATIENCE.toNanos();
  }

  /** Describes why the point is not stored yet. */
  public synchronized String obstacle() {
    return isUnheard()
        ? "no archiver answers: the system partition p0 has no leader, or its leader has no"
            + " settings for the archive"
        : last.archiver() == 0 ? "the archiver has not answered yet" : last.obstacle();
  }

  /** Waits for the last point of a stopping node, and warns if writes may lack. Never fails. */
  public CompletionStage<?> beforeStop(Duration within) {
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    node.process().executor().execute(() -> pollUntil(stored));
    return node.process().completeOnTimeout(stored, false, within).thenAccept(this::report);
  }

  private void pollUntil(CompletableFuture<Boolean> stored) {
    if (stored.isDone() || node.state().stopped().isDone()) {
      stored.complete(false);
    } else if (poll().isPresent()) {
      stored.complete(true);
    } else {
      node.process().delayed(ASK_EVERY).execute(() -> pollUntil(stored));
    }
  }

  private void report(boolean isStored) {
    ArchiveWatch watch = ArchiveWatch.get(node.system());
    String point = watch.newestPoint().map(Instant::toString).orElse("unknown");
    var moved = WriteGate.get(node.system()).ends(node.state().clusterId());
    watch.endsAtPoint().forEach(end -> moved.remove(end.partition(), end.position()));
    moved.remove(ClusterMap.SYSTEM);
    // Replicas that have stopped with their actor system show no log ends.
    if ((moved.isEmpty() && !node.state().stopped().isDone())
        || (isStored && doesAMajorityStay())) {
      LOG.info("the node stops, and the newest restore point of the log archive is {}", point);
    } else {
      LOG.warn(
          "the node stops, but the log archive may lack its last writes, because {}. The newest"
              + " restore point is {}. Keep the data directories until there is a later point",
          isStored ? "its logs have grown during the stop" : obstacle(),
          point);
    }
  }

  private boolean doesAMajorityStay() {
    NodeState state = node.state();
    long all =
        state.map().nodes().stream().filter(it -> it.standing() != NodeStanding.GONE).count();
    RollCall staying =
        RollCall.ofPresent(state, state.map())
            .only(
                it -> !node.isSelf(it.id()) && !state.presence().conditions().isStopping(it.id()));
    return 2L * staying.nodes().size() > all;
  }
}
