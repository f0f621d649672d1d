package org.raftactors.internal.actor.machine;

import org.raftactors.internal.core.message.WriteDigests;

/**
 * What is known about the first entry at which the writes of two replicas differ. A digest covers
 * all earlier entries, so the digests are equal before that entry, and differ from there on.
 *
 * @param equalAt the highest index at which the digests are known to be equal, or 0
 * @param differsAt the lowest index at which they are known to differ
 */
public record Difference(long equalAt, long differsAt) {

  public boolean isExact() {
    return differsAt - equalAt == 1;
  }

  /** Adds what the other replica's samples show. */
  public Difference narrowed(WriteDigests samples, WriteHistory own) {
    long equal = equalAt;
    long differs = differsAt;
    int count = samples.values().size();
    for (int i = 0; i < count; i++) {
      long index = WriteDigests.indexOf(i, count, samples.from(), samples.to());
      if (equal < index && index < differs && own.has(index)) {
        if (own.at(index) == samples.values().get(i)) {
          equal = index;
        } else {
          differs = index;
        }
      }
    }
    return new Difference(equal, differs);
  }

  /** Adds what the other replica has found. */
  public Difference narrowed(WriteDigests found) {
    long equal = Math.max(equalAt, found.from());
    long differs = Math.min(differsAt, found.to());
    return equal < differs ? new Difference(equal, differs) : this;
  }

  /** Returns the words for the alarm. */
  public String describe() {
    if (equalAt == 0 && differsAt <= 1) {
      return "The first entry that differs is 1. If a split has made the partition, it has"
          + " inherited the difference from its parent.";
    } else if (isExact()) {
      return "The first entry that differs is " + differsAt + ".";
    }
    return "The first entry that differs is one of "
        + (equalAt + 1)
        + " to "
        + differsAt
        + "; the digests of the single entries are no longer available.";
  }
}
