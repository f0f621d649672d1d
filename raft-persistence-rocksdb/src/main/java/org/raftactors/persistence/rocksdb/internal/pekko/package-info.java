/**
 * Holds what depends on the version of Pekko: the check of the application's versions, and this
 * module's uses of Pekko's internals.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal.pekko;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
