/** The journal plugin. */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.journal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
