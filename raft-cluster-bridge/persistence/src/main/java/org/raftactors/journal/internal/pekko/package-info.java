/**
 * Holds what depends on the version of Pekko: the journal's check of that version, and this
 * module's uses of Pekko's internals.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.pekko;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
