package org.raftactors.journal;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * A write or a deletion was refused, because its entity has missed the writes of another instance
 * with the same persistence id. The entity must recover again, which it does when it is restarted.
 * If the plugin had retried the write, only that recovery shows whether an earlier attempt was
 * stored.
 */
public final class StaleWriterException extends JournalException {

  private static final long serialVersionUID = 1L;

  /**
   * Makes the exception.
   *
   * @param persistenceId the entity
   * @param written the sequence number or revision that the entity tried to write
   * @param stored the highest sequence number or revision in the journal
   */
  public StaleWriterException(String persistenceId, long written, long stored) {
    super(
        ("%s has tried to write number %d, but the journal is at number %d, so the write was"
                + " refused. %s")
            .formatted(
                LogText.key(persistenceId),
                written,
                stored,
                stored >= written
                    ? "Another instance of this entity has written meanwhile"
                    : "The entity has recovered from a snapshot of another journal, or this journal"
                        + " was restored from a backup"),
        null);
  }

  private StaleWriterException(String message) {
    super(message, null);
  }

  /**
   * Makes the exception for a deletion by an instance that has not seen all events.
   *
   * @param persistenceId of the entity
   * @param seen the last number that the instance has seen
   * @param stored the last number in the journal
   * @return the exception
   */
  @InternalApi
  public static StaleWriterException ofDeletion(String persistenceId, long seen, long stored) {
    return new StaleWriterException(
        ("nothing was deleted for %s, because this instance is at number %d, and another instance"
                + " has written up to number %d. The entity must recover again")
            .formatted(LogText.key(persistenceId), seen, stored));
  }
}
