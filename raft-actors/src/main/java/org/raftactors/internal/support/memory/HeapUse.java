package org.raftactors.internal.support.memory;

/**
 * The shares of the heap, whose names are labels of metrics. Each has a weight, and may have a
 * greater weight with a loan, and a largest default in MiB. The weights add up to 96, so by default
 * a weight of 1 stands for a 128th of the heap. {@link MemoryPlan} explains loans, and what happens
 * if a setting raises a share.
 *
 * <p>One command or result always has room, and so has one batch in each partition.
 */
public enum HeapUse {
  /** Request ids, tickets, timers and sessions. */
  TABLES(32),
  /** Results that are kept for retries. They can take twice this share. */
  KEPT_RESULTS(8),
  /**
   * Proposals and entries that are not yet applied. A follower with a slow disk can exceed this by
   * {@code max-inflight-bytes} for each partition.
   */
  BACKLOG(8),
  /** Recent entries, for lagging replicas. */
  TAILS(4),
  /** Changed rows and results of the commands that are being run. */
  BATCHES(6, 6, 256),
  /** Recently read rows, unless they are large. */
  ROW_CACHE(5, 5, 256),
  /** Messages between keys. */
  MESSAGES(1, 1, 16),
  /** The requests of a client. A fifth is its reserve. */
  CLIENT(5, 20, 80),
  /**
   * Waiting reads, at about 1.3 KiB each. Beyond four fifths, a wait is rejected. Replicas watch
   * keys in up to half of the share, and then their clients poll.
   */
  WAITS(1, 20, 1024),
  /**
   * Outgoing results that exceed a frame. Reads may use a quarter. Beyond the share, a write gets
   * {@code RESULT_LOST}, and a read is retried.
   */
  LARGE_RESULTS(4, 16, 128),
  /**
   * Smaller outgoing results of writes. One receiving process may use half. Beyond that, a plain
   * write gets {@code RESULT_LOST}, and one with an id or in a session is retried.
   */
  QUEUED_RESULTS(5, 30, Integer.MAX_VALUE),
  /** Smaller outgoing results of reads. */
  QUEUED_READS(2, 8, 64),
  /** Requests that are passed on to another node. */
  RELAYED_REQUESTS(1, 8, 64),
  /** Incoming requests and results that exceed a frame. */
  ARRIVING_PARTS(4, 16, 128),
  /** Unfinished frames of links. One frame always has room. */
  LINK_FRAMES(2, 16, Integer.MAX_VALUE),
  /** Unfinished frames of remoting. At least 8 MiB, and four of the largest frames, have room. */
  REMOTING_FRAMES(2, 16, Integer.MAX_VALUE),
  /** Entries on their way to the log archive. */
  ARCHIVE_PAGES(4, 16, 128),
  /** Listings of the log archive. */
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
