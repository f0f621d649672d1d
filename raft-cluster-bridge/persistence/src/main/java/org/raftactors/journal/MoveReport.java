package org.raftactors.journal;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.persistence.query.Offset;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * What an import or an export has copied and compared, so far or in the end. The <em>source</em> is
 * the side that is read, and the <em>target</em> is the side that is written. {@link #toString}
 * gives the report as text for an operator.
 *
 * <p>After it has copied an id, a run reads that id from both sides. It compares the sequence
 * numbers, the manifests, and a checksum of each event, snapshot and state, but neither times nor
 * tags. If a serializer writes equal objects differently, the objects are compared with {@code
 * equals}. The run also replays each side from the snapshot on, as a recovering entity does, and
 * demands the same events from both. The logger {@code org.raftactors.journal.internal.moving.Move}
 * gets the progress and the report.
 *
 * @param ids the number of ids in this run; an id with events and a durable state counts twice
 * @param idsDone the number of those ids that have been handled, with or without a problem
 * @param copied what this run has written; the deletion of a durable state counts as a state
 * @param inSource what the comparison has read from the source
 * @param inTarget what the comparison has read back from the target
 * @param sourceChecksum the sum of the checksums of everything in {@code inSource}
 * @param targetChecksum the sum of the checksums of everything in {@code inTarget}
 * @param problemCount the number of ids with a problem
 * @param problems up to 1,000 conflicts and failures, followed by up to 1,000 changed ids
 * @param offset after an import that {@link #matches}, the offset of the replicated journal at
 *     which projections go on if they had caught up in the old journal; otherwise empty
 */
public record MoveReport(
    long ids,
    long idsDone,
    Counts copied,
    Counts inSource,
    Counts inTarget,
    long sourceChecksum,
    long targetChecksum,
    long problemCount,
    List<Problem> problems,
    Optional<Offset> offset) {

  private static final int PRINTED_PROBLEMS = 20;

  /**
   * Numbers of stored things.
   *
   * @param events the number of events
   * @param snapshots the number of snapshots, of which each entity has at most one
   * @param states the number of durable states
   */
  public record Counts(long events, long snapshots, long states) {
    @Override
    public String toString() {
      return events + " events, " + snapshots + " snapshots, " + states + " durable states";
    }
  }

  /**
   * Why one id is not known to be equal on both sides.
   *
   * @param id the persistence id
   * @param kind what the operator has to do
   * @param detail the cause, as a sentence
   */
  public record Problem(String id, Kind kind, String detail) {

    /** What the operator has to do about a problem. */
    public enum Kind {
      /** The id has changed in the source during the run. Another run copies the change. */
      CHANGED,
      /** The id has two histories, or the two sides differ. Another run does not help. */
      CONFLICT,
      /** A plugin, a serializer or a tagger has failed. Remove the cause, and run again. */
      FAILED
    }
  }

  /**
   * Copies the list of problems.
   *
   * @param ids the number of ids in this run
   * @param idsDone the number of those ids that have been handled
   * @param copied what this run has written
   * @param inSource what the comparison has read from the source
   * @param inTarget what the comparison has read back from the target
   * @param sourceChecksum the checksum of the source
   * @param targetChecksum the checksum of the target
   * @param problemCount the number of ids with a problem
   * @param problems the listed problems
   * @param offset the offset at which projections go on
   */
  public MoveReport {
    problems = List.copyOf(problems);
  }

  /**
   * Tells whether each id was equal on both sides when it was compared. This proves that the move
   * is complete only if nothing has written to the source since the run began.
   *
   * @return true if all ids are done, and none has a problem
   */
  public boolean matches() {
    return idsDone == ids && problemCount == 0;
  }

  /**
   * Describes the progress in one line.
   *
   * @return the ids that are done, what has been copied and compared, and the number of problems
   */
  public String progress() {
    return "%d of %d ids are done, %d with a problem. Copied: %s. Compared: %s"
        .formatted(idsDone, ids, problemCount, copied, inSource);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(
        matches()
            ? "All %d ids match.".formatted(ids)
            : "%d of %d ids match.".formatted(idsDone - problemCount, ids));
    text.append("\nCopied in this run: ").append(copied);
    text.append("\nIn the source: ").append(inSource).append(checksum(sourceChecksum));
    text.append("\nIn the target: ").append(inTarget).append(checksum(targetChecksum));
    List<Problem> printed = problems.subList(0, Math.min(PRINTED_PROBLEMS, problems.size()));
    for (Problem problem : printed) {
      text.append(
          "\n%s %s: %s".formatted(problem.kind(), LogText.key(problem.id()), problem.detail()));
    }
    if (problemCount > printed.size()) {
      text.append("\n%d more ids have a problem.".formatted(problemCount - printed.size()));
    }
    offset.ifPresent(at -> text.append("\nProjections that had caught up go on at ").append(at));
    return text.toString();
  }

  private static String checksum(long sum) {
    return ", checksum %016x".formatted(sum);
  }
}
