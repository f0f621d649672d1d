package org.raftactors.journal.internal.connection;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.monitoring.JournalSample;

/** Gives the simulation the parts of a connection that only this package can reach. */
public final class ConnectionParts {

  private ConnectionParts() {}

  /** Connects as the plugins do, but through a wrapper of the cluster. */
  public static Connection connect(ActorSystem<?> system, UnaryOperator<JournalCluster> wrap) {
    JournalSettings settings = JournalSettings.read(system.settings().config());
    return new Connection(system, settings, wrap.apply(Modes.connect(system, settings)));
  }

  public static JournalSample countersOf(ActorSystem<?> system) {
    return Connection.of(system).counters().sample(0);
  }

  /** Returns the free permits for recoveries minus their limit, which is zero while none runs. */
  public static int surplusOfPermits(ActorSystem<?> system) {
    int limit = system.settings().config().getInt(RecoveryPermits.LIMIT);
    RecoveryPermits permits = RecoveryPermits.of(system);
    List<Object> entities = Stream.generate(Object::new).limit(limit + 1L).toList();
    AtomicInteger grants = new AtomicInteger();
    entities.forEach(each -> permits.request(each, grants::incrementAndGet));
    int free = grants.get();
    entities.forEach(permits::release);
    return free - limit;
  }
}
