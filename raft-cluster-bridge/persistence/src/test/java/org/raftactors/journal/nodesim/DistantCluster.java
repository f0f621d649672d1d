package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.streams.Queries;
import org.raftactors.journal.internal.streams.StateQueries;

/** The journal as a process sees it whose reads take longer than several writes of an entity. */
record DistantCluster(Caller at, JournalCluster near) implements JournalCluster {

  static final Duration DELAY = Duration.ofMillis(300);

  /** Returns queries with such reads. Call this only in a task of the process. */
  static StateQueries<String> statesAt(Caller at) {
    Connection near = Connection.of(at.system());
    var distant =
        new Connection(at.system(), near.settings(), new DistantCluster(at, near.cluster()));
    return new StateQueries<>(
        new Queries(distant, QuerySettings.read(at.system().settings().config())));
  }

  @Override
  public CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within) {
    return near.propose(command, within);
  }

  @Override
  public CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within) {
    return at.process().timer(DELAY.toNanos()).thenCompose(due -> near.read(query, level, within));
  }

  @Override
  public List<Owner> owners() {
    return near.owners();
  }

  @Override
  public boolean knowsRestores() {
    return near.knowsRestores();
  }

  @Override
  public boolean isHeld() {
    return near.isHeld();
  }
}
