package org.raftactors.cluster.nodesim.store;

import com.typesafe.config.Config;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.ReadJournalProvider;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.ReadJournal;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Source;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** The read journal plugin of the modelled store. Its queries have a Java API only. */
public final class ModelReadJournal
    implements ReadJournalProvider, CurrentEventsByPersistenceIdQuery, CurrentPersistenceIdsQuery {

  private final ModelStore store;
  private final Serialization serialization;
  private final EventAdapters adapters;

  /** Called by Pekko. */
  public ModelReadJournal(ExtendedActorSystem system, Config config) {
    store = ProcessStores.of(system, config);
    serialization = SerializationExtension.get(system);
    adapters =
        ((Persistence) Persistence.apply(system))
            .adaptersFor(config.getString("journal-plugin-id"));
  }

  @Override
  public ModelReadJournal javadslReadJournal() {
    return this;
  }

  @Override
  public ReadJournal scaladslReadJournal() {
    return new ReadJournal() {};
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long from, long to) {
    return stream(() -> store.reading(persistenceId, from, to))
        .mapConcat(event -> envelopes(persistenceId, event));
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return stream(() -> Operation.read(contents -> contents.journals("")));
  }

  private <T> Source<T, NotUsed> stream(Supplier<Operation<List<T>>> read) {
    return Source.single(read)
        .mapAsync(1, each -> store.writer().submit(each.get()))
        .mapConcat(found -> found);
  }

  private List<EventEnvelope> envelopes(String persistenceId, Stored event) {
    Object stored = event.read(serialization);
    Stored.Payload metadata = event.metadata();
    Option<Object> eventMetadata =
        metadata == null ? Option.empty() : Option.apply(metadata.read(serialization));
    List<Object> adapted =
        CollectionConverters.asJava(
            adapters.get(stored.getClass()).fromJournal(stored, event.adapterManifest()).events());
    return adapted.stream()
        .map(
            each ->
                new EventEnvelope(
                    Offset.sequence(event.sequenceNr()),
                    persistenceId,
                    event.sequenceNr(),
                    each,
                    event.timestamp(),
                    eventMetadata))
        .toList();
  }
}
