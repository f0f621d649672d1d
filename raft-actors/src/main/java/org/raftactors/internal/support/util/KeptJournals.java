package org.raftactors.internal.support.util;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.LogStore;

/**
 * A store in which an empty journal can be known to be new. With any other store, a founder whose
 * journal is empty asks the other voters before it takes part.
 */
public interface KeptJournals extends LogStore {

  /** Returns false if a journal can be lost unnoticed while other replicas keep theirs. */
  default boolean isEmptyJournalNew(ActorSystem<?> system) {
    return true;
  }
}
