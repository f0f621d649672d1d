package org.raftactors.cluster;

/** The process in which the clients of a {@link RealCluster} run. */
enum Via {
  /** Each node has its own client. */
  NODE,
  /** A process without replicas that has only remoting. */
  REMOTE,
  /** The same, and all processes use TLS. */
  REMOTE_TLS,
  /** A process without replicas that is a member of the nodes' Pekko cluster. */
  MEMBER
}
