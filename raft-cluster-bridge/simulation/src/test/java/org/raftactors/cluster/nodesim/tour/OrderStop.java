package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;

/**
 * Plain proposals for one key keep their order across a split and a merge. The client has a slow
 * line and a steady stream of proposals, so that proposals are in flight, waiting and arriving when
 * it learns of the change.
 *
 * <p>The judge of the storms cannot demand this order. It must excuse a proposal that is answered
 * before an earlier proposal is applied, because a leader may have rejected only the earlier one.
 * That is rare in a healed cluster, so here it ends the attempt.
 */
record OrderStop(Visit visit, Writes writes, Roles roles) {

  /** A round trip stays well below {@code suspect-after}, after which order is not promised. */
  private static final Duration DELAY = Duration.ofMillis(200);

  private static final Duration INTERVAL = Duration.ofMillis(30);
  private static final int MOST_WRITES = 120;

  void make() {
    if (roles.isSettled(visit.node())) {
      visit.withRemote(Map.of(), this::make);
    }
  }

  private void make(RemoteProcess user) {
    String key = visit.oneOf(Clients.KEYS);
    NodeProcess at = visit.node();
    ClusterPartitions partitions = at.node().cluster().partitions();
    PartitionId parent = writes.ownerOf(at, key).id();
    List<String> overtakers = new ArrayList<>();
    List<Network.Fault> slow = visit.between(user, 0, DELAY);
    slow.forEach(visit.site().network()::add);
    try {
      if (during(user, key, at, () -> partitions.split(parent), overtakers)
          instanceof PartitionChange.Done child) {
        during(user, key, at, () -> partitions.merge(parent, child.partition()), overtakers);
        visit.world().count(Visit.counterOf("stream across a split"));
      }
    } finally {
      slow.forEach(visit.site().network()::remove);
    }
    visit.need(overtakers.isEmpty(), overtakers + " have overtaken earlier proposals");
  }

  /** Returns the end of the change. */
  private PartitionChange during(
      RemoteProcess user,
      String key,
      NodeProcess at,
      Supplier<CompletionStage<PartitionChange>> change,
      List<String> overtakers) {
    writes.committed(user, () -> user.client(key).propose(key, writes.to(key).command()));
    ClusterPartitions partitions = at.node().cluster().partitions();
    var end = visit.send(at, () -> change.get().thenCompose(partitions::whenDone));
    List<Writes.Write> stream = new ArrayList<>();
    List<CompletableFuture<ProposalResult<String>>> outcomes = new ArrayList<>();
    for (int afterTheEnd = 15; afterTheEnd > 0 && stream.size() < MOST_WRITES; ) {
      Writes.Write write = writes.to(key);
      stream.add(write);
      outcomes.add(
          visit.send(user, () -> user.client(key).propose(key, write.command(), Visit.WITHIN)));
      visit.world().runFor(INTERVAL);
      afterTheEnd -= end.isDone() ? 1 : 0;
    }
    int longest = 0;
    String newest = "";
    for (int i = 0; i < stream.size(); i++) {
      ProposalResult<String> outcome = visit.answer(user, outcomes.get(i));
      writes.noteRejection(stream.get(i), outcome);
      if (outcome instanceof ProposalResult.Committed<String> committed) {
        writes.expectResult(stream.get(i), committed.result());
        if (committed.result().length() < longest) {
          overtakers.add(stream.get(i).entry() + " (before " + newest + ")");
        } else {
          longest = committed.result().length();
          newest = stream.get(i).entry();
        }
      }
    }
    return visit.answer(at, end);
  }
}
