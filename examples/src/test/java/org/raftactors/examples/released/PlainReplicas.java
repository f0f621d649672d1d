package org.raftactors.examples.released;

import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Function;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.raftactors.Connect;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.RaftPartition.Command;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.RocksDbLogs;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.examples.embedding.Tickets;

/** Three replicas with {@link Tickets}, which are plain actors without a node or a group. */
final class PlainReplicas implements AutoCloseable {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final ConditionFactory PATIENTLY = Awaitility.await().atMost(PATIENCE);
  private static final List<ReplicaId> VOTERS =
      List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));

  private final Map<ReplicaId, ActorRef<Command>> replicas = new TreeMap<>();
  private final ActorSystem<Void> system;

  PlainReplicas(Path directory) {
    system = systemWithoutNode(directory);
    VOTERS.forEach(this::spawn);
  }

  static ActorSystem<Void> systemWithoutNode(Path directory) {
    var settings = Map.of("raft-actors.persistence.rocksdb.store.directory", directory.toString());
    return ActorSystem.create(
        Behaviors.empty(), "spawned", ConfigFactory.load(ConfigFactory.parseMap(settings)));
  }

  private void spawn(ReplicaId self) {
    var replica =
        RaftPartition.create(
            RocksDbLogs.settings(system),
            new ReplicaSpec("desks", new PartitionId(1), self, VOTERS),
            Tickets.CODECS,
            partition -> new Tickets(),
            RocksDbLogs.logStore(system),
            Map.copyOf(replicas));
    ActorRef<Command> ref = system.systemActorOf(replica, "desks-" + self, Props.empty());
    replicas.values().forEach(other -> other.tell(new Connect(self, ref)));
    replicas.put(self, ref);
  }

  /** Writes a sample: the snapshots have two tickets for meat, and the logs have a third. */
  static void record(Path directory) {
    try (PlainReplicas plain = new PlainReplicas(directory)) {
      List.of("meat", "cheese", "meat").forEach(plain::take);
      takeSnapshots(plain.system, plain.replicas.values());
      List.of("meat", "bread").forEach(plain::take);
    }
  }

  static void takeSnapshots(ActorSystem<?> system, Collection<ActorRef<Command>> replicas) {
    for (ActorRef<Command> replica : replicas) {
      PATIENTLY.until(
          () -> ask(system, replica, TakeSnapshot::upToDate),
          (SnapshotResult result) -> !(result instanceof SnapshotResult.NotTaken));
    }
  }

  /** Asks the replicas in turn, until one of them does not reject the command. */
  long take(String desk) {
    var outcome = PATIENTLY.until(() -> offer(new Tickets.Take(desk)), each -> !isRejected(each));
    if (outcome instanceof ProposalResult.Committed<Long> committed) {
      return committed.result();
    }
    throw new AssertionError(outcome);
  }

  private ProposalResult<Long> offer(Tickets.Take take) {
    var each = replicas.values().iterator();
    ProposalResult<Long> outcome;
    do {
      outcome = ask(system, each.next(), to -> Propose.of(Tickets.CODECS.command(), take, to));
    } while (isRejected(outcome) && each.hasNext());
    return outcome;
  }

  private static boolean isRejected(ProposalResult<Long> outcome) {
    return outcome instanceof ProposalResult.Rejected;
  }

  private static <T> T ask(
      ActorSystem<?> system, ActorRef<Command> replica, Function<ActorRef<T>, Command> message) {
    return done(AskPattern.ask(replica, message, PATIENCE, system.scheduler()));
  }

  @Override
  public void close() {
    system.terminate();
    done(system.getWhenTerminated());
  }
}
