package org.raftactors.internal.core.once;

/**
 * Identity of a lane, which is one session's way to one partition. The log gives it, so no lane is
 * ever made twice.
 *
 * @param partition the partition in which the lane was opened
 * @param index index of the entry that opened it
 */
public record LaneId(long partition, long index) implements Comparable<LaneId> {
  @Override
  public int compareTo(LaneId other) {
    int order = Long.compare(partition, other.partition);
    return order != 0 ? order : Long.compare(index, other.index);
  }
}
