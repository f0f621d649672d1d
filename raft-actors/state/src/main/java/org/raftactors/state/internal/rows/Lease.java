package org.raftactors.state.internal.rows;

import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;

/**
 * The right to use one opening of the database, which stays open until the lease is closed or
 * revoked.
 */
public interface Lease extends AutoCloseable {

  /** Gives the catalog of this opening, the same for each call. */
  Catalog catalog();

  /** Reports that the database has thrown. It is called on any thread, and must not block. */
  void failed(StorageFailure failure);

  /** Gives the failure for which the database was closed in spite of this lease, or null. */
  default @Nullable StorageFailure revocation() {
    return null;
  }

  /** Gives the database back. It is called once, after all cursors, views and loads are closed. */
  @Override
  void close();
}
