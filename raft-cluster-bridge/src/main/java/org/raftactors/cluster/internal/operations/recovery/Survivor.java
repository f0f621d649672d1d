package org.raftactors.cluster.internal.operations.recovery;

import java.util.List;

/**
 * Contents of a {@link SurvivorReport}.
 *
 * @param node id of the node
 * @param store id of its store
 * @param lineage the last cluster that it has run in, behind those that this was recovered from
 * @param applied all plans that were applied to it, also such as it was never started with
 * @param fencedBy the recovered cluster that has stopped it; empty if none has
 * @param doubts reasons why the store may lack something, or should not be a survivor
 * @param hadMap true if its system partition is known to have decided on a map
 * @param logs of its replicas, and its copies of the sources of merges
 * @param map the newest map that it knows, encoded
 */
record Survivor(
    String node,
    String store,
    List<String> lineage,
    List<String> applied,
    String fencedBy,
    List<String> doubts,
    boolean hadMap,
    List<SurvivingLog> logs,
    String map) {

  String cluster() {
    return lineage.get(lineage.size() - 1);
  }

  /** Hashes what a plan rests on. An interrupted attempt to apply one changes none of it. */
  String fingerprint() {
    return RecoveryFiles.digest(
        List.of(
            store,
            lineage,
            logs.stream()
                .map(
                    log ->
                        List.<Object>of(
                            log.cluster(), log.partition(), log.replica(), log.term(), log.last()))
                .toList()));
  }
}
