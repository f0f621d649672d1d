package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.util.Objects;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.internal.support.process.Stages;

/** Puts the failures of a store into words. */
final class Problems {

  /** The text travels in messages, and a store of the user may put anything into it. */
  private static final int LONGEST = 1_000;

  private Problems() {}

  static String describe(Exception failure) {
    Throwable cause = Objects.requireNonNull(Stages.cause(failure));
    String text =
        cause instanceof IOException known ? NodeDirectory.describe(known) : cause.toString();
    return text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text;
  }
}
