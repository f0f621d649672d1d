package org.raftactors.state.rows;

import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.state.DiskMachine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once for each factory of a request that touches the rows of two keys. Such a request works
 * only while the keys share a partition, so a test can pass by chance. Thread-safe.
 */
final class SecondKeyWarning {

  private static final Logger LOG = LoggerFactory.getLogger(DiskMachine.class);

  private final AtomicBoolean given = new AtomicBoolean();

  void check(Call ended) {
    if (ended.reliesOnSharedPartition() && !given.get() && given.compareAndSet(false, true)) {
      LOG.warn(
          "a command or query has touched the rows of two keys. That worked only because both keys"
              + " happen to be in the same partition. With other keys, or after a split, it is"
              + " rejected as key-not-owned. Touch only the request's key, and change another key"
              + " with Rows.send. If the second key is intended, ask DiskState.owns first");
    }
  }
}
