/**
 * Scarce bandwidth, small steps and small heaps, and the loads that press on their bounds.
 *
 * <p>Each connection has a queue with the bound of the real connection, and a paused process lets
 * that queue grow. A quarter of the runs also have a bandwidth, and in each storm a line that is
 * too narrow for its load.
 *
 * <p>Independently, a quarter of the runs have <i>small steps</i>. The product declares the
 * constants that bound a step, such as the events of a page, as {@code StepBound}s. Such a run
 * draws a small value for each of these bounds, and for the settings that bound appends, writes,
 * batches and the parts of snapshots. The values apply to all simulated processes, and the trace
 * lists them.
 *
 * <p>Every twelfth seed (11, 23, 35 and so on) plays a <i>heavy</i> schedule instead of an ordinary
 * schedule. Its processes have heaps of 8 MiB, and bounds that are scaled down to match. Its
 * application has large commands, results and reads, bursts, slow streams, and short commands that
 * write many rows. Each load exceeds a bound, most of them several times. It meets a narrow line, a
 * slow state machine or disk, a cut, or a paused or absent node, and may be followed by a restart,
 * a split, a merge or a move. Each request must get a true outcome, and the cluster must serve
 * again after each storm.
 */
package org.raftactors.cluster.nodesim.resources;
