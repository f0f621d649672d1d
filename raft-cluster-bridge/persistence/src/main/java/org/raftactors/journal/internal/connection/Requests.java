package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.UnknownReason;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/**
 * Retries the commands and queries of entities until the deadline. Every command of the journal is
 * safe to retry, also after an unknown outcome.
 */
public final class Requests {

  /** The wait for a small command, which doubles each time that it has not sufficed. */
  private static final long ATTEMPT_NANOS = Duration.ofSeconds(5).toNanos();

  /** The size from which copies of a command can congest a link. */
  private static final int LARGE_BYTES = 32 << 10;

  private static final long FIRST_PAUSE_NANOS = Duration.ofMillis(10).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  // The client has stopped for good, so retries would only hold up the shutdown of its process.
  private static final List<RejectCause> ENDED =
      List.of(RejectCause.NODE_STOPPED, RejectCause.OTHER_CLUSTER);

  private final JournalCluster cluster;
  private final ActorSystem<?> system;
  private final JournalSetup setup;
  private final Duration deadline;
  final Counters counters;
  private volatile Consumer<Token> afterChanges = token -> {};

  Requests(JournalCluster cluster, ActorSystem<?> system, Duration deadline, Counters counters) {
    this.counters = counters;
    this.cluster = cluster;
    this.system = system;
    this.setup = JournalSetup.of(system);
    this.deadline = deadline;
  }

  /** Sets the one listener that gets the token of each write of events or of a durable state. */
  public void afterChanges(Consumer<Token> listener) {
    afterChanges = listener;
  }

  /** Gives the answer to a command, or fails with a {@link JournalException}. */
  public CompletionStage<Answer> write(Command.OfEntity command) {
    long patience =
        sizeOf(command) < LARGE_BYTES
            ? ATTEMPT_NANOS
            : Math.max(ATTEMPT_NANOS, deadline.toNanos() * 3 / 4);
    return new Call("write", command.id(), patience, within -> propose(command, within)).begin();
  }

  private static long sizeOf(Command command) {
    long bytes = 0;
    if (command instanceof Command.Append append) {
      for (Change event : append.events()) {
        bytes += event.body().size();
      }
    } else if (command instanceof Command.PutState put) {
      bytes = put.state().body().size();
    } else if (command instanceof Command.SavePart part) {
      bytes = part.bytes().size();
    } else if (command instanceof Command.PublishSnapshot publish) {
      bytes = publish.lastPart().size();
    }
    return bytes;
  }

  private CompletionStage<?> propose(Command command, Duration within) {
    boolean isChange = command instanceof Command.Append || command instanceof Command.PutState;
    return cluster
        .propose(command, within)
        .thenApply(
            result -> {
              if (result instanceof ProposalResult.Committed<Answer> committed) {
                counters.answered(command, committed.result());
                if (isChange) {
                  afterChanges.accept(committed.token());
                }
              }
              return result;
            });
  }

  /** Gives the answer of a linearizable read, or fails with a {@link JournalException}. */
  public CompletionStage<Answer> read(Query.OfEntity query) {
    // The client retries a read itself, and takes a late answer only while its call lasts.
    return new Call(
            "read",
            query.id(),
            deadline.toNanos(),
            within -> cluster.read(query, ReadLevel.LINEARIZABLE, within))
        .begin();
  }

  /** One request. Its attempts follow each other, so its fields need no lock. */
  private final class Call {
    private final String verb;
    private final String id;
    private final Function<Duration, CompletionStage<?>> send;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final long end = setup.nanoTime() + deadline.toNanos();
    private long pause = FIRST_PAUSE_NANOS;
    private long patience;
    private boolean mayBeStored;
    private String problem = "";

    Call(String verb, String id, long patience, Function<Duration, CompletionStage<?>> send) {
      this.verb = verb;
      this.patience = patience;
      this.id = Texts.checked("persistence id", id);
      this.send = send;
    }

    CompletionStage<Answer> begin() {
      attempt();
      return answer;
    }

    private void attempt() {
      long left = Math.max(FIRST_PAUSE_NANOS, end - setup.nanoTime());
      try {
        var unused =
            send.apply(Duration.ofNanos(Math.min(left, patience)))
                .thenAccept(this::onOutcome)
                .exceptionally(
                    failure -> {
                      answer.completeExceptionally(failure);
                      return null;
                    });
      } catch (RuntimeException e) {
        answer.completeExceptionally(e);
      }
    }

    private void onOutcome(Object outcome) {
      if (outcome instanceof ProposalResult.Committed<?> committed) {
        answer.complete((Answer) committed.result());
      } else if (outcome instanceof ReadResult.Answered<?> answered) {
        answer.complete((Answer) answered.result());
      } else if (outcome instanceof Rejection rejection) {
        problem = rejection.detail();
        retry(rejection.reason() != RejectReason.TOO_LARGE && !ENDED.contains(rejection.cause()));
      } else {
        mayBeStored = true;
        UnknownReason reason = ((ProposalResult.Unknown<?>) outcome).reason();
        if (reason == UnknownReason.TIMED_OUT) {
          patience = Math.min(2 * patience, deadline.toNanos());
        }
        if (problem.isEmpty()) { // An earlier rejection says more about the cause.
          problem = "The partition has not confirmed it (" + reason + ").";
        }
        retry(true);
      }
    }

    private void retry(boolean mayHelp) {
      if (mayHelp && end - setup.nanoTime() > pause) {
        Duration delay = Duration.ofNanos(pause);
        pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
        system.scheduler().scheduleOnce(delay, this::attempt, OwnActors.executor(system));
        return;
      }
      counters.gaveUp();
      String place =
          cluster.partitionOf(id).map(partition -> " in partition " + partition).orElse("");
      String limit =
          mayHelp
              ? " within %s.deadline = %dms".formatted(JournalSettings.PATH, deadline.toMillis())
              : "";
      String fate =
          (mayBeStored ? " The write may still be stored." : "")
              + (mayHelp
                  ? " Check that most nodes run, reach each other and have disk space."
                  : "");
      answer.completeExceptionally(
          new JournalException(
              "the journal could not %s %s%s%s. %s%s"
                  .formatted(verb, LogText.key(id), place, limit, problem, fate),
              null));
    }
  }
}
