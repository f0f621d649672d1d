package org.raftactors.internal.support.memory;

/**
 * What the library keeps on the heap, as limits.md describes it. The weights add up to 96, so by
 * default a weight of 1 stands for a 128th of the heap. The names are labels of metrics.
 */
public enum HeapUse {
  TABLES(32),
  KEPT_RESULTS(8),
  BACKLOG(8),
  TAILS(4),
  BATCHES(6, 6, 256),
  ROW_CACHE(5, 5, 256),
  MESSAGES(1, 1, 16),
  CLIENT(5, 20, 80),
  WAITS(1, 20, 1024),
  LARGE_RESULTS(4, 16, 128),
  QUEUED_RESULTS(5, 30, Integer.MAX_VALUE),
  QUEUED_READS(2, 8, 64),
  RELAYED_REQUESTS(1, 8, 64),
  ARRIVING_PARTS(4, 16, 128),
  LINK_FRAMES(2, 16, Integer.MAX_VALUE),
  REMOTING_FRAMES(2, 16, Integer.MAX_VALUE),
  ARCHIVE_PAGES(4, 16, 128),
  ARCHIVE_NAMES(2, 16, Integer.MAX_VALUE);

  final int weight;
  final int weightWithLoan;
  final long mostBytes;

  HeapUse(int weight) {
    this(weight, weight, Integer.MAX_VALUE);
  }

  HeapUse(int weight, int weightWithLoan, long mostMebibytes) {
    this.weight = weight;
    this.weightWithLoan = weightWithLoan;
    this.mostBytes = mostMebibytes << 20;
  }
}
