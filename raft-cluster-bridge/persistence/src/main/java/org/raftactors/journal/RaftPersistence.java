package org.raftactors.journal;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.journal.internal.connection.JournalSettings;
import org.raftactors.journal.internal.connection.Modes;
import org.raftactors.journal.internal.lease.LeaseMachine;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.state.StateStore;

/**
 * The replicated journal of an actor system. An application that includes {@code
 * raft-persistence.conf} needs this class only if it runs a state machine of its own on the same
 * nodes, which is the mode {@code beside}.
 *
 * <p>The comments of the plugin ids state what each plugin guarantees.
 *
 * <p>All copies of the plugins' sections share one journal, so two plugin ids do not separate equal
 * persistence ids. An entity's partition follows from Pekko's slice of its id, so a few similar ids
 * often share a partition. The cluster has two further partitions, for its own records and for
 * leases. With 4 partitions you therefore see p0 to p5, and the operators' tools count 5, because
 * they leave out p0.
 *
 * <p>The plugins' settings replace some defaults of Pekko that would do harm with this journal, and
 * a warning is logged if you set one back.
 *
 * <h2>Modes</h2>
 *
 * <p>A change between {@code alone} and {@code beside} needs a new cluster, and an import with
 * {@code OtherPlugins.inSystem}. The include sets {@code raft-actors.node.cluster-kind}, so that a
 * node in the other mode is refused. To add the mode {@code beside} to an existing cluster, set
 * that cluster's kind after the include, which is empty by default. Do not set it in the mode
 * {@code alone}.
 *
 * <h2>Shutdown</h2>
 *
 * <p>Entities can persist in every phase of the coordinated shutdown before {@code
 * actor-system-terminate}. The node stops in the phase {@code raft-stop}, after it has served other
 * stopping members for up to 20 seconds. Add a last phase of your own to {@code
 * phases.raft-stop.depends-on} after the include. A member that has been downed cannot count on its
 * last writes.
 *
 * <h2>Faults of Pekko</h2>
 *
 * <ul>
 *   <li>In Pekko 1.7.0, Replicated Event Sourcing drops an event of another replica that arrives
 *       while the entity saves a snapshot.
 *   <li>In Pekko 1.7.0, a {@code DurableStateBehavior} that takes a deletion and then a write from
 *       its stash reuses a revision, so the write is fenced. Wait for the answer to a deletion.
 *   <li>In the source of Pekko Projections 1.0.0 and 1.1.0, {@code
 *       DurableStateSourceProvider.changesBySlices} throws for a deleted state. Use {@code
 *       changesByTag}, or a {@code SourceProvider} whose {@code extractCreationTime} accepts a
 *       {@code DeletedDurableState}.
 * </ul>
 */
public final class RaftPersistence {

  /**
   * The plugin id of the journal.
   *
   * <p>The journal accepts events only if their first sequence number is the id's highest number
   * plus one. So it fences a stale writer, which is an instance of an entity that has missed the
   * events of another instance, with a {@link StaleWriterException}. A stale instance can still
   * answer commands that persist nothing. It can also save a snapshot of the events that it has
   * seen, but its deletions of events and snapshots fail with the same exception.
   *
   * <p>The journal never rejects an event; it only fails. An event that is too large, or for which
   * a serializer or an event adapter throws, is a failure that stops the entity, and nothing of its
   * batch is stored. The events of one {@code persist} or {@code persistAll} are stored atomically.
   * A long batch of {@code persistAsync} calls may be stored in several steps, so a failure can
   * leave its first events stored.
   *
   * <p>Each request is retried for {@code raft-actors.persistence.replicated.deadline}. Each write
   * has a random id, so a retry is never stored twice. A write that fails at the deadline may still
   * be stored later. The entity's next instance then either replays it, or is fenced at its first
   * write and recovers again.
   *
   * <p>A recovery sees every write that was acknowledged before the recovery began. It fails, and
   * can be retried, if another instance deletes events that it needs. A deletion of events or of
   * snapshots is atomic, whatever its size is, and never lowers the highest sequence number.
   *
   * <p>One thread of each process serializes all events, and it also waits for an {@code
   * AsyncSerializer}. Keep the journal's {@code plugin-dispatcher}, since the order of an actor's
   * answers depends on that single thread.
   */
  public static final String JOURNAL = JournalSettings.PATH + ".journal";

