package org.raftactors.cluster.internal.client.projection;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.LogFeed;

/**
 * Makes all replicas keep their logs from the stored offset on. A stream is not enough for that: it
 * holds the log on one replica only, and only from the end of what it has fetched.
 *
 * <p>The holds have the projection's name, and are not released when a runner ends. So they last
 * until they expire, or until the next runner takes them over. Owned by the runner's actor.
 */
final class Holds {

  /** Each hold is renewed at every fifth tick, which spreads the messages. */
  private static final int TICKS = 5;

  private final String reader;
  private final long millis;
  private final ProjectedLogs logs;
  private final ActorRef<FollowedPage> unanswered;
  private SortedMap<PartitionId, Token> held = new TreeMap<>();
  private long ticks;
  private boolean needsLogs = true;

  Holds(String projection, Duration hold, ProjectedLogs logs, ActorRef<FollowedPage> unanswered) {
    this.reader = LogFeed.OF_A_PROJECTION + projection;
    this.millis = hold.toMillis();
    this.logs = logs;
    this.unanswered = unanswered;
  }

  /** Renews a share of the holds. Called once a second. */
  void tick(Lineage lineage, Offset offset) {
    long turn = ++ticks % TICKS;
    update(lineage, offset, id -> id.value() % TICKS == turn || isPlanned(lineage, id));
    // A lost release, or the hold of an earlier runner, would delay the end of a log for minutes.
    lineage
        .ending()
        .filter(id -> !held.containsKey(id))
        .forEach(id -> send(FollowLog.Kind.RELEASE, LogFeed.start(id)));
  }

  /** Follows a new map. A partition that is about to be merged must have its hold by now. */
  void mapChanged(Lineage lineage, Offset offset) {
    update(lineage, offset, id -> isPlanned(lineage, id));
  }

  /** Takes the holds that a new offset adds, and releases those that it no longer needs. */
  void offsetChanged(Lineage lineage, Offset offset) {
    needsLogs = true;
    update(lineage, offset, id -> false);
  }

  /** Releases all holds at the next tick, and takes none until {@link #offsetChanged}. */
  void giveUp() {
    needsLogs = false;
  }

  private static boolean isPlanned(Lineage lineage, PartitionId id) {
    return lineage.map().plans().stream().anyMatch(plan -> plan.partitions().contains(id));
  }

  private void update(Lineage lineage, Offset offset, Predicate<PartitionId> renew) {
    SortedMap<PartitionId, Token> needed = needsLogs ? lineage.needed(offset) : new TreeMap<>();
    held.forEach(
        (id, token) -> {
          if (!needed.containsKey(id)) {
            send(FollowLog.Kind.RELEASE, token);
          }
        });
    needed.forEach(
        (id, token) -> {
          if (!held.containsKey(id) || renew.test(id)) {
            send(FollowLog.Kind.HOLD, token);
          }
        });
    held = needed;
  }

  private void send(FollowLog.Kind kind, Token after) {
    FollowLog request =
        new FollowLog(reader, 0, kind, Optional.of(after), unanswered, false, millis);
    try {
      logs.replicas(after.partition()).forEach(replica -> replica.tell(request));
    } catch (PartitionGoneException | IllegalArgumentException e) {
      // There is no log to hold. The partition's stream finds the same, and reports it.
    }
  }
}
