package org.raftactors;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.actor.log.JournalWriter;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.PluginDeletion;

/**
 * Gives a replica the operations on its log that a Pekko journal does not offer. A lambda
 * implements only {@link #isDamage}; the other methods have defaults, of which {@link #destroy} and
 * {@link #delete} go through the journal plugin.
 *
 * <p>The events and the log's metadata carry their own checksums, so altered data stops a replica
 * with any journal. In other respects, a journal such as Pekko's JDBC plugin protects less than a
 * node does:
 *
 * <ul>
 *   <li>If only the newest events are missing, the replica silently forgets votes and acknowledged
 *       commands. A start notices a gap, and a founder without any event asks the other voters.
 *   <li>If the journals of all replicas are empty, they begin anew. So if the replicas share a
 *       database, create its tables only once, and treat missing tables as damage.
 *   <li>An older copy of the database is not noticed, so never start a replica from a copy.
 *   <li>A power cut loses nothing if each commit is synced. A database that syncs later can lose
 *       votes.
 *   <li>On a full disk, replicas crash and restart until there is room. Implement {@link #hasRoom}
 *       and {@link #hasRoomToFinish} to reject work earlier.
 *   <li>A busy or hanging disk counts as a temporary failure. After ten failures in a row, across
 *       all replicas, Pekko's circuit breaker fails all writes for 30 s.
 *   <li>Damage in data that is never read is not detected.
 * </ul>
 */
@FunctionalInterface
public interface LogStore {

  /**
   * Tells whether an exception means that the journal, or its snapshot, is damaged or of a version
   * that its plugin cannot read; then the replica stays stopped. Asked for each exception of a
   * failure's cause chain, on any thread; must have no state and not throw. Must be false for
   * temporary errors, such as a busy disk: only the plugin's own exceptions tell them from damage.
   * If this knows none of them ({@code failure -> false}), a replica that has lost entries is
   * started again for ever, and may vote and lead between. For {@code raft-persistence-rocksdb} it
   * is true of a {@code RocksDbStoreException} with the reason {@code CORRUPTED} or {@code FORMAT}.
   *
   * @param failure exception of the journal or the snapshot store
   * @return true if a restart would only repeat or hide the failure
   */
  boolean isDamage(Throwable failure);

  /**
   * Tells a replica as soon as what is stored under its persistence id is known to be damaged, also
   * by somebody else than the replica, such as a check after a power failure: what it has promised
   * may be forgotten then, so it stops for good. Called at each start of the replica, on its
   * thread: no I/O.
   *
   * @param system actor system of the journal
   * @param persistenceId of the replica
   * @param listener told once, on any thread, what is damaged and where; at once if that is known
   *     already
   * @return run when the replica ends
   */
  default Runnable watchDamage(
      ActorSystem<?> system, String persistenceId, Consumer<String> listener) {
    return () -> {};
  }

  /**
   * Tells whether an empty journal was deleted, and so is not a new journal. A replica whose
   * journal is empty takes part in nothing until it has the answer. It stops for good if the
   * journal was deleted, because it has forgotten its promises. If the answer fails, the replica
   * starts again. Called on the replica's thread: must not block.
   *
   * @param system the actor system of the journal
   * @param persistenceId of the replica
   * @return the time of the deletion; empty if the store knows of none
   */
  default CompletionStage<Optional<Instant>> deletedAt(
      ActorSystem<?> system, String persistenceId) {
    return CompletableFuture.completedFuture(Optional.empty());
  }

  /**
   * Tells whether the journal may lack its last event, and with it entries that the replica
   * acknowledged, as after a power failure whose traces look the same; never a term, a vote or
   * members. Then the replica votes only for the leader that it followed before, or for a log at
   * least as up to date as every other voter has shown, until it has caught up with a later leader.
   * A replica with an empty journal has acknowledged nothing, so it has caught up at once. Called
   * at each start of the replica, on its thread: no I/O.
   *
   * @param system the actor system of the journal
   * @param persistenceId of the replica
   * @return false if nothing acknowledged can be missing, or it has caught up since
   */
  default boolean mayLackEnd(ActorSystem<?> system, String persistenceId) {
    return false;
  }

