package org.raftactors.journal.query;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.raftactors.journal.internal.pekko.JournalVersions;
import org.raftactors.journal.internal.streams.EventQueries;
import org.raftactors.journal.internal.streams.Queries;
import org.raftactors.journal.query.javadsl.RaftReadJournal;

/** The read journal plugin, {@code raft-actors.persistence.replicated.query}. */
public final class RaftReadJournalProvider implements ReadJournalProvider {

  private final Persistence persistence;
  private final RaftReadJournal javadsl;

  /** Pekko makes the plugin with its section of the settings. */
  public RaftReadJournalProvider(ExtendedActorSystem system, Config config) {
    JournalVersions.requireAll(system);
    Queries queries = Queries.of(system);
    persistence = Persistence.get(system);
    var adapters = persistence.adaptersFor(config.getString("write-plugin"));
    javadsl = new RaftReadJournal(new EventQueries(queries, adapters), persistence);
  }

  @Override
  public RaftReadJournal javadslReadJournal() {
    return javadsl;
  }

  @Override
  public org.raftactors.journal.query.scaladsl.RaftReadJournal scaladslReadJournal() {
    return new org.raftactors.journal.query.scaladsl.RaftReadJournal(javadsl, persistence);
  }
}
