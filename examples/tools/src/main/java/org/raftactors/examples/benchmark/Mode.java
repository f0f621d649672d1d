package org.raftactors.examples.benchmark;

/** Routes of operations to the leader. The first node leads every partition. */
enum Mode {
  /** Messages to the partitions' actors, from inside the leader's JVM. */
  EMBEDDED,

  /** A {@code RaftClient} inside the leader's JVM. */
  CLIENT,

  /** The same, with all writes in one session. */
  SESSION,

  /** HTTP requests from another JVM to the leader's, which has a {@code RaftClient}. */
  HTTP,

  /** A {@code RaftClient} on the second node, which leads nothing. */
  FOLLOWER,

  /** Messages to the actor reference of that client. */
  MESSAGES,

  /** A client without a replica, in a JVM of its own. */
  REMOTE
}
