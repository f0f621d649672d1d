/**
 * A whole cluster in one thread and in virtual time, decided by a seed.
 *
 * <p>Production code: the core of each replica, the system partition's machine and formats, the
 * planner, the steps of moves, the rules of hosting and admission, and a node's map and presence.
 * Models: disks, network, and the actors around that code. The models have to follow when those
 * actors change.
 *
 * <p>Partitions come and go with the map: nothing here knows their number. A new kind of plan needs
 * its request in {@code Operator}, its steps in {@code Controller}, the effect of its entries in
 * {@code Machine}, and its promises in {@code MapChecks} and {@code Convergence}.
 */
@NullMarked
package org.raftactors.cluster.simulation;

import org.jspecify.annotations.NullMarked;
