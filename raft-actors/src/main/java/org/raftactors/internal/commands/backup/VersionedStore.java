package org.raftactors.internal.commands.backup;

import org.raftactors.backup.BackupStore;

/**
 * A store whose {@code put} replaces an object atomically. Each upload and each deletion may add a
 * version of the object, and servers limit the number of these versions.
 */
public interface VersionedStore extends BackupStore {}
