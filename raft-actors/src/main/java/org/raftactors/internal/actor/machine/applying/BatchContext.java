package org.raftactors.internal.actor.machine.applying;

import java.util.OptionalLong;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;

/**
 * The context that a replica gives to its state machine, with a hook for the library's storage
 * adapters. The hook is part of the context, so that it works through an application's wrappers of
 * the state machine.
 */
@InternalApi
public interface BatchContext extends ApplyContext {

  /** The memory for an open batch where no node sets a budget, as in an inspection. */
  long BYTES_WITHOUT_NODE = 32 << 20;

  /**
   * Tells how much the state machine keeps on the heap until the batch ends. If that is much, the
   * batch ends after the current entry. Replicas end their batches at different entries.
   *
   * @param bytes of all commands of the open batch
   * @return false if the node has no room for these bytes. The state machine should then move them
   *     off the heap before the next command of the same entry
   */
  boolean holds(long bytes);

  /**
   * Returns null if each batch must be written at its end. Unlike this context, the result stays
   * valid after the call.
   */
  default @Nullable WriteBehind writeBehind() {
    return null;
  }

  /**
   * Returns the index of the last entry that the leader had applied when it made the record which
   * is being applied. The leader has read that state, without the earlier entries of its round.
   *
   * @return empty unless a record is being applied
   */
  default OptionalLong evaluatedAfter() {
    return OptionalLong.empty();
  }

  /**
   * Returns the time of the entry for a purpose that counts no deadline from it. Unlike {@link
   * #timestamp}, this does not hold the command up while the log time may be about to leap.
   */
  default long entryMillis() {
    return timestamp().toEpochMilli();
  }

  /** Returns false if the command may send messages however many of them wait. */
  default boolean boundsMessages() {
    return true;
  }

  /** Tells whether the command is a message that has never been a letter. */
  default boolean isDirect() {
    return false;
  }

  /** Returns the earliest time for which a bare command may schedule. Only simulations have one. */
  default OptionalLong earliestSchedule() {
    return OptionalLong.empty();
  }
}
