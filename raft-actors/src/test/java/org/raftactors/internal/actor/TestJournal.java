package org.raftactors.internal.actor;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.raftactors.testkit.internal.actors.JournalStore;
import org.raftactors.testkit.internal.actors.SimulatedJournal;
import org.raftactors.testkit.internal.actors.SimulatedReadJournal;

/** The simulator's journal over {@link TestStore}, for tests in real time. */
public final class TestJournal extends SimulatedJournal {

  /** Makes the read journal for Pekko. */
  public static final class Reads extends SimulatedReadJournal.Provider {
    public Reads(ExtendedActorSystem system, Config config) {
      super(system, TestStore::of);
    }
  }

  @Override
  protected JournalStore storeOf(String persistenceId) {
    return TestStore.of(persistenceId);
  }
}
