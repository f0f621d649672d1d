/**
 * The faults that a schedule can contain.
 *
 * <p>Disks lag, hang, fail, and fill up through each stage of {@code DiskVerdict}. A third of the
 * clusters keep their snapshots on a second disk, which can be full by itself. Once in a run, a
 * node may lose its snapshots, or may start with its usual settings on a wiped disk or on an older
 * copy of its disk. A node with a lost disk must never start, and is replaced later. An older copy
 * is used only while the manual promises that the other nodes detect it.
 *
 * <p>In a fifth of the runs, reset links and wrong verdicts of the failure detector raise a {@code
 * FalseAlarm}. In a tenth, each node has its own {@code Timings}, and {@code explain} must report
 * that. In some runs, all wall clocks make a {@code ClockLeap}, which no log may follow. Where
 * request ids last for only a minute, {@code HeldCopies} delay requests for any time, also beyond
 * that minute. In a tenth of the runs, each storm has a {@code Peak} of requests and payments whose
 * commands and queries take time.
 *
 * <p>In one run of twelve, the application of one node throws or hangs in some of its calls, or the
 * node lacks the named application. The partitions must then serve without that node, and promptly
 * through it as well. {@code explain} must name the node and each replica that has thrown or hangs.
 * In a quarter of the runs with {@code UnrecordedRows} and at least three nodes, one node gets a
 * changed {@code apply}, which writes the same values into other rows. Its replicas must be
 * outvoted. No other replica may be outvoted, unless it or its peers may have restored a snapshot
 * of the changed node. These runs lose no machine for good. After the correction, each voter must
 * apply commands again, and to the right rows ({@code Applications}). {@code ChangedReplaysTest}
 * changes {@code apply} on all nodes at once.
 */
package org.raftactors.cluster.nodesim.faults;
