package org.raftactors.backup;

import org.apache.pekko.annotation.InternalApi;

/**
 * A store whose {@code put} replaces an object atomically. Each upload and each deletion may add a
 * version of the object, and servers limit the number of these versions.
 */
@InternalApi
public interface VersionedStore extends BackupStore {}
