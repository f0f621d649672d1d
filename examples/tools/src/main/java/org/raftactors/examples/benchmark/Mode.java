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
  HTTP
}
