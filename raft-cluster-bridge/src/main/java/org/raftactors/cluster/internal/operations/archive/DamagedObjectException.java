package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An object of the archive is torn, damaged or gone. Any other failure of the store may pass. */
final class DamagedObjectException extends IOException {

  private static final long serialVersionUID = 1L;

  DamagedObjectException(Object name, String problem, @Nullable Throwable cause) {
    super("the object " + name + " of the log archive cannot be used: " + problem, cause);
  }
}
