package org.raftactors.internal.actor.machine;

import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.Round;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.write.DurableState;

/** Message between the parts of a replica. It never leaves the process. */
public sealed interface ShellMessage extends RaftPartition.Command {

  /** To self, behind what is in the mailbox: write all that gathered. At most one is under way. */
  enum WriteNext implements ShellMessage {
    INSTANCE
  }

  /** Time to look at the core's deadlines. One that comes late or for nothing is harmless. */
  enum Tick implements ShellMessage {
    INSTANCE
  }

  /**
   * From the state machine's host: applied and answered.
   *
   * @param index of the last entry of the batch
   * @param bytes of its entries
   */
  public record Applied(long index, long bytes) implements ShellMessage {}

  /**
   * From the state machine's host: it met a committed entry that this version of the application
   * cannot apply. All before it is applied, answered and told with {@link Applied}. The host
   * applies nothing more, drops what it was handed already without answering it, since the shell
   * does that, and refuses linearizable reads, which may have to see the entry. It goes on once it
   * has installed a snapshot that includes the entry.
   *
   * @param index of the entry
   * @param why it cannot be applied, in words
   */
  public record MachineBlocked(long index, String why) implements ShellMessage {}

  /**
   * From the state machine's host: it is blocked in the same way at a merge, without the source's
   * state.
   *
   * @param index of the entry
   * @param source the state that it needs
   * @param why it is not here, in words
   */
  public record SourceMissing(long index, MergeSource source, String why) implements ShellMessage {}

  /**
   * From the state machine's host: that state has come. It waits for {@code HostMessage.Resume}.
   */
  public enum SourceFound implements ShellMessage {
    INSTANCE
  }

  /**
   * From the storage: what is stored for this replica is damaged.
   *
   * @param what and where
   */
  record Damaged(String what) implements ShellMessage {}

  /**
   * From the storage: it cannot tell whether the replica's empty journal was deleted.
   *
   * @param cause failure that ends the replica
   */
  record DeletionUnknown(Throwable cause) implements ShellMessage {}

  /**
   * From the state machine's host: to be compared with the others'.
   *
   * @param index up to where all was applied
   * @param digest of that
   */
  public record Digested(long index, long digest) implements ShellMessage {}

  /**
   * From the state machine's host: the digests of what the commands have written.
   *
   * @param origin of the digest after the last entry
   * @param index of the last entry
   * @param values the digest after each of the consecutive entries up to there
   * @param due true if the replicas are to compare their digests now
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Wrote(long origin, long index, long[] values, boolean due)
      implements ShellMessage {}

  /** From the timer of the {@code WriteComparison}: the other replicas have had time to answer. */
  enum ComparisonEnded implements ShellMessage {
    INSTANCE
  }

  /** From the timer of the {@code WriteMarks}: the journal may still lack the newest mark. */
  enum MarkIsDue implements ShellMessage {
    INSTANCE
  }

  /** From the state machine's host, once: the state has sent or received messages between keys. */
  public enum UsesMessages implements ShellMessage {
    INSTANCE
  }

  /**
   * From the journal's reader.
   *
   * @param fetch the request
   * @param entries entries that were found, empty after a failure
   * @param failure reason why nothing was found, null if the journal answered
   */
  record Fetched(Effect.Fetch fetch, List<LogEntry> entries, @Nullable Throwable failure)
      implements ShellMessage {}

  /**
   * From the journal's reader, for one who follows the log.
   *
   * @param reader gets the entries, on the thread of the replica
   * @param fromIndex first index that was asked for
   * @param entries entries that were found, empty after a failure
   * @param failure reason why nothing was found, null if the journal answered
   */
  record LogRead(
      Consumer<List<LogEntry>> reader,
      long fromIndex,
      List<LogEntry> entries,
      @Nullable Throwable failure)
      implements ShellMessage {}

  /**
   * The deletion of events has ended.
   *
   * @param to the sequence number of the last one
   * @param failure reason why they were not deleted, null if they were
   */
  record Deleted(long to, @Nullable Throwable failure) implements ShellMessage {}

  /**
   * An event was written, while it was in doubt whether another process goes on with the journal.
   *
   * @param number of the write
   * @param state after it
   */
  record Durable(long number, DurableState state) implements ShellMessage {}

  /**
   * The journal was read to its end.
   *
   * @param durable state after all events
   * @param log the same with a tail of entries
   * @param isEmpty true if the journal has never had an event
   */
  public record Recovered(DurableState durable, RaftLog log, boolean isEmpty)
      implements ShellMessage {}

  /** The journal was read to its end, which says that the replica has left its partition. */
  enum Removed implements ShellMessage {
    INSTANCE
  }

  /**
   * From the parent: the state machine's host has ended.
   *
   * @param cause failure that ends the replica, too
   */
  public record MachineGone(Throwable cause) implements ShellMessage {}

  /** To the parent: the replica has recovered, and its state machine is there. */
  enum Running implements ShellMessage {
    INSTANCE
  }

  /**
   * To the parent: this replica has crashed, and answers what was sent to it until {@link DieNow}.
   *
   * @param replica the actor
   * @param cause failure that ended it
   */
  record Dying(ActorRef<RaftPartition.Command> replica, Throwable cause) implements ShellMessage {}

  /** From the parent: nothing more is passed on. Behind it, no client waits in the mailbox. */
  enum DieNow implements ShellMessage {
    INSTANCE
  }

  /**
   * To the parent: the replica may be started.
   *
   * @param start as which
   */
  record Turn(StartLimiter.Start start) implements ShellMessage {}

  /** To the parent, by itself: the back-off is over. */
  enum Respawn implements ShellMessage {
    INSTANCE
  }

  /** Tells the parent that an attempt to store a verdict has ended, with a failure or with null. */
  record VerdictStored(Outvoted verdict, @Nullable Throwable failure) implements ShellMessage {}

  /** Tells the parent to retry storing a verdict. */
  record StoreVerdict(Outvoted verdict) implements ShellMessage {}

  /**
   * From the state machine's host: a commit is ready for the log.
   *
   * @param number of the {@code HostMessage.Complete}
   * @param decision with the command of its ticket, if that is open
   */
  public record Completed(long number, ExactlyOnceEntry.Decide decision) implements ShellMessage {}

  /**
   * From the state machine's host: timers to be fired.
   *
   * @param timers their entries, perhaps none
   */
  public record Due(List<ExactlyOnceEntry> timers) implements ShellMessage {}

  /** Time to look at the next timer in the log. One that comes for nothing is harmless. */
  enum TimerTick implements ShellMessage {
    INSTANCE
  }

  /**
   * From the state machine's host: the requests that the table knows.
   *
   * @param number of the {@code HostMessage.FindKnown}
   * @param known true for each request that the table knows
   */
  public record Known(long number, List<Boolean> known) implements ShellMessage {}

  /** Something in the table of a quiet partition may have expired. */
  enum QuietTick implements ShellMessage {
    INSTANCE
  }

  /** The payloads of the first entries of a round; none if the state machine must not evaluate. */
  public record Evaluated(Round round, List<Payload> records) implements ShellMessage {}

  /** A round has not run, because the messages of callers are behind. A release follows soon. */
  public record HoldCallers(Round round) implements ShellMessage {}

  /** Ends a {@link HoldCallers}. */
  public enum ReleaseCallers implements ShellMessage {
    INSTANCE
  }
}
