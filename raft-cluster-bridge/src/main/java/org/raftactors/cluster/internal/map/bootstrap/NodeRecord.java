package org.raftactors.cluster.internal.map.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The bond that makes the initial nodes one cluster. Minted once, the same on every node, never
 * changed.
 *
 * <p>The id of a cluster that begins with an even backup has the UUID version 8 instead of 4. A
 * restored cluster inherits the last twelve digits of its id from the backup.
 *
 * @param clusterId random
 * @param partitions number of partitions that the keys are spread over
 * @param stores the id of each initial node's store, by node id
 * @param origin the id of the backup that the cluster begins with, empty if it begins with nothing
 * @param recoveredFrom ids of the clusters whose place this one has taken by recoveries, the oldest
 *     first; empty if it was created in the ordinary way
 */
public record NodeRecord(
    String clusterId,
    int partitions,
    Map<String, String> stores,
    String origin,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> recoveredFrom) {

  /** The place of a UUID's version, which is 4 in the ids that are wholly random. */
  private static final int VERSION_DIGIT = 14;

  /** Copies the stores, in the order of node ids. */
  public NodeRecord {
    stores = Collections.unmodifiableMap(new TreeMap<>(stores));
    recoveredFrom = recoveredFrom.map(List::copyOf);
  }

  /** Makes the record of a cluster that no recovery has made. */
  public NodeRecord(String clusterId, int partitions, Map<String, String> stores, String origin) {
    this(clusterId, partitions, stores, origin, Optional.empty());
  }

  /** Tells whether a recovery has made this cluster. */
  public boolean wasRecovered() {
    return recoveredFrom.isPresent();
  }

  /**
   * Tells whether no partition has ever gone further back than another. That holds for a cluster
   * that began empty, and for one that began with a restore point of such a cluster's log archive.
   */
  public boolean beganEven() {
    return !wasRecovered() && (origin.isEmpty() || clusterId.startsWith("8", VERSION_DIGIT));
  }

  /**
   * Notes in a restored cluster's random id whether it is even, so that no format needs a field.
   */
  public static String idOfRestored(String uuid, boolean even) {
    return uuid.substring(0, VERSION_DIGIT)
        + (even ? '8' : '4')
        + uuid.substring(VERSION_DIGIT + 1);
  }

  /** Returns the ids of the clusters before this one and its own, the oldest first. */
  public List<String> lineage() {
    return Stream.concat(recoveredFrom.orElse(List.of()).stream(), Stream.of(clusterId)).toList();
  }

  /** Tells whether this cluster has taken the place of another one. */
  public boolean supersedes(String cluster) {
    return recoveredFrom.orElse(List.of()).contains(cluster);
  }

  /**
   * Returns the end of the names of this cluster's replicas. Requests of releases 0.1.0 and 0.2.0
   * name no cluster, so those from the cluster before a recovery must find no actor.
   */
  public String nameSuffix() {
    return wasRecovered() ? nameSuffixOfRecovered(clusterId) : "";
  }

  /** Returns the {@link #nameSuffix} of a cluster that a recovery has made. */
  public static String nameSuffixOfRecovered(String clusterId) {
    return "-" + clusterId;
  }
}
