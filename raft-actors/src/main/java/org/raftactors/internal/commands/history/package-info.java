/** Finds the recent commands of one key in the log of a replica, for operators. */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.history;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
