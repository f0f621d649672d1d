/** The snapshot store plugin. */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
