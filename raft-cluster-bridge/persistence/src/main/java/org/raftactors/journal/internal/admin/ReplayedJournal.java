package org.raftactors.journal.internal.admin;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.state.StateStore;

/**
 * Makes the journal's state machines for a replay of the log archive. Their rows are among the
 * temporary files, which other commands never touch.
 */
final class ReplayedJournal implements StateMachineFactory<Command, Query, Answer>, AutoCloseable {

  /** The end of the id of a cluster in the mode {@code beside}. */
  private static final String BESIDE = "--journalbeside";

  private @Nullable StateStore store;

  @Override
  public StateMachine<Command, Query, Answer> create(ReplicaContext replica) {
    if (replica.spec().clusterId().endsWith(BESIDE)) {
      throw new IllegalStateException(
          "the cluster runs the journal beside an application whose state machine JournalAdmin"
              + " lacks. Give that application and RaftPersistence.applicationsForReplay to"
              + " AdminTool.withApplications");
    } else if (store == null) {
      store = StateStore.temporary(Path.of(System.getProperty("java.io.tmpdir")));
    }
    return store.recording(new JournalMachine()).create(replica);
  }

  @Override
  public StateMachine<Command, Query, Answer> create(PartitionId partition) {
    throw new UnsupportedOperationException(
        "a replay names the replica, and not only " + partition);
  }

  @Override
  public void close() {
    if (store != null) {
      store.close();
    }
  }
}
