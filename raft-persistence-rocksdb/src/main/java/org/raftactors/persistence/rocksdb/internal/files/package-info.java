/**
 * Handles the store's settings, errors and plain files. {@code MarkCheck} finds lost writes, {@code
 * FreeSpace} watches the disk, and {@code GradualDeletion} frees space.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal.files;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
