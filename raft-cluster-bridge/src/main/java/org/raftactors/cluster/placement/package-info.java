/**
 * Reports of load, size and disk room, and the pure rules that split and merge by them. Internal.
 */
@NullMarked
package org.raftactors.cluster.placement;

import org.jspecify.annotations.NullMarked;
