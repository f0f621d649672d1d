package org.raftactors.state.internal.storage;

import java.nio.file.Path;

/**
 * The settings of the RocksDB database.
 *
 * @param directory the folder of the state store
 * @param cacheSize the memory for cached blocks and write buffers together
 * @param writeBufferSize the size of one write buffer
 * @param reserve the free disk space that is left to the store of the logs
 * @param otherJobs the background jobs of the store of the logs, which uses the same threads
 */
public record RocksSettings(
    Path directory, long cacheSize, long writeBufferSize, long reserve, int otherJobs) {

  /** One write buffer takes writes while the others wait for their flush. */
  public static final int WRITE_BUFFERS = 3;
}
