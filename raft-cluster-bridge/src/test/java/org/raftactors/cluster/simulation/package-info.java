/**
 * A whole cluster in one thread and in virtual time, decided by a seed.
 *
 * <p>Production code: the core of each replica with its fence, the system partition's machine and
 * formats, the planner, the steps of moves, splits and merges, the holds of a split, the rules of
 * hosting, staging and admission, and a node's map and presence. Models: disks, network, clients,
 * and the actors around that code. The models have to follow when those actors change.
 *
 * <p>Partitions come and go with the map: nothing here knows their number. {@code LogChecks} judges
 * each log, {@code MapChecks} each map, {@code KeyChecks} the keys across partitions, and {@code
 * Convergence} the healed cluster.
 */
@NullMarked
package org.raftactors.cluster.simulation;

import org.jspecify.annotations.NullMarked;
