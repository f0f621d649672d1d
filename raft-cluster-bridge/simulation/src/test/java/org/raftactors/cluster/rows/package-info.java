/** State on disk in the actors' simulator, with a model of its rows and planted bugs. */
@NullMarked
package org.raftactors.cluster.rows;

import org.jspecify.annotations.NullMarked;
