package org.raftactors.journal.internal.streams;

import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.journal.internal.machine.Index;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.reading.Selection;

/**
 * The queries of durable state, which the durable state store exposes. Only the newest revision of
 * a state is stored, so a query may leave out the revisions before it.
 *
 * @param <A> the type of the states
 */
public final class StateQueries<A> {

  private final Queries queries;

  /** Takes the queries of the actor system, which {@link Queries#of} gives. */
  public StateQueries(Queries queries) {
    this.queries = queries;
  }

  /** Emits the changes with a tag after an offset. */
  public Source<DurableStateChange<A>, NotUsed> byTag(String tag, Offset offset, boolean isLive) {
    var selection = new Selection(Index.STATES_BY_TAG, tag);
    return queries.ofSlices(selection, offset, isLive).map(this::change);
  }

  /** Emits the changes of an entity type in a range of slices after an offset. */
  public Source<DurableStateChange<A>, NotUsed> bySlices(
      String entityType, int minSlice, int maxSlice, Offset offset, boolean isLive) {
    var selection = new Selection(Index.STATES_BY_TYPE, entityType, minSlice, maxSlice);
    return queries.ofSlices(selection, offset, isLive).map(this::change);
  }

  @SuppressWarnings("unchecked") // the caller names the type of its states, as Pekko's API has it
  private DurableStateChange<A> change(Stored stored) {
    Offset offset = Offset.sequence(stored.offset());
    long millis = stored.change().millis();
    if (stored.deleted()) {
      return new DeletedDurableState<>(stored.id(), stored.number(), offset, millis);
    }
    try {
      A value = (A) queries.connection().bodies().value(stored.change().body()).value();
      return new UpdatedDurableState<>(stored.id(), stored.number(), value, offset, millis);
    } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
      throw queries
          .connection()
          .counters()
          .unusable(
              "revision %d of %s, at the offset %d, cannot be deserialized: %s"
                  .formatted(stored.number(), LogText.key(stored.id()), stored.offset(), e),
              e);
    }
  }
}