  /**
   * A replica for which {@link #mayLackEnd} was true has in its journal all that was ever committed
   * on the strength of it. Called on the replica's thread: no I/O.
   *
   * @param system actor system of the journal
   * @param persistenceId of the replica
   */
  default void caughtUp(ActorSystem<?> system, String persistenceId) {}

  /**
   * Tells whether nobody else can have gone on with the journal, as another process may while this
   * one stands still and its volume is moved. While that is not certain, the replica takes no
   * messages of others, so it neither votes nor acknowledges, and serves no stale reads. Called for
   * each of them, on the replica's thread: no I/O.
   *
   * @param system the actor system of the journal
   * @return true if the journal holds all that was ever promised under its persistence id
   */
  default boolean mayPromise(ActorSystem<?> system) {
    return true;
  }

  /**
   * Tells whether the storage has room for new work. While it has none, the replica takes no
   * proposals as a leader, but goes on with everything else: it votes, leads, finishes what was
   * proposed, and serves reads; and it takes snapshots earlier, so that its log shrinks. Called for
   * each proposal and now and then, on the replica's thread: no I/O.
   *
   * @param system the actor system of the journal
   * @return false well before {@link #hasRoomToFinish} is
   */
  default boolean hasRoom(ActorSystem<?> system) {
    return true;
  }

  /**
   * Tells whether the storage has room for the commands that leaders have accepted already. While
   * it has none, the replica takes no commands as a follower either. A new leader cannot begin
   * before a majority has taken what it found in its own log: as long as all others are without
   * this room, that may have to wait. Called for each message with commands, on the replica's
   * thread: no I/O.
   *
   * @param system the actor system of the journal
   * @return false well before writes fail, so that votes can still be written
   */
  default boolean hasRoomToFinish(ActorSystem<?> system) {
    return true;
  }

  /**
   * Tags that an event is handed to the journal with, for a journal that makes something of them.
   *
   * @param changesVote true if the event changes term, vote or members, or replaces entries of the
   *     log; such an event must never be forgotten unnoticed
   * @param hasCommands true if it holds commands; without, it is small, and the replica needs it to
   *     take part in elections
   * @return tags, none for a journal that keeps them
   */
  default Set<String> tags(boolean changesVote, boolean hasCommands) {
    return Set.of();
  }

  /**
   * Ends a journal for good, before all else that stands in it goes: its last event then says that
   * the replica has left its partition, and stays. A start that finds it does nothing more, since a
   * replica that has forgotten its promises must not vote again under its id. A crash leaves the
   * journal ended or whole. May be repeated; never while the replica runs.
   *
   * @param system actor system of the journal
   * @param settings names the plugins
   * @param persistenceId of the replica
   * @return completed when nothing is left but that event
   */
  default CompletionStage<Done> destroy(
      ActorSystem<?> system, PartitionSettings settings, String persistenceId) {
    return new JournalWriter(system, settings, persistenceId, tags(true, false))
        .end()
        .thenComposeAsync(
            last -> delete(system, settings, persistenceId, last - 1, Long.MAX_VALUE),
            OwnActors.executor(system));
  }

  /**
   * Deletes what a replica does not need any more: events that a snapshot of the state machine
   * replaces, and older states of its log. Called on the replica's thread, one call at a time for
   * each replica; a call that fails is made again with the next snapshot.
   *
   * @param system actor system of the journal
   * @param settings names the plugins
   * @param persistenceId of the replica
   * @param eventsTo the sequence number of the last event to delete, 0 for none
   * @param snapshotsTo the sequence number of the last state of the log to delete, 0 for none
   * @return completed when it is done
   */
  default CompletionStage<Done> delete(
      ActorSystem<?> system,
      PartitionSettings settings,
      String persistenceId,
      long eventsTo,
      long snapshotsTo) {
    return PluginDeletion.delete(system, settings, persistenceId, eventsTo, snapshotsTo);
  }
}