  /**
   * The plugin id of the snapshot store.
   *
   * <p>A snapshot is written in parts, and becomes visible with its last part. A failed save leaves
   * the earlier snapshots alone, also an earlier snapshot with the same sequence number. A
   * successful save replaces that snapshot, whatever their timestamps are. A save that has failed
   * or was retried can arrive late, so a snapshot that is deleted soon after such a save may
   * return. The parts of a failed save are removed when the entity next saves or deletes a
   * snapshot. The partition's leader also removes them after an hour.
   *
   * <p>The saves of an entity run one after the other. A classic actor need not wait for the answer
   * to a save, so the snapshots that wait for an earlier save may take 64 MiB in a process. Further
   * saves of such entities fail.
   *
   * <p>With Pekko's {@code snapshot-is-optional}, a recovery replays all events if the snapshot
   * cannot be loaded. If events that the snapshot covers have been deleted, the recovery fails
   * instead of giving the entity a wrong state.
   *
   * <p>The default journal and the default snapshot store must both be replicated, or neither. If
   * an entity names another plugin for one of them, its recovery cannot notice that it has missed
   * the snapshot that replaces deleted events. The entity then recovers with a wrong state. That
   * happens if you change the snapshot store on existing data, if the store is local to a member,
   * or if two instances of the entity run at once. An entity whose snapshot is ahead of the journal
   * is fenced at every write, so do not keep an old snapshot store with an empty journal.
   */
  public static final String SNAPSHOT_STORE = JournalSettings.PATH + ".snapshot";

  /**
   * The plugin id of the durable state store.
   *
   * <p>A state is written or deleted only at its stored revision plus one, so stale writers are
   * fenced. A deletion keeps its revision, and the entity goes on with the next revision.
   *
   * <p>Pekko answers a command with the effect {@code delete} before the deletion is stored, and
   * ignores a failure of the deletion. The plugin logs such a failure, and fails all writes of that
   * id until the same process has read the id again. A recovery does that, but so does your own
   * call of {@code getObject}.
   *
   * <p>The store implements {@code DurableStateStoreQuery} and {@code
   * DurableStateStoreBySliceQuery}, with the offsets of the read journal. These queries emit only
   * the newest revision. A current query leaves out a state that is changed before the query has
   * reached it. The next query from the last offset emits that state if it has not changed again. A
   * live query also emits states that change without a pause.
   */
  public static final String STATE_STORE = JournalSettings.PATH + ".state";

  /** The plugin id of the read journal. */
  public static final String READ_JOURNAL = JournalSettings.PATH + ".query";

  private RaftPersistence() {}

  /**
   * Gives the journal as a named application, which every node passes to {@code RaftNode.start}.
   *
   * @param system the actor system of the node
   * @return the application
   * @throws IllegalStateException if the mode is not {@code beside}
   */
  public static NamedApplication<?, ?, ?> application(ActorSystem<?> system) {
    JournalSettings settings = JournalSettings.read(system.settings().config());
    if (settings.isClient() || !settings.isNamed()) {
      String mode = JournalSettings.PATH + ".mode";
      throw new IllegalStateException(
          "%s is %s, but must be beside if the application starts the node with the journal"
              .formatted(mode, system.settings().config().getString(mode)));
    }
    return Modes.named(system, settings);
  }

  /**
   * Gives the journal and the leases as named applications for {@code AdminTool.withApplications}.
   * In the mode {@code beside}, a program needs them and the main application to restore the log
   * archive.
   *
   * @param temporary a store that {@link StateStore#temporary} has made
   * @return the applications, which cannot be used to start a node
   */
  public static List<NamedApplication<?, ?, ?>> applicationsForReplay(StateStore temporary) {
    return List.of(
        Modes.forReplay(temporary.recording(new JournalMachine())), LeaseMachine.APPLICATION);
  }
}
