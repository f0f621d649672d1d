package org.raftactors.internal.commands.recording;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.internal.core.post.IdRows;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Records the changes of commands, and makes them again without the application. Every state
 * machine on disk has one, whichever factory made it. Called on the state machine's thread.
 */
public interface Recorder {

  /** Gives each key a position that is the same in every cluster, group and named partition. */
  KeySpace HASHES = new KeySpace(1);

  /** A factory that tells whether its state machines record, before it has made any. */
  interface Factory {
    boolean records();
  }

  /** Changes on top of the applied rows, which nothing else sees. It ends by being forgotten. */
  interface Draft {

    /** Makes all changes so far final for this draft. */
    void beginEntry();

    /**
     * Calls the application, and returns its result.
     *
     * @param hasCaller false if nobody could retry the command, so that it may always send
     */
    Object run(ApplyContext context, Object command, boolean hasCaller, Changes changes);

    /** Lets the next command report its reads, and notice that it is aborted. */
    void watch(RunningCommand command);

    /** Takes back all changes since {@link #beginEntry}. */
    void undoEntry();

    IdRows ids();

    /** Estimates the memory of all changes. */
    long bytes();
  }

  /** Tells whether the application has asked for its outcomes to be recorded. */
  boolean records();

  /** Begins a draft between two batches. */
  default Draft draft() {
    return draft(ValueCheck.REFUSE);
  }

  /** The same with the check of rows and messages, which runs only if this recorder records. */
  Draft draft(ValueCheck check);

  /** Makes the changes of one command. */
  void redo(ApplyContext context, byte[] changes);

  /**
   * Reports each key whose rows an applied command writes from now on, by its position in {@link
   * #HASHES}. Null ends that.
   */
  void reportChanges(@Nullable LongConsumer keys);

  /** Changes the rows of request ids, before or after the commands of an entry. */
  void changeIds(ApplyContext context, Consumer<IdRows> change);

  Suspension.Summary suspensions();

  /** Returns the applied record of a key that is suspended or was resumed lately, or else null. */
  @Nullable Suspension suspensionOf(String key);
}
