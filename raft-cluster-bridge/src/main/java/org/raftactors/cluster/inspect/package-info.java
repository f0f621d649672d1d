/** The directory of a node that does not run, read and checked without changing it. */
@NullMarked
package org.raftactors.cluster.inspect;

import org.jspecify.annotations.NullMarked;
