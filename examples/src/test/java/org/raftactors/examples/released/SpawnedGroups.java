package org.raftactors.examples.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.embedding.Tickets;
import org.raftactors.examples.recipes.Transfers;
import org.raftactors.state.StateStore;

/** Two groups of three replicas without a node. One has its state on the heap, and one in rows. */
final class SpawnedGroups implements AutoCloseable {

  final HeapPayments payments;

  private final ActorSystem<Void> system;
  private final List<ActorRef<RaftPartition.Command>> replicas = new ArrayList<>();
  private final RaftClient<Tickets.Take, Tickets.Last, Long> desks;

  SpawnedGroups(Path directory) {
    system = PlainReplicas.systemWithoutNode(directory.resolve("store"));
    payments = new HeapPayments(spawn("payments", Transfers.APPLICATION), directory);
    var rows = StateStore.get(system).recording(new Desks());
    var codecs = Tickets.CODECS.withKeys(Tickets.Take::desk, Tickets.Last::desk);
    desks = spawn("desks", RaftApplication.of(codecs, rows));
  }

  private <C, Q, R> RaftClient<C, Q, R> spawn(String name, RaftApplication<C, Q, R> application) {
    RaftGroup<C, Q, R> group = RaftGroup.of(system, name, 3, application);
    for (int number = 1; number <= 3; number++) {
      replicas.add(system.systemActorOf(group.replica(number), name + number, Props.empty()));
    }
    return group.client();
  }

  /** Writes a sample: each group has one round in its snapshots, and a second one in its logs. */
  static void record(Path directory) throws IOException {
    try (SpawnedGroups groups = new SpawnedGroups(directory)) {
      groups.payments.open();
      groups.payments.record(1);
      groups.takeOnce("in-the-snapshot");
      PlainReplicas.takeSnapshots(groups.system, groups.replicas);
      groups.payments.record(2);
      groups.takeOnce("in-the-log");
    }
  }

  /** Returns the number that the first attempt with this id has taken. */
  long takeOnce(String id) {
    return HeapPayments.committed(attempt(id));
  }

  /** Tells whether a retry is known to be applied, which a lost result also shows. */
  boolean isApplied(String id) {
    ProposalResult<Long> outcome = done(attempt(id));
    return outcome instanceof ProposalResult.Committed
        || (outcome instanceof ProposalResult.Unknown<Long> unknown
            && unknown.reason() == UnknownReason.RESULT_LOST);
  }

  private CompletionStage<ProposalResult<Long>> attempt(String id) {
    return desks.proposeOnce(new Tickets.Take("meat"), RequestId.of(id, "meat".getBytes(UTF_8)));
  }

  @Override
  public void close() {
    system.terminate();
    done(system.getWhenTerminated());
  }
}
