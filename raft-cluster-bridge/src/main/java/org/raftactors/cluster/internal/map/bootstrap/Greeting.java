package org.raftactors.cluster.internal.map.bootstrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * Statement of a node about its identity in each hello: only what is durable.
 *
 * @param from its id
 * @param store the id of its store
 * @param nodes its configured initial nodes, sorted
 * @param partitions its configured number of partitions
 * @param record the cluster that it belongs to, if it has a record
 * @param activated true if that cluster is active there
 * @param confirmed true if a majority of nodes has shown it the same record since it started
 * @param origin the id of the backup that was restored beside its store, empty if none was
 * @param kind the kind of the cluster that it would create, while it has no record and no backup
 */
public record Greeting(
    String from,
    String store,
    List<String> nodes,
    int partitions,
    Optional<NodeRecord> record,
    boolean activated,
    boolean confirmed,
    String origin,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> kind) {

  /** Makes a greeting that names no kind. */
  public Greeting(
      String from,
      String store,
      List<String> nodes,
      int partitions,
      Optional<NodeRecord> record,
      boolean activated,
      boolean confirmed,
      String origin) {
    this(from, store, nodes, partitions, record, activated, confirmed, origin, Optional.empty());
  }

  /** Returns this greeting without its claim of a majority. */
  public Greeting unconfirmed() {
    return new Greeting(from, store, nodes, partitions, record, activated, false, origin, kind);
  }
}
