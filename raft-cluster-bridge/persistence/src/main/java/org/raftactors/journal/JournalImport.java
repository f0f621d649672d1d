package org.raftactors.journal;

import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.internal.moving.Move;

/**
 * Copies the events, newest snapshots and durable states of other plugins into the replicated
 * journal, and compares the two sides. It sends the other plugins only requests to read.
 *
 * <p>Each run goes on after what is stored, so a run may crash at any time. Run the import while
 * the old system works, stop that system, and run it again. The import does not change an entity
 * that an application has written in the replicated journal.
 *
 * <p>The methods change this object and return it. It is not thread-safe.
 *
 * <p>Do not run two imports over the same ids at once. A further run also copies deletions of
 * events, newest snapshots and durable states, and an entity whose events are all deleted keeps its
 * highest sequence number. A further run does not correct the tags of what is already copied. To
 * import several journals one after the other, limit each run to its own ids with {@link #only}.
 *
 * <p>The import reports a conflict, and leaves the entity alone, if the target is ahead of the
 * source, if the target's last event differs from that event in the source, or if the target has
 * deleted events that the source still has. If a sequence number occurs twice even with {@link
 * #skipFilteredEvents}, or an event has more than 8 MiB, let the entity save a snapshot in the old
 * system, and use {@link #skipEventsBeforeSnapshot}. An id of which the source has no trace is
 * reported as failed, because ids from a file often carry blanks, quotation marks or a byte order
 * mark.
 *
 * <p>The import has these limits:
 *
 * <ul>
 *   <li>Events keep their times only if the old journal's replay gives them, which that of R2DBC
 *       1.1.0 does not. Durable states get the time of the import.
 *   <li>Events lose their order across entities.
 *   <li>Events and states are deserialized and serialized again. So the target has them in the
 *       format of today's serializers, without fields that today's classes ignore.
 *   <li>A snapshot may have 64 MiB, and a durable state may have 8 MiB. Larger values need a
 *       serializer that compresses.
 *   <li>A durable state gets a higher revision than in the source, if the source has deleted the
 *       state and begun again at revision 1 since an earlier run.
 *   <li>If a journal's replay does not pass deleted events, each run needs one request for every
 *       256 of them.
 *   <li>All ids are kept in memory, which takes about 150 bytes for each id. Each thread also holds
 *       up to 256 events and a snapshot of each side.
 *   <li>The Cassandra plugin may write missing rows of tags, as it does in every replay.
 * </ul>
 *
 * <h2>Coming from R2DBC</h2>
 *
 * <p>These notes follow from the source of version 1.1.0, and are not tested. {@code
 * R2dbcProjection} looks in {@code projection_timestamp_offset_store} first, whose offsets this
 * journal refuses. In one transaction, delete the projection's rows there, and insert a row for
 * each instance into {@code projection_offset_store}, with the report's offset and the manifest
 * {@code SEQ}. An offset then belongs to an instance, and not to a slice. Every snapshot stays
 * until its entity deletes it, so add {@code RetentionCriteria.snapshotEvery} to an entity that
 * uses only {@code snapshotWhen}.
 */
public final class JournalImport {

  private final Move move;
  private @Nullable Function<EventEnvelope, Set<String>> tagger;
  private @Nullable UnaryOperator<String> stateTagger;

  private JournalImport(Move move) {
    this.move = move;
  }

  /**
   * Prepares an import.
   *
   * @param system an actor system that uses the replicated journal, and has the serializers of the
   *     application
   * @param oldPlugins the plugins to read, with their ids
   * @return the import, which has not started
   * @throws IllegalArgumentException if the id of a journal or store leads to the replicated
   *     journal of {@code system}, also through a redirection in the settings
   */
  public static JournalImport from(ClassicActorSystemProvider system, OtherPlugins oldPlugins) {
    return new JournalImport(new Move(system, oldPlugins.now()));
  }

  /**
   * Gives each event its tags. An import of events needs this, since journals do not give tags
   * back.
   *
   * @param tags is called on several threads at once. It gets the event as it is stored, without
   *     event adapters, in an envelope that has no offset
   * @return this object
   */
  public JournalImport tagger(Function<EventEnvelope, Set<String>> tags) {
    tagger = Objects.requireNonNull(tags);
    return this;
  }

  /**
   * Gives each durable state its tag. An import of durable state needs this.
   *
   * @param tag is called on several threads at once. It gets the persistence id, and gives an empty
   *     text for no tag
   * @return this object
   */
  public JournalImport stateTagger(UnaryOperator<String> tag) {
    stateTagger = Objects.requireNonNull(tag);
    return this;
  }

