package org.raftactors.examples.chaos;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A call in a session that was rejected, or whose outcome is unknown.
 *
 * @param node place of the session's node
 * @param began when, in nanoseconds of the run
 * @param ended when
 * @param outcomes as the node told them
 */
record SessionFailure(int node, long began, long ended, String outcomes) {

  /** Just below the deadline of such calls. */
  private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(24);

  /** Time that a node may take to come back after a fault, on a busy machine. */
  private static final long AFTERMATH_NANOS = TimeUnit.SECONDS.toNanos(60);

  /**
   * Any fault may outlast the deadline. Before that, only a full disk and a fault of the session's
   * own node end a request. Splits, merges, moves and changes of leaders never do.
   */
  boolean isExplainedBy(List<Strike> strikes) {
    return strikes.stream()
        .filter(strike -> strike.began() <= ended && began <= strike.ended() + AFTERMATH_NANOS)
        .map(Strike::fault)
        .filter(fault -> fault.kind() != Fault.Kind.RESHAPE)
        .anyMatch(
            fault ->
                ended - began >= DEADLINE_NANOS
                    || fault.kind() == Fault.Kind.FULL
                    || strikesOwnNode(fault));
  }

  private boolean strikesOwnNode(Fault fault) {
    return fault.nodes().contains(node)
        || fault.links().stream().anyMatch(link -> link.from() == node || link.to() == node);
  }
}
