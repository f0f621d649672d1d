package org.raftactors.cluster.internal.support.disk;

/**
 * What a node tells about its ability to work, in its hellos and reports.
 *
 * @param disk the name of a {@link DiskVerdict}; later releases may have more verdicts
 * @param stopping true if the node has begun to stop, or has stopped
 */
public record NodeCondition(String disk, boolean stopping) {

  /** Returns the node's verdict on its disk. */
  public DiskVerdict verdict() {
    return DiskVerdict.named(disk);
  }
}
