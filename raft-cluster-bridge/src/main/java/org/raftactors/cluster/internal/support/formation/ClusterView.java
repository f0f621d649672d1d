package org.raftactors.cluster.internal.support.formation;

import java.util.List;

/**
 * View of a node on its Pekko cluster, told in each hello.
 *
 * @param standing the node's relation to a Pekko cluster
 * @param incarnation its address and the uid of this run
 * @param members address and uid of the members that it knows, itself included; empty if in none
 * @param leads the term in which it leads partition 1 and serves; 0 if it does not
 */
public record ClusterView(Standing standing, String incarnation, List<String> members, long leads) {

  /** Tells whether a node is in a Pekko cluster. */
  public enum Standing {
    /** In none; it may be trying to join one. */
    NONE,
    /** In one. */
    MEMBER,
    /** It was in one and is on its way out, or out: this run will never be in one again. */
    LEFT
  }

  /** Copies the members. */
  public ClusterView {
    members = List.copyOf(members);
  }
}
