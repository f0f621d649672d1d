/**
 * The log archive in random schedules: its store, its faults and its judges.
 *
 * <p>Half of the runs with transfers, and a seventh of the others, have a log archive that stores a
 * point every second and keeps it for 20 s. Its store ({@code FaultyStore}) tears, delays, refuses
 * and loses objects. Faults and calls of the operator are aimed at the pause, and the requests to
 * pause arrive late. The operator may switch the archive on later, give a node no place or another
 * place, run {@code purge}, demand a point and new bases, and wipe the archive. The judges read the
 * segments without the code of the archiver, and check these promises:
 *
 * <ul>
 *   <li><b>{@code Points}.</b> Each point has every write that any replica had applied before its
 *       instant, and no entry that reached its first disk after it. Each key has one owner. Pruning
 *       spares all points within {@code keep}.
 *   <li><b>{@code Restores}.</b> {@code status} offers only complete points. A sample of them is
 *       restored, with the right values, the digests of the replicas, and pairs that fit. The last
 *       point has the replicas' request ids. After the loss of all machines, it begins the next
 *       history, which needs no repair.
 *   <li><b>{@code Archives}.</b> A point follows within a minute of a calm in which each node is
 *       either well or down. A twelfth of these runs end with a store that is dead for five
 *       minutes, in which writes must be served and logs must be compacted.
 *   <li><b>{@code Alarms}.</b> While points are stored, only a real gap is reported. Gaps in a log,
 *       a lost base of the newest point, a dead store, and a node without the right place must be
 *       reported.
 * </ul>
 *
 * <p>If the archiver's clock has jumped, the judge demands only that some instant fits the point.
 * {@code check} may report other writes between two bases only in a partition of which a replica
 * was outvoted, or whose voters still differ. In the second case, the last point may also have
 * another digest of its writes than the compared replica. With state on disk, each restore must
 * compare the writes of all partitions. They may differ only in runs with a changed {@code apply}
 * or bulky commands.
 *
 * <p>{@code PauseScenariosTest} plays a directed scenario for each bug of {@code 8-archive.txt},
 * with the same judges.
 */
package org.raftactors.cluster.nodesim.archive;
