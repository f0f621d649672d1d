package org.raftactors.cluster.internal.runtime.hosting;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.support.util.Hashes;

/**
 * Fingerprint of the sleeps that this process shares with another one, whichever of them leads.
 * Both have the same number, unless a replica at one end has stopped or woken unnoticed. Its parts
 * then narrow down which. Not durable, and not thread-safe.
 */
final class SleepNumber {

  /** The number of groups of partitions. If a difference persists, the group that differs wakes. */
  static final int PARTS = 256;

  /** Hellos in a row that must differ: one does whenever a partition is just falling asleep. */
  private static final int DIFFERING_HELLOS = 3;

  private final long[] parts = new long[PARTS];
  private final long[] lastDifferences = new long[PARTS];
  private long whole;
  private long differingHellos;

  /** Adds a sleep, or takes it out again. The hash is part of the protocol between nodes. */
  void toggle(PartitionId partition, Asleep asleep) {
    long hash =
        Hashes.splitMix(
            Hashes.splitMix(Hashes.splitMix(partition.value()) + asleep.term())
                + asleep.lastIndex());
    parts[partOf(partition)] ^= hash;
    whole ^= hash;
  }

  static int partOf(PartitionId partition) {
    return Math.floorMod(partition.value(), PARTS);
  }

  long whole() {
    return whole;
  }

  /** Compares the number of a hello. Returns the parts to send there, or none. */
  List<Long> heard(long other) {
    if (other == whole) {
      differingHellos = 0;
      Arrays.fill(lastDifferences, 0);
    } else if (++differingHellos >= DIFFERING_HELLOS) {
      return Arrays.stream(parts).boxed().toList();
    }
    return List.of();
  }

  /** Returns the parts that differ as they did last time: a difference in passing changes. */
  BitSet stuck(List<Long> others) {
    BitSet stuck = new BitSet(PARTS);
    for (int part = 0; part < PARTS; part++) {
      long difference = parts[part] ^ others.get(part);
      stuck.set(part, difference != 0 && difference == lastDifferences[part]);
      lastDifferences[part] = stuck.get(part) ? 0 : difference;
    }
    return stuck;
  }
}
