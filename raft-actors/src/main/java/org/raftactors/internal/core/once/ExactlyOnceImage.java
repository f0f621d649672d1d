package org.raftactors.internal.core.once;

import java.util.List;

/**
 * A table at one index, for a snapshot. Immutable, and safe for any thread. Equal tables give equal
 * bytes: rows are sorted, and a time to live is written as what is left of it.
 */
public final class ExactlyOnceImage {

  /**
   * Takes the sections of an image. {@link ExactlyOnceRestore} needs them in the same order.
   *
   * @param <X> its failure
   */
  @FunctionalInterface
  public interface Sink<X extends Exception> {
    /**
     * Takes a section.
     *
     * @param id from 2 to 6; several sections may have the same
     * @param bytes at most 64 KiB, unless a single result or command is larger
     * @throws X if it cannot
     */
    void section(int id, byte[] bytes) throws X;
  }

  record RecordRow(long number, long position, Outcome outcome) {}

  record LaneRow(
      LaneId id,
      boolean closed,
      long ttlMillis,
      long leftMillis,
      long head,
      long floor,
      Ranges lost,
      List<RecordRow> records) {}

  record ReceiptRow(Key key, Id owner, long fingerprint, long leftMillis, Outcome outcome)
      implements OwnedRows.Row {}

  record Rows(
      long lastEntryMillis,
      List<LaneRow> lanes,
      List<ReceiptRow> ids,
      List<Deferred> openTickets,
      List<ReceiptRow> settledTickets,
      List<Deferred> timers,
      List<IdSections.Row> sections) {
    static final Rows NONE =
        new Rows(0, List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    boolean isEmpty() {
      return lanes.isEmpty()
          && ids.isEmpty()
          && openTickets.isEmpty()
          && settledTickets.isEmpty()
          && timers.isEmpty()
          && sections.isEmpty();
    }

    Rows withLanes(List<LaneRow> kept) {
      return new Rows(lastEntryMillis, kept, ids, openTickets, settledTickets, timers, sections);
    }
  }

  private final Rows rows;
  private final Ranges skipped;

  ExactlyOnceImage(Rows rows, Ranges skipped) {
    this.rows = rows;
    this.skipped = skipped;
  }

  /** {@return true if there is no section to write} */
  public boolean isEmpty() {
    return rows.isEmpty() && skipped.count() == 0;
  }

  /**
   * Drops what a cluster must not take over from a backup: lanes, whose clients have gone on since,
   * and the indexes of a log that is gone.
   *
   * @return an image with the ids, tickets and timers
   */
  public ExactlyOnceImage forRestoredBackup() {
    return new ExactlyOnceImage(rows.withLanes(List.of()), Ranges.EMPTY);
  }

  /**
   * Drops the closed lanes. They decide about no entry's effect, and their ids may be of another
   * log, which gives its lost indexes again after a recovery.
   *
   * @return an image with all that the entries behind it need
   */
  public ExactlyOnceImage forRecovery() {
    List<LaneRow> open = rows.lanes().stream().filter(lane -> !lane.closed()).toList();
    return new ExactlyOnceImage(rows.withLanes(open), skipped);
  }

  /**
   * Writes the sections.
   *
   * @param <X> the failure of the sink
   * @param sink takes them
   * @throws X if the sink does
   */
  public <X extends Exception> void writeTo(Sink<X> sink) throws X {
    if (!isEmpty()) {
      new ImageWriter<>(sink).write(rows, skipped);
    }
  }
}
