package org.raftactors.internal.core.once;

import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;

/**
 * Indexes of the entries whose commands were not applied, such as second copies and refused
 * commands. Readers of the log leave them out, and also the entries whose records show that they
 * had no effect. Immutable, and safe for any thread.
 */
public final class Skipped {

  /** No entry was skipped. */
  public static final Skipped NONE = new Skipped(Ranges.EMPTY);

  private final Ranges indexes;

  Skipped(Ranges indexes) {
    this.indexes = indexes;
  }

  /**
   * {@return the commands that an entry gave to the state machine, or {@link Body#NONE}}
   *
   * @param entry of any kind; applied before this object was taken, and not forgotten
   */
  public Body appliedBy(LogEntry entry) {
    Payload payload = entry.payload();
    if (indexes.contains(entry.index()) || Recorded.showsNoEffect(entry)) {
      return Body.NONE;
    }
    if (entry.kind() == EntryKind.COMMAND) {
      return Body.of(new Command("", payload.bytes(), payload.offset(), payload.length()));
    }
    if (entry.kind() != EntryKind.HOSTED) {
      return Body.NONE;
    }
    Envelope read = EntryFormat.readOrNull(payload);
    return read != null && mayApply(read.entry()) ? read.entry().body() : Body.NONE;
  }

  /** False if the entry itself shows that it applies nothing: its index need not be kept. */
  static boolean mayApply(ExactlyOnceEntry entry) {
    return !entry.body().isEmpty() && !(entry instanceof Prepare || entry instanceof SetTimer);
  }

  Ranges indexes() {
    return indexes;
  }
}
