/**
 * A model of the RocksDB store for the simulation of whole nodes. It has no threads of its own, and
 * takes time, timers, randomness and paths from the {@code ProcessEnvironment} of its process.
 *
 * <p>There are three lifetimes. {@link org.raftactors.cluster.nodesim.store.SimulatedStores} holds
 * the durable batches of a whole simulation. A {@link
 * org.raftactors.cluster.nodesim.store.StoreDevice} is the disk of one machine with its faults. A
 * {@link org.raftactors.cluster.nodesim.store.ProcessStores} holds what one process has opened.
 *
 * <p>The model leaves out damage inside single journals, {@code sync = off}, the limits of the
 * queue, and the delay with which deleted records give their space back.
 */
@NullMarked
package org.raftactors.cluster.nodesim.store;

import org.jspecify.annotations.NullMarked;
