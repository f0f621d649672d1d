package org.raftactors.cluster.internal.map.system;

/**
 * Outcome of a command: the map from then on, and the answer.
 *
 * @param map the same object as before if nothing changes
 * @param answer for the proposer
 */
public record Decision(ClusterMap map, SystemAnswer answer) {

  /** The map changes, or is as wanted already. */
  static Decision done(ClusterMap map, long id) {
    return new Decision(map, new SystemAnswer.Done(map.version(), id));
  }

  /** The map stays as it is. */
  static Decision refused(ClusterMap map, SystemAnswer.Reason reason, String text) {
    return new Decision(map, new SystemAnswer.Refused(reason, text));
  }
}
