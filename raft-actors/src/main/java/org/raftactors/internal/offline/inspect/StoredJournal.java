package org.raftactors.internal.offline.inspect;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * The journal of one persistence id while nothing writes it. Tells damage by an {@link
 * UnreadableDataException} that names the file.
 */
public interface StoredJournal {

  /**
   * An event or a snapshot of Pekko Persistence.
   *
   * @param sequenceNumber its number in the journal
   * @param bytes as its serializer wrote them
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Item(long sequenceNumber, byte[] bytes) {

    /**
     * Decodes an item that is a record in CBOR, as those that a node keeps about itself.
     *
     * @param type class of the record
     * @param <T> the record
     * @return the record
     * @throws UnreadableDataException if it is none of that class
     */
    public <T> T as(Class<T> type) throws UnreadableDataException {
      try {
        return StoredFormats.record(bytes, type);
      } catch (DecodeException e) {
        throw new UnreadableDataException(
            "this release cannot read a record of the store: " + e.getMessage(), e);
      }
    }
  }

  /**
   * Reads the newest snapshot of Pekko Persistence.
   *
   * @return empty if there is none
   * @throws IOException if it cannot be read
   */
  Optional<Item> savedState() throws IOException;

  /**
   * Reads events in order.
   *
   * @param from the first sequence number that is wanted; deleted events are left out
   * @param visitor returns true to get the next one
   * @throws IOException at an event that cannot be read, after all before it were visited
   */
  void events(long from, Predicate<Item> visitor) throws IOException;

  /**
   * Finds the file of an event.
   *
   * @param sequenceNumber of the event
   * @return the file, or the directory if no single file is known
   * @throws IOException if the store fails
   */
  Path fileOf(long sequenceNumber) throws IOException;
}
