package org.raftactors.cluster.internal.operations.archive;

/**
 * Orders the objects of an archive by the term of the archiver, and then by the number of a
 * segment.
 */
record Stamp(long term, long number) implements Comparable<Stamp> {

  @Override
  public int compareTo(Stamp other) {
    return term != other.term ? Long.compare(term, other.term) : Long.compare(number, other.number);
  }

  boolean isBefore(Stamp other) {
    return compareTo(other) < 0;
  }
}
