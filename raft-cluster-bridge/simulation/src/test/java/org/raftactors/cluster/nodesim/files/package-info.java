/**
 * The file system of a simulated machine. {@link
 * org.raftactors.cluster.nodesim.files.SimulatedDisk} is the entry point.
 */
@NullMarked
package org.raftactors.cluster.nodesim.files;

import org.jspecify.annotations.NullMarked;
