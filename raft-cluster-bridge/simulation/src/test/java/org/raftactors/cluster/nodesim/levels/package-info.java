/**
 * The raise of a cluster to the base level.
 *
 * <p>A quarter of the runs begin with a map of level 0, as {@code LowLevel} describes, and their
 * first storm aims a {@code RaiseFault} or two at the steps of the raise. Half of all restores use
 * a backup whose header names a lower level. The judge {@code Raises} watches all runs. The
 * counters that begin with {@code raise} show which situations the runs have reached.
 *
 * <p>In most of these runs, an operator later raises the level to the newest ({@code LevelCall}).
 *
 * <p>All nodes run this release, so no run has a node that refuses beside an earlier release. Up to
 * the base level, the logs and snapshots have the formats of that level.
 */
package org.raftactors.cluster.nodesim.levels;
