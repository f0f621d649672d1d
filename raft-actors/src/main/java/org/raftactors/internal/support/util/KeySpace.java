package org.raftactors.internal.support.util;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;

/**
 * Maps keys to the positions by which they are assigned to partitions. Each key has a position from
 * 0 to 2<sup>64</sup>-1, an unsigned number, and each partition holds a range of positions. The
 * partitions that a cluster is created with divide the key space evenly, in the order of their ids.
 *
 * <p>Positions are the same on every node and in every release: data would be out of reach
 * otherwise. The hash of a key is FNV-1a with 64 bits over its UTF-8, finished by the mixing
 * function of MurmurHash3 (fmix64), since the low bits of FNV-1a alone are weak for short keys.
 * Half of a surrogate pair counts as a question mark, as Java encodes it. The remainder of the hash
 * by the number of initial partitions chooses the partition, the quotient the place in its range.
 */
public final class KeySpace {

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final int partitions;

  /** Positions in each range; 0 stands for 2<sup>64</sup>, the size of a single one. */
  private final long size;

  /** Number of ranges with one position more: the first ones. */
  private final long larger;

  /**
   * The key space of a cluster.
   *
   * @param partitions number of partitions that the cluster was created with, at least 1
   */
  public KeySpace(int partitions) {
    if (partitions < 1) {
      throw new IllegalArgumentException("partitions = " + partitions + ": must be at least 1");
    }
    this.partitions = partitions;
    // 2^64 itself is no long: one less, and the last position added to the remainder.
    long rest = Long.remainderUnsigned(-1, partitions) + 1;
    this.size = Long.divideUnsigned(-1, partitions) + rest / partitions;
    this.larger = rest % partitions;
  }

  /**
   * Returns the number of partitions that the cluster was created with.
   *
   * @return at least 1, the same for the whole life of the cluster
   */
  public int partitions() {
    return partitions;
  }

  /**
   * Returns the position of a key.
   *
   * @param key any text
   * @return an unsigned number
   */
  public long position(String key) {
    return positionOf(hash(key));
  }

  /**
   * Returns the position that a key of this key space has in another one.
   *
   * @param position position of the key here
   * @param other key space of another cluster
   * @return an unsigned number
   */
  public long translate(long position, KeySpace other) {
    long before = initialPartition(position).value() - 1;
    return other.positionOf((position - first(before)) * partitions + before);
  }

  /**
   * Returns the partition that a position belonged to when the cluster was created.
   *
   * @param position an unsigned number
   * @return one of the initial partitions
   */
  public PartitionId initialPartition(long position) {
    if (partitions == 1) {
      return new PartitionId(1);
    }
    long equalFrom = larger * (size + 1);
    long before =
        Long.compareUnsigned(position, equalFrom) < 0
            ? Long.divideUnsigned(position, size + 1)
            : larger + Long.divideUnsigned(position - equalFrom, size);
    return new PartitionId(before + 1);
  }

  /**
   * Returns the first position of an initial partition. Its range ends before that of the next one,
   * or with the key space.
   *
   * @param partition one of the initial partitions
   * @return an unsigned number
   */
  public long firstPosition(PartitionId partition) {
    if (partition.value() < 1 || partition.value() > partitions) {
      throw new IllegalArgumentException(
          partition + " is none of the " + partitions + " initial partitions");
    }
    return first(partition.value() - 1);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeySpace space && partitions == space.partitions;
  }

  @Override
  public int hashCode() {
    return partitions;
  }

  private long first(long before) {
    return before * size + Math.min(before, larger);
  }

  /** Maps hashes one to one. */
  long positionOf(long hash) {
    return first(Long.remainderUnsigned(hash, partitions)) + Long.divideUnsigned(hash, partitions);
  }

  private static long hash(String key) {
    long hash = FNV_OFFSET;
    for (byte b : key.getBytes(StandardCharsets.UTF_8)) {
      hash ^= b & 0xff;
      hash *= FNV_PRIME;
    }
    hash ^= hash >>> 33;
    hash *= 0xff51afd7ed558ccdL;
    hash ^= hash >>> 33;
    hash *= 0xc4ceb9fe1a85ec53L;
    hash ^= hash >>> 33;
    return hash;
  }
}
