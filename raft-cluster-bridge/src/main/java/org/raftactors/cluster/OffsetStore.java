package org.raftactors.cluster;

import java.sql.Connection;
import javax.sql.DataSource;
import org.raftactors.cluster.internal.client.projection.JdbcOffsetStore;

/**
 * Keeps the offset of a {@link RaftProjection}, which is a text that says how far the projection
 * has come in all its partitions. The text is ASCII, and has about 20 characters for each
 * partition.
 *
 * <p>The methods may block, and may throw any exception. A runner makes one call at a time, but the
 * runners of several processes may call at once.
 *
 * @param <T> the transaction that the projection's handler gets, such as a JDBC connection
 */
public interface OffsetStore<T> {

  /**
   * The handler's part of a commit.
   *
   * @param <T> the transaction
   */
  @FunctionalInterface
  interface Work<T> {
    /**
     * Calls the handler.
     *
     * @param transaction the transaction in which the offset is stored
     * @throws Exception if the handler fails, in which case the offset must not be stored
     */
    void run(T transaction) throws Exception;
  }

  /**
   * Returns a store in an SQL table. A handler that writes through the given connection handles
   * each command exactly once. The handler must not commit or close the connection. Create the
   * table with {@code CREATE TABLE offsets (projection VARCHAR(100) PRIMARY KEY, progress TEXT NOT
   * NULL)}.
   *
   * <p>The store uses only plain {@code SELECT}, {@code INSERT} and {@code UPDATE}, and is tested
   * with PostgreSQL and SQLite. It returns each connection with the auto-commit mode that the
   * connection had, and without an open transaction. On MySQL, use InnoDB, and create the table
   * with {@code COLLATE utf8mb4_bin}, because the default collation would give one offset to two
   * names that differ only in case. Also use {@code MEDIUMTEXT} there, since {@code TEXT} holds the
   * offsets of only about 3,000 partitions.
   *
   * @param database gives a connection for each call, so it should be a pool
   * @param table the name of the table, perhaps with its schema
   * @return the store, which any number of projections may share
   * @throws IllegalArgumentException if the table's name is not a plain SQL identifier
   */
  static OffsetStore<Connection> jdbc(DataSource database, String table) {
    return new JdbcOffsetStore(database, table);
  }

  /**
   * Reads an offset. The result must reflect every commit that has returned.
   *
   * @param projection the name of the projection
   * @return the offset that was committed last, or the empty text if there is none
   * @throws Exception if the offset cannot be read; the runner tries again
   */
  String load(String projection) throws Exception;

  /**
   * Runs the work and then replaces the offset, provided that the stored offset is the expected
   * one. If the comparison, the work and the replacement are one transaction, each command is
   * handled exactly once. Otherwise, the work must have become durable before the offset is
   * replaced, and the replacement must compare the offset atomically. Each command is then handled
   * at least once.
   *
   * @param projection the name of the projection
   * @param expected the offset that must be stored at present, or the empty text for none
   * @param next the new offset
   * @param work calls the handler
   * @return true if the work was run and the offset was replaced; false if another offset is stored
   * @throws Exception if the work or the store fails; the runner then loads the offset to find out
   *     whether the commit took effect
   */
  boolean commit(String projection, String expected, String next, Work<T> work) throws Exception;
}
