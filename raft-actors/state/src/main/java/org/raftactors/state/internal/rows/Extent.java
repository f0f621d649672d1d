package org.raftactors.state.internal.rows;

/**
 * The rows of one space whose positions lie between two bounds. An extent belongs to at most one
 * record, and is never used again after it was deleted.
 *
 * @param space the prefix of the rows' addresses
 * @param first the lowest position, unsigned
 * @param last the highest position, unsigned
 */
record Extent(long space, long first, long last) {

  byte[] start() {
    return Layout.start(space, first);
  }

  byte[] end() {
    return Layout.end(space, last);
  }
}
