package org.raftactors.internal.commands.apply;

import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.EntryRefused;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Failure;
import org.raftactors.internal.core.once.FailureCause;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Refusal;
import org.raftactors.internal.core.once.StoredIds;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.IdRows;

/**
 * Applies one recorded entry. The table decides as it does for a bare entry, and the verdict stands
 * in for the application.
 *
 * <p>If an entry that the leader was sure of is turned away, later verdicts of its round may rest
 * on writes that never happened. All these entries are <i>void</i>: they count as not run, and
 * their proposers retry. Only void entries are noted as refused. A failure can be read from its
 * entry, so no number of failures makes a start rebuild the rows.
 *
 * @param <R> results
 */
@InternalApi
public final class RecordedStep<R> {

  /** The rows of the state machine. The defaults suit rows that already include the entry. */
  public interface Rows {

    /** Tells whether a delivery fits the marks of its pairs. */
    default boolean admits(Body delivery) {
      return true;
    }

    default void redo(Body body, Verdict.Done done) {}

    default void changeIds(Consumer<IdRows> change) {}

    /** Learns of an id that was stored, and of the age of the oldest id. */
    default void storedId(long resultBytes, long oldestMillis) {}
  }

  private final ExactlyOnceTable table;
  private final long partition;
  private final LogEntry entry;
  private final Envelope request;
  private final Verdict verdict;
  private final int idSlot;
  private final Rows rows;
  private boolean admitted;

  /** The rejection that the proposer gets instead of an outcome of the table. */
  private Applied.@Nullable Rejected<R> rejection;

  /** Stops the table before it keeps anything of the request. */
  private static final class NoTrace extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoTrace() {
      super(null, null, false, false);
    }
  }

  RecordedStep(
      ExactlyOnceTable table,
      long partition,
      LogEntry entry,
      Recorded record,
      boolean isVoid,
      Rows rows) {
    this.table = table;
    this.partition = partition;
    this.entry = entry;
    this.request = Envelope.decode(entry.payload());
    this.verdict = isVoid ? Verdict.Empty.NOT_RUN : record.verdict();
    this.idSlot = isVoid ? Recorded.NO_ID : record.idSlot();
    this.rows = rows;
  }

  /**
   * Applies the entry.
   *
   * @param log as {@link StoredIds} describes it
   */
  Applied<R> apply(long log) {
    Applied<R> answer;
    try {
      Outcome outcome = table.apply(entry, request, idSlot, this::follow);
      answer =
          rejection != null ? rejection : Applied.of(admitted ? keepId(outcome, log) : outcome);
    } catch (NoTrace e) {
      answer = rejection != null ? rejection : Applied.of(Outcome.of(Outcome.Kind.EARLY));
    }
    if (!(admitted && verdict instanceof Verdict.Done) && !request.entry().body().isEmpty()) {
      table.skip(entry);
    }
    return answer;
  }

  /** Tells whether the leader's verdict has taken effect. */
  boolean wasAdmitted() {
    return admitted;
  }

  private Outcome keepId(Outcome ofTable, long log) {
    Outcome first = verdict instanceof Verdict.Answered answered ? answered.outcome() : ofTable;
    if (idSlot < 0) {
      return first;
    }
    rows.changeIds(ids -> StoredIds.write(ids, idSlot, request, log, first));
    rows.storedId(first.resultBytes(), table.idRowsAgeMillis());
    return StoredIds.answerTo(request, entry, first);
  }

  private byte @Nullable [] follow(ExactlyOnceEntry hosted) {
    Body body = hosted.body();
    boolean delivers = body.packet() != null;
    admitted = verdict != Verdict.Empty.NOT_RUN && (!delivers || rows.admits(body));
    if (!admitted && delivers) {
      return Post.answer(Post.MISFIT, false);
    } else if (!admitted) {
      // Any other request is retried by its client, which the outcome EARLY asks for.
      throw hosted instanceof ExactlyOnceEntry.Plain
          ? reject(new Declined(RejectCause.STATE_MACHINE_UNAVAILABLE))
          : new NoTrace();
    } else if (verdict instanceof Verdict.Done done) {
      rows.redo(body, done);
      return delivers ? Post.answer(Post.DONE, false) : done.outcome(entry, body).result();
    } else if (verdict instanceof Verdict.Failed failed) {
      if (delivers) {
        return Post.answer(failed.place(), failed.failure() instanceof Failure.TooSlow);
      }
      throw refusal(hosted, failed.failure());
    }
    return null; // The leader has answered.
  }

  /** Only a session's command, and a foreign key as the reason, leave a trace in the table. */
  private RuntimeException refusal(ExactlyOnceEntry hosted, Failure failure) {
    if (hosted instanceof ExactlyOnceEntry.Fire timer) {
      table.setAside(timer);
      return reject(new Declined(RejectCause.COMMAND_FAILED));
    } else if (failure instanceof Failure.ForeignKey foreign) {
      NotOwned reason = new NotOwned(partition, foreign.position());
      if (foreign.isKept()) {
        return new EntryRefused(reason);
      }
      rejection = new Applied.Rejected<>(reason);
      return new NoTrace();
    }
    Failure.Caused caused = (Failure.Caused) failure; // Only a delivery can be too slow.
    Declined declined = Declined.of(caused.cause(), caused.exception());
    if (!(hosted instanceof ExactlyOnceEntry.Numbered)) {
      return reject(declined);
    } else if (caused.cause() == FailureCause.COMMAND_FAILED) {
      // The table does not keep the exception.
      rejection = new Applied.Rejected<>(declined.asFailedCommand());
    }
    return new EntryRefused(new Refusal.Failed(partition, caused.cause()));
  }

  private NoTrace reject(Declined declined) {
    rejection = new Applied.Rejected<>(declined);
    return new NoTrace();
  }
}
