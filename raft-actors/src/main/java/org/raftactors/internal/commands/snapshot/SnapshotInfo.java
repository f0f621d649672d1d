package org.raftactors.internal.commands.snapshot;

import org.raftactors.internal.core.log.LogPosition;

/**
 * A snapshot in a store.
 *
 * @param name in the store
 * @param header header of the snapshot
 * @param sizeBytes of the whole file
 * @param hash of everything in it, as hexadecimal digits: what identifies it for good
 * @param hosted true if it has an {@code ExactlyOnceState}
 */
public record SnapshotInfo(
    String name, SnapshotHeader header, long sizeBytes, String hash, boolean hosted) {

  /** {@return the last position that it includes} */
  public LogPosition position() {
    return header.base().position();
  }
}
