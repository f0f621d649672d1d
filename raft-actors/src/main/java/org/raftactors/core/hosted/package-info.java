/**
 * Replicated state that the library keeps beside the application's: lanes of sessions, request ids,
 * tickets and timers. Every decision depends on the entries of the log alone, never on a setting or
 * a clock of this node, or on the results that it still has.
 */
@NullMarked
package org.raftactors.core.hosted;

import org.jspecify.annotations.NullMarked;
