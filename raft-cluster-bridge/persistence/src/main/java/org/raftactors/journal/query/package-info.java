/** The read journal plugin, which Pekko creates. */
@InternalApi
@NullMarked
package org.raftactors.journal.query;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
