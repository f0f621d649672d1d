package org.raftactors.journal.internal.moving;

import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.raftactors.journal.internal.connection.Connection;

/**
 * Other plugins whose journal is the replicated journal of another cluster. The events bypass that
 * journal's plugin, which protects entities: it fails a replay that begins among deleted events,
 * and fences a write that skips numbers. A move needs to do both.
 */
final class OtherCluster extends PluginSide {

  private final RaftSide journal;

  OtherCluster(ActorSystem system, Plugins ids) {
    super(system, ids);
    this.journal = new RaftSide(Connection.of(system));
  }

  @Override
  public Head head(String id, long from) {
    return journal.head(id, from);
  }

  @Override
  public List<Event> events(String id, long from, long to, int limit) {
    return journal.events(id, from, to, limit);
  }

  @Override
  public long highest(String id) {
    return journal.highest(id);
  }

  @Override
  public Recovered recover(String id, long from, long to) {
    return journal.recover(id, from, to);
  }

  @Override
  public void append(String id, long highest, List<Event> events) {
    journal.append(id, highest, events);
  }

  @Override
  public void skipTo(String id, long highest, long number) {
    journal.skipTo(id, highest, number);
  }
}
