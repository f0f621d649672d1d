package org.raftactors.journal.internal.reading;

import java.util.List;
import org.raftactors.journal.internal.machine.Stored;

/** Gets the output of a {@link Cursor}. It must not call the cursor from within these methods. */
public interface Receiver {

  /** Takes the next changes, at least one, which {@link Cursor#request} has asked for. */
  void next(List<Stored> changes);

  /** The query has ended at an offset, or at a sequence number if it reads one entity. */
  void ended(long at);

  /** The query has failed. */
  void failed(RuntimeException failure);
}
