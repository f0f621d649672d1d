package org.raftactors;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.PartitionParent;
import org.raftactors.internal.actor.SharedSettings;
import org.raftactors.internal.actor.StorageDiscard;
import org.raftactors.internal.actor.UndeliveredRequests;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.support.pekko.Mailboxes;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.Versions;

/**
 * One replica of a partition as an actor. Its reference stays the same when the replica crashes and
 * is started again, so peers and clients may keep it for as long as the actor system lives.
 *
 * <p>A replica that crashes, because its journal failed or did not answer, is started again after a
 * back-off, from what is durable. One whose state machine throws, whose journal is damaged, or that
 * finds a state that must never be, stays stopped for as long as the actor system lives, keeps its
 * files, and says so in {@link PartitionStatus} and in the log. Damage is found when a record is
 * read: at a start, or when entries that are not in memory any more are read back.
 *
 * <p>To run replicas without a node or a {@code RaftGroup}, give each replica an id that no other
 * replica of its partition has ever had, and the ids of the first voters. A replica gets the
 * references of the other replicas when it is created, or from a later {@link Connect}. {@code
 * RocksDbLogs} supplies the settings and the {@link LogStore} for the RocksDB plugin. Call {@link
 * #refuseUndelivered} before the first replica starts. {@link Command} lists the messages.
 *
 * <p>A replica runs on the dispatcher on which you spawn it, because all its messages arrive there.
 * If your application may block its default dispatcher, spawn the replica on {@code
 * raft-actors.dispatcher}. A bounded mailbox can cost it requests and messages of its peers, but
 * never a message between its own parts.
 *
 * <p>A first member whose journal is empty may have lost it, so it takes part in nothing until it
 * has asked the first voters. It founds the partition if all their logs are empty, and otherwise
 * catches up from a majority that has kept its logs. Meanwhile it rejects requests with {@link
 * RejectCause#REPLICA_EMPTY}. It asks nobody if it uses {@code RocksDbLogs} in an actor system
 * without remoting, where all replicas share one store. A replica that has joined later asks nobody
 * either, so replace it by one with a new id if it loses its journal.
 *
 * <p>Only the leader accepts proposals. Another replica rejects them with {@link
 * RejectReason#NOT_LEADER}, and names the leader if it knows the leader. If it names none, wait for
 * the rejection's {@code retryAfter}, and ask again. A replica that is still reading its log
 * rejects proposals with {@link RejectReason#RESTORING}. Only a node and a group have a client for
 * sessions, request ids, tickets and timers.
 */
public final class RaftPartition {

  private RaftPartition() {}

  /**
   * Message to a replica: {@link Propose}, {@link Read}, {@link Describe}, {@link
   * TransferLeadership}, {@link ChangeMembers}, {@link TakeSnapshot}, {@link Connect}, or an
   * internal one. Not meant to be implemented by applications.
   */
  public interface Command {}

  /**
   * The behavior of one replica. Never run two at a time with the same {@link
   * ReplicaSpec#persistenceId()}, in all of the cluster.
   *
   * @param settings of the partition
   * @param spec which replica it is
   * @param codecs of commands, queries and results
   * @param factory makes the state machine
   * @param logStore the storage behind the journal; at the least it must tell damage
   * @param peers the other replicas as far as they are known; more by {@link Connect}
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the behavior, to be spawned under any name on any dispatcher
   */
  public static <C, Q, R> Behavior<Command> create(
      PartitionSettings settings,
      ReplicaSpec spec,
      Codecs<C, Q, R> codecs,
      StateMachineFactory<C, Q, R> factory,
      LogStore logStore,
      Map<ReplicaId, ActorRef<Command>> peers) {
    return create(settings, spec, codecs, factory, logStore, ReplicaLookup.NONE, peers);
  }

