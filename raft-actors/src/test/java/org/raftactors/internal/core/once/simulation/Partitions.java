package org.raftactors.internal.core.once.simulation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.client.Copy;

/** Partitions that split and merge over a few ranges of keys, and all maps that there have been. */
final class Partitions {
  static final int RANGES = 3;

  /** A partition in one generation. */
  record Owner(Partition partition, long generation) {}

  private final RandomGenerator random;
  private final Oracle oracle;
  private final List<Partition> byRange;
  private final List<List<Owner>> maps = new ArrayList<>();
  private @Nullable Partition sealed;
  private long lastId = 1;

  Partitions(RandomGenerator random, Post post, Oracle oracle) {
    this.random = random;
    this.oracle = oracle;
    this.byRange =
        new ArrayList<>(Collections.nCopies(RANGES, new Partition(random, post, oracle)));
    publish();
  }

  private void publish() {
    maps.add(byRange.stream().map(each -> new Owner(each, each.generation())).toList());
  }

  static int rangeOf(long position) {
    return Math.floorMod(position, RANGES);
  }

  int newestVersion() {
    return maps.size() - 1;
  }

  /** The owner of each range. */
  List<Owner> map(int version) {
    return maps.get(version);
  }

  Partition any() {
    return byRange.get(random.nextInt(RANGES));
  }

  List<Partition> all() {
    return byRange.stream().distinct().toList();
  }

  /** Splits a partition, seals one, or ends a merge. */
  void reshape() {
    int range = random.nextInt(RANGES);
    Partition some = byRange.get(range);
    if (sealed != null) {
      endMerge();
    } else if (Collections.frequency(byRange, some) > 1 && random.nextInt(3) > 0) {
      oracle.reshaped("split");
      byRange.set(range, some.split(++lastId, position -> rangeOf(position) == range));
      publish();
    } else {
      oracle.reshaped("seal");
      some.setSealed(true);
      sealed = some;
    }
  }

  /** Merges the sealed partition, if there is one, or opens it again. */
  void endMerge() {
    Partition source = sealed;
    if (source == null) {
      return;
    }
    Partition survivor = any();
    if (survivor.equals(source)) {
      source.setSealed(false);
    } else {
      oracle.reshaped("merge");
      survivor.absorb(source);
      Collections.replaceAll(byRange, source, survivor);
    }
    sealed = null;
    publish();
  }

  /**
   * Proposes an entry, and returns false if the fence refuses it. Some late copies of a session
   * reach the next owner all the same, as those of a sender that keeps its lane do.
   */
  boolean propose(Owner to, Copy<Call> copy, Consumer<Outcome> reply) {
    ExactlyOnceEntry entry = copy.entry();
    boolean follows = entry instanceof ExactlyOnceEntry.Numbered && random.nextBoolean();
    Owner at = follows ? map(newestVersion()).get(rangeOf(entry.position())) : to;
    boolean admitted = at.partition().admits(at.generation());
    if (admitted) {
      at.partition().propose(copy, reply);
    }
    return admitted;
  }
}
