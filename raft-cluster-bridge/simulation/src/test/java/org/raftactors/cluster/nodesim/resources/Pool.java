package org.raftactors.cluster.nodesim.resources;

import java.util.List;

/**
 * A use of the heap that has a bound of its own. It consists of the objects of some classes, which
 * are its <em>holders</em>, and of all that they refer to. Shared data counts for the first pool.
 */
public enum Pool {
  KEPT_RESULTS("org.raftactors.internal.core.once.KeptResults"),
  TABLES("org.raftactors.internal.core.once.ExactlyOnceTable"),
  OPEN_BATCH(
      "org.raftactors.state.internal.rows.OpenBatch",
      "org.raftactors.internal.actor.machine.answering.HostAnswers"),
  WAITING_ROWS("org.raftactors.state.internal.rows.WaitingRows"),
  ROW_CACHE("org.raftactors.state.internal.storage.RowCache$Stripe"),
  /** This bound applies to each holder by itself. */
  REPLICA("org.raftactors.internal.actor.RunningReplica"),
  CLIENT("org.raftactors.cluster.internal.client."),
  PARTS("org.raftactors.internal.network.remoting.Reassembly"),
  QUERIES("org.raftactors.journal.internal.reading.", "org.raftactors.journal.internal.streams."),
  MAILBOXES("org.apache.pekko.dispatch.Envelope"),
  /** The answers that exceed a frame, and wait to be sent in parts. */
  LARGE_ANSWERS("org.raftactors.internal.network.remoting.LargeMessages$$Lambda"),
  /** This pool and the next two wait in the queues of remoting, whose model counts the bytes. */
  QUEUED_ANSWERS_TO_READS,
  QUEUED_RESULTS,
  OTHER_QUEUED_MESSAGES,
  /** Whatever belongs to no other pool. The data of a renamed holder shows up here. */
  REST;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> holders;

  /** Takes the names of classes, of packages with a final point, and of the lambdas of a class. */
  Pool(String... holders) {
    this.holders = List.of(holders);
  }

  /** Returns the pool of the queued messages of a kind, which is the simple name of a class. */
  static Pool ofQueued(String kind) {
    return switch (kind) {
      case "Answered" -> QUEUED_ANSWERS_TO_READS;
      case "Committed", "BatchResults", "ExactlyOnceResult" -> QUEUED_RESULTS;
      default -> OTHER_QUEUED_MESSAGES;
    };
  }

  boolean isHeldBy(String className) {
    return holders.stream()
        .anyMatch(
            name ->
                (name.endsWith(".") || name.endsWith("$$Lambda"))
                    ? className.startsWith(name)
                    : className.equals(name));
  }
}
