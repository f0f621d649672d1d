/**
 * State on disk. A {@link org.raftactors.state.DiskMachine} reads and writes rows, and the library
 * stores them, takes snapshots, and splits and merges the partition.
 */
@NullMarked
package org.raftactors.state;

import org.jspecify.annotations.NullMarked;