  /**
   * Sets how many ids are moved at once, each on a thread of its own. The default is 16.
   *
   * @param ids a number from 1 to 256
   * @return this object
   */
  public JournalImport parallelism(int ids) {
    move.parallelism(ids);
    return this;
  }

  /**
   * Limits the import to some ids. The other ids are neither copied nor compared.
   *
   * @param ids tells whether a persistence id takes part
   * @return this object
   */
  public JournalImport only(Predicate<String> ids) {
    move.only(ids);
    return this;
  }

  /**
   * Compares only the events that this run copies, and the last event before them. Snapshots,
   * durable states and highest numbers are still compared. This shortens the last run, after an
   * earlier run has compared all events.
   *
   * @return this object
   */
  public JournalImport compareOnlyNewEvents() {
    move.compareOnlyNewEvents();
    return this;
  }

  /**
   * Deletes each imported durable state of which the old store has no trace. Some stores, such as
   * that of pekko-persistence-jdbc, forget a state when it is deleted. Without this option, the
   * import reports such a state as a conflict, because the state may have come from another store,
   * or this run may read the wrong database.
   *
   * @return this object
   */
  public JournalImport deleteMissingStates() {
    move.deleteMissingStates();
    return this;
  }

  /**
   * Accepts entities that lack events without a snapshot of them. Without this option, the import
   * reports a problem in these cases:
   *
   * <ul>
   *   <li>The first events are deleted, and later events exist. Every entity with retention looks
   *       like that if the import reads the wrong snapshot store.
   *   <li>All events are deleted, and there is no snapshot. The entity may have been closed, or its
   *       whole state may lie in another snapshot store. With this option, the import deletes the
   *       events and the snapshot that an earlier run has copied.
   *   <li>The last events are missing below the journal's highest number. With this option, the
   *       import skips their numbers, which can never be filled afterwards.
   * </ul>
   *
   * <p>An entity that lacks its first events is copied even without this option, unless that would
   * delete events or a snapshot that the target already has.
   *
   * @param ids tells whether the entity with a persistence id deletes events in that way
   * @return this object
   */
  public JournalImport acceptDeletedEvents(Predicate<String> ids) {
    move.acceptDeletedEvents(ids);
    return this;
  }

  /**
   * Copies only what a recovery reads, which is the newest snapshot and the events after it. Use
   * this for entities whose older events cannot be copied, for example because their classes are
   * gone. Those events count as deleted: no query emits them, and an export deletes them in its
   * target. Select the same ids in every later run.
   *
   * @param ids tells whether the older events of a persistence id are left out
   * @return this object
   */
  public JournalImport skipEventsBeforeSnapshot(Predicate<String> ids) {
    move.skipEventsBeforeSnapshot(ids);
    return this;
  }

  /**
   * Leaves out the events that Pekko's replay filter hides from a recovery with its default
   * settings. Such events exist if two instances of an entity have written at once. The entity then
   * recovers the same state from both journals, but queries no longer emit those events, although
   * their writer was told that they are stored. Select the same ids in every later run.
   *
   * @param ids tells whether the hidden events of a persistence id are left out
   * @return this object
   */
  public JournalImport skipFilteredEvents(Predicate<String> ids) {
    move.skipFilteredEvents(ids);
    return this;
  }

  /**
   * Sets a listener for the progress, which is also logged every ten seconds.
   *
   * @param listener is called on the thread of {@link #run}: once the ids are listed, every second,
   *     and at the end. If it throws, the import stops
   * @return this object
   */
  public JournalImport onProgress(Consumer<MoveReport> listener) {
    move.onProgress(listener);
    return this;
  }

  /**
   * Copies what the target lacks, compares both sides, and logs the report. The call blocks, so
   * make it from a main thread and not from an actor. A problem with one id does not stop the
   * others.
   *
   * @return the report; check {@link MoveReport#matches}
   * @throws IllegalArgumentException if a plugin is unknown or has unsuitable settings, or if the
   *     read journal is that of the target
   * @throws IllegalStateException if a tagger or the ids have not been given
   * @throws JournalException if the ids cannot be listed, if there are none, or if 20 ids in a row
   *     have failed
   * @throws java.util.concurrent.CancellationException if the thread is interrupted
   */
  public MoveReport run() {
    return move.runImport(tagger, stateTagger);
  }
}
