package org.raftactors.internal.commands.stream;

import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.RangeChange;
import org.raftactors.RangeChange.Kind;
import org.raftactors.Token;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.reshape.Attachment;

/** Turns the attachments of log entries into what readers of the log are told. */
public final class RangeChanges {

  private RangeChanges() {}

  /**
   * Reads the change that an entry makes.
   *
   * @param partition of the log
   * @param entry of any kind
   * @return empty if it has no attachment
   */
  public static Optional<RangeChange> of(PartitionId partition, LogEntry entry) {
    Attachment attachment = Attachment.of(entry);
    if (attachment == null) {
      return Optional.empty();
    }
    long generation = entry.configuration().fence().generation();
    return Optional.of(
        of(attachment, new Token(partition, generation, entry.term(), entry.index())));
  }

  private static RangeChange of(Attachment attachment, Token at) {
    if (attachment instanceof Attachment.Split split) {
      return new RangeChange(Kind.SPLIT, at, id(split.child()), Optional.of(split.moved()), 0);
    } else if (attachment instanceof Attachment.Absorb absorb) {
      return new RangeChange(
          Kind.ABSORBED,
          at,
          id(absorb.source()),
          Optional.of(absorb.absorbed()),
          absorb.sealGeneration());
    }
    long survivor = ((Attachment.Seal) attachment).survivor();
    Optional<PartitionId> other =
        survivor == Attachment.Seal.REMOVAL ? Optional.empty() : id(survivor);
    return new RangeChange(Kind.SEALED, at, other, Optional.empty(), 0);
  }

  private static Optional<PartitionId> id(long partition) {
    return Optional.of(new PartitionId(partition));
  }
}
