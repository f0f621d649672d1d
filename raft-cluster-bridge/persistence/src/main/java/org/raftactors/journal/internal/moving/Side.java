package org.raftactors.journal.internal.moving;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;

/** The source or the target of a move. Each call blocks until it has taken effect, or throws. */
interface Side {

  /** The number of an entity's first stored event, or zero if none is stored, and its highest. */
  record Head(long first, long highest) {}

  /** An event as it is stored, with its tags if the side knows them. */
  record Event(PersistentRepr stored, List<String> tags) {
    long number() {
      return stored.sequenceNr();
    }
  }

  /**
   * A durable state, whose value is empty if it was deleted or never written. The tag is empty if
   * the side does not know it.
   */
  record State(long revision, Optional<Object> value, String tag) {}

  default Head head(String id) {
    return head(id, 1);
  }

  /** Gives the head as if the events before a number were deleted. */
  Head head(String id, long from);

  /** Gives the highest number without reading an event, which is cheaper than {@link #head}. */
  long highest(String id);

  /**
   * Gives the first events between two inclusive numbers. It may give fewer than the limit, but
   * gives none only if there is none.
   */
  List<Event> events(String id, long from, long to, int limit);

  /** Replays between two inclusive numbers with the requests that a recovering entity makes. */
  Recovered recover(String id, long from, long to);

  Optional<SelectedSnapshot> newestSnapshot(String id);

  /** Tells whether an entity recovers from its events alone if its snapshot cannot be loaded. */
  default boolean isSnapshotOptional() {
    return false;
  }

  State state(String id);

  /** Throws a {@link Conflict} if it knows that an application has written the entity here. */
  void requireOnlyCopies(String id, Head head);

  /** Appends events after the highest number. Their numbers rise, and may have gaps. */
  void append(String id, long highest, List<Event> events);

  /** Lets an entity go on after a number that no stored event has. */
  void skipTo(String id, long highest, long number);

  void deleteEvents(String id, long to);

  void saveSnapshot(SelectedSnapshot snapshot);

  void deleteSnapshot(SnapshotMetadata snapshot);

  /**
   * Replaces a durable state, and tells whether it has written anything. It throws a {@link
   * Conflict} if it knows that the stored state is not an earlier copy.
   */
  boolean replace(String id, State stored, State wanted);
}
