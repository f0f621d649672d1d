package org.raftactors.state.internal.storage;

import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;

/** The kinds of failure of a database, which differ in their remedy. */
public enum Fault {
  /** The disk has too little room. The same database works again when there is room. */
  FULL,
  /** The database cannot be read any more, and must be replaced by an empty database. */
  DAMAGED,
  /** Any other failure. The same database is opened again. */
  OTHER;

  /** Carries the kind as the cause of a {@link StorageFailure}, which cannot have subclasses. */
  private static final class Mark extends Exception {
    private static final long serialVersionUID = 1L;

    private final Fault fault;

    Mark(Fault fault, String message, @Nullable Throwable cause) {
      super(message, cause, false, false);
      this.fault = fault;
    }
  }

  private static final int MOST_CAUSES = 16;

  /** Makes a failure of this kind. */
  public StorageFailure failure(String message, @Nullable Throwable cause) {
    return new StorageFailure(message, new Mark(this, message, cause));
  }

  /** Gives the kind of a failure, which is {@link #OTHER} unless {@link #failure} has made it. */
  public static Fault of(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++) {
      if (cause instanceof Mark mark) {
        return mark.fault;
      }
      cause = cause.getCause();
    }
    return OTHER;
  }
}
