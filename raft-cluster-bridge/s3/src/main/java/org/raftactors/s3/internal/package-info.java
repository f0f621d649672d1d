/**
 * The {@link org.raftactors.backup.BackupStore} of a location {@code s3://bucket/prefix}. Users
 * reach it only through {@link org.raftactors.backup.BackupStore#at}.
 */
@InternalApi
@NullMarked
package org.raftactors.s3.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
