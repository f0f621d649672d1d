/** The log of a stopped replica, and its state at an earlier index. */
@NullMarked
package org.raftactors.inspect;

import org.jspecify.annotations.NullMarked;
