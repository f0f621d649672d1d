package org.raftactors.cluster.internal.client.projection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionGoneException;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.core.log.Payload;

/**
 * Finds the end of all logs that a projection follows. An offset that {@linkplain Reach#covers
 * covers} these tokens reflects every write that was acknowledged before they were asked for.
 *
 * <p>Each partition gives its token in a linearizable read. The ranges of one map cover each key
 * once, so all tokens must be of that map's generations. A runner reaches the log of a child or a
 * survivor only through the logs that had its keys before.
 *
 * <p>One round of reads runs at a time. Callers that arrive meanwhile share the next round, because
 * the running round may have read before their writes. Thread-safe, and nothing is durable.
 */
public final class Frontier {
  private static final Duration ROUND = Duration.ofSeconds(2);

  final ClientLogs logs;
  private CompletableFuture<ReadResult<List<Token>>> running =
      completedFuture(rejected(RejectCause.UNAVAILABLE));
  private @Nullable CompletableFuture<ReadResult<List<Token>>> next;

  public Frontier(ClientLogs logs) {
    this.logs = logs;
  }

  public ActorSystem<?> system() {
    return logs.engine.system();
  }

  /** Reads an offset. The client must know its cluster. */
  public Reach reachOf(String offset) {
    return new Reach(offset, logs.marks());
  }

  /** Tells whether the cluster comes from a restore or a recovery, and has not been resumed. */
  public boolean isHeld() {
    return logs.engine.isStarted() && logs.hold().holdsWork();
  }

  /** Tells whether a merge has ended one of the logs, so that no offset will cover the tokens. */
  public boolean isOutdated(List<Token> tokens) {
    return logs.lineage().stream()
        .anyMatch(now -> tokens.stream().anyMatch(token -> now.hasEnded(token.partition())));
  }

  /**
   * Makes all replicas learn that a token is committed. A runner may read a follower's log, and
   * without further writes a follower would learn that only from the next heartbeat.
   */
  public void announce(Token token) {
    var query = Payload.of(new RowPage.Query(new byte[0], new byte[0], -1).encode());
    ReadLevel level = ReadLevel.atLeast(token);
    Read read = new Read(query, level, true, system().ignoreRef(), token.generation());
    try {
      logs.replicas(token.partition()).forEach(replica -> replica.tell(read));
    } catch (PartitionGoneException | IllegalArgumentException | IllegalStateException e) {
      // The partition or this client has ended, which the wait for the runner finds out.
    }
  }

  /** Returns a token of each partition, or a rejection. The stage never fails. */
  public CompletableFuture<ReadResult<List<Token>>> take(Duration within) {
    var late = Frontier.<List<Token>>rejected(RejectCause.NOT_LEADER, "A partition is silent.");
    return logs.engine.process().completeOnTimeout(nextRound().copy(), late, within);
  }

  private CompletableFuture<ReadResult<List<Token>>> nextRound() {
    var round = new CompletableFuture<ReadResult<List<Token>>>();
    CompletableFuture<?> before;
    synchronized (this) {
      if (next != null) {
        return next;
      }
      next = round;
      before = running;
    }
    var unused =
        before
            .thenCompose(any -> begin(round))
            .exceptionally(partitionGone -> rejected(RejectCause.RESHAPING))
            .thenAccept(round::complete);
    return round;
  }

  private CompletionStage<ReadResult<List<Token>>> begin(
      CompletableFuture<ReadResult<List<Token>>> round) {
    synchronized (this) {
      running = round;
      next = null;
    }
    Lineage lineage = logs.lineage().orElse(null);
    if (lineage == null) {
      return completedFuture(
          isHeld()
              ? rejected(RejectCause.UNAVAILABLE, "The cluster is held until it is resumed.")
              : rejected(logs.host.routes().whyNotStarted()));
    }
    RowPages pages = new RowPages(logs, "");
    var reads =
        lineage.beforeRebuild().unread().keySet().stream()
            .map(id -> pages.ask(logs.find(id), new byte[0], ROUND).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> tokensOf(reads.stream().map(CompletableFuture::join).toList(), lineage));
  }

  private static ReadResult<List<Token>> tokensOf(
      List<? extends ReadResult<?>> reads, Lineage lineage) {
    List<Token> tokens = new ArrayList<>();
    for (ReadResult<?> read : reads) {
      if (read instanceof ReadResult.Answered<?>(_, Token token)
          && lineage.isIn(token.partition(), token.generation())) {
        tokens.add(token);
      } else if (read instanceof Rejection no
          && !List.of(RejectCause.RANGE_CHANGED, RejectCause.PARTITION_REMOVED)
              .contains(no.cause())) {
        return no.asReadResult();
      } else {
        return rejected(RejectCause.RESHAPING);
      }
    }
    return tokens.isEmpty()
        ? rejected(RejectCause.PARTITION_REMOVED)
        : new ReadResult.Answered<>(tokens, tokens.getFirst());
  }

  public static <T> ReadResult.Rejected<T> rejected(RejectCause cause) {
    return rejected(cause, cause.description());
  }

  public static <T> ReadResult.Rejected<T> rejected(RejectCause cause, String detail) {
    return ReadResult.Rejected.of(cause, detail, Optional.empty(), Duration.ofSeconds(1));
  }
}
