package org.raftactors.internal.commands.backup;

import java.io.IOException;

/**
 * A {@link org.raftactors.backup.BackupStore} that can list a range of its objects cheaply, and
 * with their sizes.
 */
public interface SizedListing {

  /** Takes an object, with the time of its last change by the store's clock. */
  interface Visitor {
    void accept(String name, long size, long changedMillis);
  }

  /** Lists the objects whose names have a prefix, and sort after a text that may be empty. */
  void forEachSize(String prefix, String after, Visitor action) throws IOException;
}
