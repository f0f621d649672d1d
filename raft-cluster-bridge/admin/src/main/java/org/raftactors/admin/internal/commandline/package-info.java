/** Internal: the conventions that the command lines of this project share. */
@InternalApi
@NullMarked
package org.raftactors.admin.internal.commandline;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
