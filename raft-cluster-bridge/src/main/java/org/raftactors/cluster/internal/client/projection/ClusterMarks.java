package org.raftactors.cluster.internal.client.projection;

import java.util.List;
import java.util.stream.Stream;
import org.raftactors.cluster.internal.support.settings.ClusterKind;

/**
 * Compares the cluster of a runner with the cluster that has written an offset. A mark is a
 * positive number whose upper half is a hash of the cluster's {@linkplain ClusterKind#familyOf
 * family}, and whose lower half is a hash of its id. Offsets store marks, so this never changes.
 *
 * @param ids the clusters that recoveries have replaced, and last the runner's cluster; for a
 *     group, its name with its {@link org.raftactors.cluster.internal.client.group.GroupId}
 * @param isRestored true if a restore or a recovery has made the runner's cluster
 */
public record ClusterMarks(List<String> ids, boolean isRestored) {

  private static long markOf(String id) {
    long family = Math.max(1, ClusterKind.familyOf(id).hashCode() & Integer.MAX_VALUE);
    return (family << 32) | Integer.toUnsignedLong(id.hashCode());
  }

  private String id() {
    return ids.isEmpty() ? "" : ids.get(ids.size() - 1);
  }

  /** Returns false also for an offset of release 0.5.0, which has no mark. */
  boolean isForeign(List<Long> stored) {
    return !stored.isEmpty() && stored.get(0) != markOf(id());
  }

  /** Returns the marks for the next offset: this cluster, and the cluster that it has replaced. */
  List<Long> after(List<Long> stored) {
    return Stream.concat(Stream.of(markOf(id())), stored.stream()).distinct().limit(2).toList();
  }

  /** Throws if no restore explains why the log has never had the position of an offset. */
  void checkOtherHistory(List<Long> stored) {
    if (!stored.isEmpty() && !isRestored) {
      throw new IllegalArgumentException(
          ("the log of %s has never had the position of the stored offset, so its data was probably"
                  + " deleted or replaced. Nothing was changed. Check the data directories. To fill"
                  + " the projection from the present data, delete its stored offset")
              .formatted(id()));
    }
  }

  /**
   * Throws unless an offset belongs to this cluster, or to one whose place it may take. A replaced
   * cluster is refused, because its runner and the new runner would clear the data in turns.
   */
  void check(List<Long> stored) {
    if (!isForeign(stored)) {
      return;
    }
    boolean isReplaced = stored.contains(markOf(id()));
    // A recovery begins a new family, but the backups from before it are still of use.
    List<Long> families = stored.stream().map(mark -> mark >> 32).toList();
    boolean isRelated = ids.stream().anyMatch(id -> families.contains(markOf(id) >> 32));
    if (isReplaced || !isRelated || !isRestored) {
      throw new IllegalArgumentException(
          ("the runner has reached cluster %s, but the stored offset belongs to %s. Nothing was"
                  + " changed. Check the addresses of the cluster and of the offset store, and"
                  + " whether the cluster's data was deleted or replaced. To fill the projection"
                  + " from this cluster, delete its stored offset")
              .formatted(id(), isReplaced ? "a restored copy of it" : "another cluster"));
    }
  }
}
