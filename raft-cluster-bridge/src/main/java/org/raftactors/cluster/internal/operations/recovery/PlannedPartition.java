package org.raftactors.cluster.internal.operations.recovery;

/**
 * The log that a partition goes on with, and what that costs.
 *
 * @param partition its id; 0 is the system partition, which holds the cluster's map
 * @param node the survivor that holds the log
 * @param cluster id of the cluster in which the log was written; empty if there is no log
 * @param replica id of the replica that wrote it; 0 if there is no log, and -1 if the node has only
 *     the copy that it made for a merge
 * @param lastIndex the last entry that is kept
 * @param commitIndex the last one that is known to be committed; those behind it are kept, too
 * @param term a term above all that survivors have seen, in which the partition goes on
 * @param loss extent of the loss
 * @param accepted false if the loss has to be accepted first: then the plan cannot be applied
 * @param text all this in words
 */
public record PlannedPartition(
    long partition,
    String node,
    String cluster,
    long replica,
    long lastIndex,
    long commitIndex,
    long term,
    Loss loss,
    boolean accepted,
    String text) {

  /** Loss of acknowledged writes. */
  public enum Loss {
    /**
     * None: each majority of the voters includes a survivor.
     *
     * <p>This assumes that no survivor runs on an older copy of its directory.
     */
    NONE,
    /** Those behind the last index, if the lost nodes have acknowledged any by themselves. */
    POSSIBLE,
    /**
     * Those behind the last index: the log that had them is damaged, or the best one is from before
     * an earlier recovery. Or those to the keys of a child that has left no log, since its split.
     *
     * <p>The loss is also partial if a damaged replica shows that later entries were committed, or
     * if a merge has to be undone after it took effect.
     */
    PARTIAL,
    /**
     * All: no survivor has anything of the partition.
     *
     * <p>The partition begins empty. A partition that no survivor has ever started counts as a
     * total loss, too, although it may never have had data. If the cluster was restored from a
     * backup, such a partition keeps its state from that backup instead. If no survivor has ever
     * seen a cluster map, the plan does not list partition 0, and only warns.
     */
    TOTAL
  }
}
