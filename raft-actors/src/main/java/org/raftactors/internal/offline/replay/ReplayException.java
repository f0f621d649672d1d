package org.raftactors.internal.offline.replay;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A replay cannot begin or go on. The message says why. */
public final class ReplayException extends IOException {

  private static final long serialVersionUID = 1L;

  public ReplayException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
