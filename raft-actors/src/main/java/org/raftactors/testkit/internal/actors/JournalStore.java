package org.raftactors.testkit.internal.actors;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.serialization.Serialization;
import org.jspecify.annotations.Nullable;

/**
 * The events of one persistence id, which {@link SimulatedJournal} and {@link SimulatedReadJournal}
 * offer to Pekko. The store decides when each operation completes, and whether it fails.
 */
public interface JournalStore {

  /** A serialized event. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Event(long sequenceNr, int serializerId, String manifest, byte[] bytes) {

    /** Deserializes a copy, because payloads become slices of it, and tests damage the bytes. */
    public Object payload(Serialization serialization) {
      return serialization.deserialize(bytes.clone(), serializerId, manifest).get();
    }
  }

  /** Appends all of the events, or none of them. */
  CompletableFuture<@Nullable Void> write(List<Event> batch, String writerUuid);

  /** Deletes the events up to a sequence number. */
  CompletableFuture<@Nullable Void> delete(long upTo);

  /** Returns the highest sequence number, which Pekko asks for at the start of each recovery. */
  CompletableFuture<Long> beginRecovery();

  /** Returns all events after the earlier operations have completed. */
  CompletableFuture<List<Event>> read();

  /** Returns the events that are stored now, for the read journal. */
  List<Event> query();

  /** Throws if an event that is about to be handed out cannot be read. */
  default void check(Event event) {}
}
