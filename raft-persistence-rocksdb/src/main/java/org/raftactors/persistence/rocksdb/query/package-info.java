/** The read journal plugin; its two APIs live in {@code javadsl} and {@code scaladsl}. */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.query;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
