package org.raftactors.examples.benchmark;

/** Kinds of measurements. */
enum Scenario {
  /** Throughput and latency, cell by cell. */
  LOAD("256:1,256:64,256:1024"),

  /** Time from the death of the leader until writes are committed again. */
  FAILOVER("256:64"),

  /** Time to restart a cluster that has a long log. */
  RESTART("256:1024"),

  /** Cost of a cluster that has nothing to do. */
  IDLE("256:1"),

  /** Throughput, latency and memory at up to four times the load that the cluster can take. */
  OVERLOAD("256:4096"),

  /** Plain writes, writes in a session, and reads of each level, side by side. */
  REQUESTS("256:1,256:256"),

  /** Many partitions that start, rest and wake. */
  SLEEP("256:1024"),

  /** Waits of keys while their partition is split and merged, and latency of the others. */
  SPLIT("256:1"),

  /** Time until a fourth node has its share of the replicas. */
  JOIN("256:1"),

  /** The key-value service with its state on disk, beside the same service on the heap. */
  STATE("256:1,256:256"),

  /** Ratios to peers, to etcd and between sizes. Its rows choose their own cells. */
  TABLE("256:1"),

  /** The first service beside PostgreSQL. Its cases choose their own loads. */
  WALLET("256:1"),

  /** The first service over HTTP beside etcd, at a moderate load and through restarts. */
  SERVICE("256:1"),

  /** Each feature through each interface, beside its peer. Its rows choose their own loads. */
  FEATURES("256:1");

  private final String cells;

  Scenario(String cells) {
    this.cells = cells;
  }

  /** True if partitions change in it. */
  boolean isElastic() {
    return this == SPLIT || this == JOIN;
  }

  /** The cells that are loaded if the command line names none. */
  String cells() {
    return cells;
  }
}
