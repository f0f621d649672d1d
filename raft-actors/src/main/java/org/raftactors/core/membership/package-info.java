/** The id of a replica. */
@NullMarked
package org.raftactors.core.membership;

import org.jspecify.annotations.NullMarked;
