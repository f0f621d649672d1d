package org.raftactors.testkit.internal.actors;

import com.typesafe.config.Config;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.NullUnmarked;

/** The read journal over {@link JournalStore}s. A query sees what is stored when it begins. */
public final class SimulatedReadJournal implements ReadJournal, CurrentEventsByPersistenceIdQuery {

  /** Made by Pekko, to make the journal. */
  public static class Provider implements ReadJournalProvider {
    private final SimulatedReadJournal journal;

    /**
     * Called by Pekko.
     *
     * @param system the actor system
     * @param config of the plugin
     */
    public Provider(ExtendedActorSystem system, Config config) {
      this(system, ((VirtualScheduler) system.scheduler()).disks()::of);
    }

    /** Reads from other stores than the simulated disks. */
    protected Provider(ExtendedActorSystem system, Function<String, JournalStore> stores) {
      this.journal = new SimulatedReadJournal(system, stores);
    }

    @Override
    @NullUnmarked
    public org.apache.pekko.persistence.query.scaladsl.ReadJournal scaladslReadJournal() {
      return null; // the partition actors use the Java API only
    }

    @Override
    public ReadJournal javadslReadJournal() {
      return journal;
    }
  }

  private final ExtendedActorSystem system;
  private final Function<String, JournalStore> stores;

  private SimulatedReadJournal(ExtendedActorSystem system, Function<String, JournalStore> stores) {
    this.system = system;
    this.stores = stores;
  }

  /** A read fails because the simulation wants it to. */
  static final class ReadFailure extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    ReadFailure() {
      super("the simulated read fails");
    }
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    JournalStore store = stores.apply(persistenceId);
    List<JournalStore.Event> events;
    try {
      events = store.query();
    } catch (ReadFailure e) {
      return Source.failed(e);
    }
    Serialization serialization = SerializationExtension.get(system);
    return Source.from(events)
        .filter(e -> e.sequenceNr() >= fromSequenceNr && e.sequenceNr() <= toSequenceNr)
        .map(
            e -> {
              store.check(e);
              long number = e.sequenceNr();
              return new EventEnvelope(
                  Offset.sequence(number), persistenceId, number, e.payload(serialization), 0);
            });
  }
}
