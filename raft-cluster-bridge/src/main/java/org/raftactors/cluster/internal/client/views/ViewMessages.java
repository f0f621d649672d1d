package org.raftactors.cluster.internal.client.views;

import java.util.List;
import java.util.Optional;
import org.raftactors.Codecs;
import org.raftactors.internal.core.step.StepBound;

/**
 * The commands, queries and answers of {@link ViewTable}. They are stored and sent as CBOR from
 * format level 9 on, so the names of these records and of their components never change.
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public final class ViewMessages {
  public static final Codecs<Command, Query, Answer> CODECS =
      Codecs.of(Command.class, Query.class, Answer.class).withKeys(Command::view, Query::view);

  static final byte[] NONE = new byte[0];

  /** A view is one key, which no split divides, and which each snapshot and move copies whole. */
  private static final StepBound MOST_BYTES = new StepBound("bytes of a view", 512 << 20, 1 << 20);

  private ViewMessages() {}

  /**
   * The state of a view's entries.
   *
   * @param generation rises when the view is emptied for any function; 0 if there is no such view
   * @param version rises with each change of the entries, so that a late write has no effect
   * @param offset the offset of the projection
   * @param partial true if the entries have only a part of the batch after the offset
   * @param rows the number of rows that have terms
   * @param bytes the sum of their weights
   */
  public record Content(
      long generation, long version, String offset, boolean partial, long rows, long bytes) {}

  /**
   * Says who may write a view.
   *
   * @param holder a node's id, a space and the id of its run; empty if nobody holds the lease
   * @param beat rises whenever the lease is taken, renewed or given up
   * @param millis the log time of that change
   * @param stopped true if the function has failed, and nothing has been written since
   */
  public record Lease(String holder, long beat, long millis, boolean stopped) {}

  /**
   * All about a view except its entries.
   *
   * @param doubts the positions of keys at which some process's function has differed
   */
  public record Status(Content content, Lease lease, List<Long> doubts) {
    static final Status ABSENT =
        new Status(new Content(0, 0, "", false, 0, 0), new Lease("", 0, 0, false), List.of());

    long generation() {
      return content.generation();
    }

    boolean isTooLarge() {
      return content.bytes() > MOST_BYTES.get();
    }

    boolean isHalted() {
      return lease.stopped() || isTooLarge();
    }
  }

  /**
   * A row with its terms, or a range of rows without terms.
   *
   * @param name the row's place, or the name of an entry or a view in the answer to a search
   * @param end the place after the range; no bytes for a single row
   */
  public record Item(byte[] name, byte[] end, byte[] terms, byte[] value) {}

  /**
   * The answer to any request.
   *
   * @param status the status after a command
   * @param done the number of items that a write has completed, or -1 if a command was refused
   * @param more true if a query has left items out
   */
  public record Answer(Status status, int done, List<Item> items, boolean more) {}

  /** Changes one view. */
  public sealed interface Command {
    String view();
  }

  /** Stores a part of a batch. The offset moves if there is a next one, and all items are done. */
  record Write(
      String view,
      String holder,
      long version,
      boolean clears,
      List<Item> items,
      Optional<String> next)
      implements Command {}

  /** Renews the lease, or takes it if it still has a beat. This creates an absent view. */
  record Claim(String view, String holder, long beat, boolean resets) implements Command {}

  record Release(String view, String holder, boolean stopped) implements Command {}

  record Doubt(String view, long position) implements Command {}

  /** Empties a view, so that it is built again. */
  record Reset(String view) implements Command {}

  record Drop(String view) implements Command {}

  /** Reads one view, or lists all. */
  public sealed interface Query {
    String view();
  }

  record StatusOf(String view) implements Query {}

  /** Lists the names of all views. Its own view is the empty text. */
  record Names(String view) implements Query {}

  /** Lists the entries of a range, whose end has no bytes if it is open. */
  record Find(String view, byte[] from, byte[] end, boolean descending, int limit)
      implements Query {}

  /** Lists the stored rows from a place on, in the order in which their partitions list them. */
  record Sample(String view, byte[] from) implements Query {}
}
