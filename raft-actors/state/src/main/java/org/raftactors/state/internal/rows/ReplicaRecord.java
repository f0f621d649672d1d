package org.raftactors.state.internal.rows;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells which rows belong to a replica, and up to which entry they are applied. It is written in
 * the same batch as the rows.
 *
 * <p>Its bytes are big-endian:
 *
 * <pre>
 * version (1 byte), key space (4), index (8), clock (8), length of the digest (4), digest,
 * number of extents (4), and for each extent its space (8) and its last position (8)
 * </pre>
 *
 * <p>Version 2 is for a partition that has a floor (8), which follows the clock. Version 3 adds the
 * cluster (8) and the inherited floor (8) of a {@link Floor} that names a cluster. Version 4 has
 * the same fields, and is for a partition that may have calls.
 *
 * <p>A record of an unknown version is not refused but deleted with its rows, and the replica then
 * restores a snapshot. So a new version of the record needs no format level.
 *
 * @param keySpace the number of partitions of the key space that gave the rows their positions
 * @param index the last applied entry
 * @param clock the partition's clock
 * @param floor the partition's floor
 * @param mayHaveCalls is true from the first call or traced letter on, until a snapshot without
 *     either is restored
 * @param digest what the replica handed over with the index
 * @param spaces the place of the rows
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record ReplicaRecord(
    int keySpace,
    long index,
    long clock,
    Floor floor,
    boolean mayHaveCalls,
    byte[] digest,
    Spaces spaces) {

  static final byte[] NO_DIGEST = new byte[0];

  private static final byte VERSION = 1;
  private static final byte WITH_FLOOR = 2;
  private static final byte WITH_INHERITED_FLOOR = 3;
  private static final byte WITH_CALLS = 4;
  private static final int FIXED_BYTES = 1 + 4 + 8 + 8 + 4 + 4;

  /** Makes the record of a partition that has had neither calls nor a floor. */
  ReplicaRecord(int keySpace, long index, long clock, byte[] digest, Spaces spaces) {
    this(keySpace, index, clock, Floor.NONE, false, digest, spaces);
  }

  byte[] encode() {
    boolean hasFloor = mayHaveCalls || floor.exists();
    boolean inherits = mayHaveCalls || (hasFloor && floor.namesCluster());
    byte ofFloor = inherits ? WITH_INHERITED_FLOOR : hasFloor ? WITH_FLOOR : VERSION;
    byte version = mayHaveCalls ? WITH_CALLS : ofFloor;
    int floorBytes = (hasFloor ? 8 : 0) + (inherits ? 16 : 0);
    List<Extent> extents = spaces.extents();
    ByteBuffer out =
        ByteBuffer.allocate(FIXED_BYTES + floorBytes + digest.length + 16 * extents.size());
    out.put(version).putInt(keySpace).putLong(index).putLong(clock);
    if (hasFloor) {
      out.putLong(floor.millis());
    }
    if (inherits) {
      out.putLong(floor.cluster()).putLong(floor.inherited());
    }
    out.putInt(digest.length).put(digest).putInt(extents.size());
    for (Extent extent : extents) {
      out.putLong(extent.space()).putLong(extent.last());
    }
    return out.array();
  }

  /**
   * Gives null for a record that this release cannot read. Its replica then restores a snapshot.
   */
  static @Nullable ReplicaRecord decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      byte version = in.get();
      if (version < VERSION || version > WITH_CALLS) {
        return null;
      }
      int keySpace = in.getInt();
      long index = in.getLong();
      long clock = in.getLong();
      Floor floor = version >= WITH_FLOOR ? Floor.of(in.getLong()) : Floor.NONE;
      if (version >= WITH_INHERITED_FLOOR) {
        floor = new Floor(floor.millis(), in.getLong(), in.getLong());
      }
      int digestBytes = in.getInt();
      if (digestBytes < 0 || digestBytes > in.remaining()) {
        return null;
      }
      byte[] digest = new byte[digestBytes];
      in.get(digest);
      List<Extent> extents = new ArrayList<>();
      long first = 0;
      for (int left = in.getInt(); left > 0; left--) {
        Extent extent = new Extent(in.getLong(), first, in.getLong());
        extents.add(extent);
        first = extent.last() + 1;
      }
      return extents.isEmpty() || first != 0 || in.hasRemaining()
          ? null
          : new ReplicaRecord(
              keySpace, index, clock, floor, version == WITH_CALLS, digest, new Spaces(extents));
    } catch (BufferUnderflowException e) {
      return null;
    }
  }
}
