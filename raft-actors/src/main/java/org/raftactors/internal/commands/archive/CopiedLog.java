package org.raftactors.internal.commands.archive;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.support.codec.JacksonMessage;

/**
 * The answer to {@link CopyLog}.
 *
 * @param index of the last entry of the page; after a gap, of the last applied entry
 * @param term of that entry
 * @param configuration in force at that entry, encoded
 * @param pageBytes the size of the whole {@link Page}
 * @param entries the requested part of its bytes
 * @param writes concerns the last index that was asked for
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record CopiedLog(
    Outcome outcome,
    long index,
    long term,
    byte[] configuration,
    int pageBytes,
    byte[] entries,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Writes> writes)
    implements JacksonMessage, DeadLetterSuppression {

  /** The kind of answer. */
  public enum Outcome {
    /** There are entries. */
    READ,
    /** This replica's log does not continue the position any more. */
    GAP,
    /** This replica cannot give the next entry now. */
    NOT_NOW
  }

  /** The digest of the writes at an entry, unless that is not applied yet, or too long ago. */
  public record Writes(boolean isApplied, Optional<PointDigest> digest) {}

  public static final CopiedLog NOT_NOW =
      new CopiedLog(Outcome.NOT_NOW, 0, 0, new byte[0], 0, new byte[0], Optional.empty());

  public static CopiedLog of(Outcome outcome, SnapshotBase end, int pageBytes, byte[] entries) {
    return new CopiedLog(
        outcome,
        end.position().index(),
        end.position().term(),
        ConfigurationFormat.write(end.configuration()),
        pageBytes,
        entries,
        Optional.empty());
  }

  public CopiedLog with(Writes known) {
    return new CopiedLog(
        outcome, index, term, configuration, pageBytes, entries, Optional.of(known));
  }

  /** Returns the position to go on from, with the voters and the fence there. */
  public SnapshotBase end() {
    return new SnapshotBase(
        new LogPosition(index, term), ConfigurationFormat.read(ByteBuffer.wrap(configuration)));
  }
}
