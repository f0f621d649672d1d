package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftClient;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;

/**
 * In a cluster that a restore or a recovery has made, lets each partition note its undone offsets
 * before this process reads or raises the partition's clock. Thread-safe; nothing is durable.
 */
final class RestoreNotes {

  private static final Duration WITHIN = Duration.ofSeconds(5);

  private final RaftClient<Command, Query, Answer> client;
  private final Set<Integer> noted = ConcurrentHashMap.newKeySet();
  private final Map<Object, CompletableFuture<Optional<Rejection>>> attempts = new HashMap<>();

  RestoreNotes(RaftClient<Command, Query, Answer> client) {
    this.client = client;
  }

  /** Tells whether the partitions may have notes, and can be asked for them. */
  boolean areKept() {
    return client.restoredClusterId().isPresent();
  }

  boolean isDue(int slice) {
    return areKept() && !noted.contains(slice);
  }

  /** Gives the reason why the note is missing. The callers for one partition share an attempt. */
  synchronized CompletionStage<Optional<Rejection>> write(Object partition, int slice) {
    attempts.values().removeIf(CompletableFuture::isDone);
    return attempts.computeIfAbsent(partition, any -> propose(slice).toCompletableFuture());
  }

  private CompletionStage<Optional<Rejection>> propose(int slice) {
    var note = new Command.NoteRestore(slice, client.restoredClusterId().orElseThrow());
    return client.propose(Slices.key(slice), note, WITHIN).thenApply(this::answered);
  }

  private Optional<Rejection> answered(ProposalResult<Answer> result) {
    if (result instanceof ProposalResult.Committed<Answer> committed) {
      ((Answer.Clock) committed.result()).changed().stream().forEach(noted::add);
      return Optional.empty();
    }
    return Optional.of(
        result instanceof Rejection no
            ? no
            : ProposalResult.Rejected.of(RejectCause.NO_ANSWER, Duration.ZERO));
  }
}
