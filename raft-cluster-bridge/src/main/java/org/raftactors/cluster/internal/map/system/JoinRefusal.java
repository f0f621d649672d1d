package org.raftactors.cluster.internal.map.system;

/** The reasons for which a cluster refuses a node that wants to join. The names are on the wire. */
public enum JoinRefusal {
  /** The node's id belongs to another disk. */
  NODE_ID_TAKEN,
  /** The node's disk belongs to another id. */
  STORE_KNOWN,
  /** The node that it is to replace does not exist. */
  NO_SUCH_NODE,
  /** This node, or one of the cluster, has to be upgraded first. */
  OLDER_RELEASE,

  /** A reason that is not among these: the message says it. */
  OTHER
}
