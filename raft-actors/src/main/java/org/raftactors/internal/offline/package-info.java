/** Work on the data of a stopped replica. */
@InternalApi
@NullMarked
package org.raftactors.internal.offline;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