  /**
   * The same for a partition whose members change: replicas find each other by a lookup.
   *
   * @param settings of the partition
   * @param spec which replica it is
   * @param codecs of commands, queries and results
   * @param factory makes the state machine
   * @param logStore the storage behind the journal
   * @param lookup finds the other replicas
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the behavior, to be spawned under any name on any dispatcher
   */
  @InternalApi
  public static <C, Q, R> Behavior<Command> create(
      PartitionSettings settings,
      ReplicaSpec spec,
      Codecs<C, Q, R> codecs,
      StateMachineFactory<C, Q, R> factory,
      LogStore logStore,
      ReplicaLookup lookup) {
    return create(settings, spec, codecs, factory, logStore, lookup, Map.of());
  }

  private static <C, Q, R> Behavior<Command> create(
      PartitionSettings settings,
      ReplicaSpec spec,
      Codecs<C, Q, R> codecs,
      StateMachineFactory<C, Q, R> factory,
      LogStore logStore,
      ReplicaLookup lookup,
      Map<ReplicaId, ActorRef<Command>> peers) {
    Versions.require();
    return Behaviors.setup(
        context -> {
          ReplicaEnvironment environment = ReplicaEnvironment.of(context.getSystem()).with(lookup);
          Behavior<Command> parent =
              PartitionParent.create(
                  new ReplicaBlueprint<>(settings, spec, codecs, factory, logStore, environment),
                  peers);
          return Mailboxes.isUnbounded(context) ? parent : OwnActors.inChild(Command.class, parent);
        });
  }

  /**
   * Ends a replica that has left its partition, and deletes its data, but for a mark in its journal
   * that keeps its id from ever voting again. What a state machine keeps by itself stays. A crash
   * leaves the replica whole, or ended with some of its data: then repeat it.
   *
   * @param system actor system that the replica belongs to
   * @param settings of the partition
   * @param spec the replica, whose actor has stopped
   * @param logStore the storage behind the journal
   * @return completed when its data is gone
   */
  public static CompletionStage<Done> end(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, LogStore logStore) {
    return logStore
        .destroy(system, settings, spec.persistenceId())
        .thenApplyAsync(
            done -> {
              try {
                Snapshots.deleteAll(system, settings, spec);
                return done;
              } catch (IOException e) {
                throw new UncheckedIOException("cannot delete the snapshots of " + spec.self(), e);
              }
            },
            SnapshotLimits.get(system).blocking());
  }

  /**
   * The same, and then calls {@link StateMachineFactory#discard} once the replica's last state
   * machine is closed. Do not use it while another replica of the partition needs that storage. A
   * replica that is started after this call, on the same node, waits for the deletion.
   *
   * @param system actor system that the replica belongs to
   * @param settings of the partition
   * @param spec the replica, whose actor has stopped
   * @param logStore the storage behind the journal
   * @param factory deletes the state machine's own storage
   * @param node the id of the replica's node, or empty for a replica without a node
   * @return completed when its data is gone; fails if the application throws, or hangs for {@code
   *     apply-stall-timeout}. Retry after a failure or a crash
   */
  public static CompletionStage<Done> end(
      ActorSystem<?> system,
      PartitionSettings settings,
      ReplicaSpec spec,
      LogStore logStore,
      StateMachineFactory<?, ?, ?> factory,
      Optional<String> node) {
    return StorageDiscard.after(
        system, settings, spec, factory, node, () -> end(system, settings, spec, logStore));
  }

  /**
   * Makes an actor system refuse the requests that come to it for replicas which have stopped, or
   * were not started yet: they did not happen. Without this, their senders would wait until their
   * deadlines for an unknown outcome. To be called once, before the first replica is started.
   *
   * @param system the actor system
   * @param settings of its partitions
   */
  public static void refuseUndelivered(ActorSystem<?> system, PartitionSettings settings) {
    system.systemActorOf(UndeliveredRequests.create(settings), "raft-undelivered", OwnActors.PROPS);
  }

  /**
   * Checks the settings that all replicas of an actor system share. Without this call, a wrong
   * value is noticed only when the first replica starts.
   *
   * @param system an actor system with remoting
   * @throws IllegalArgumentException naming the setting that is wrong
   */
  @InternalApi
  public static void checkSharedSettings(ActorSystem<?> system) {
    SharedSettings.check(system);
  }
}
