package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/**
 * Stands between the plugins of a process and the cluster. It changes nothing until a stop of the
 * tour opens it. The stop can then arrange the races that a storm meets only rarely.
 */
final class Tap implements JournalCluster, AutoCloseable {

  /** Delays one request or its answer. */
  final class Hold {
    private final Predicate<Object> selects;
    private final boolean isBeforeSending;
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private boolean isTaken;
    private boolean isReached;

    private Hold(Predicate<Object> selects, boolean isBeforeSending) {
      this.selects = selects;
      this.isBeforeSending = isBeforeSending;
    }

    boolean isReached() {
      return isReached;
    }

    void release() {
      process.execute(() -> end.complete(true));
    }

    private CompletionStage<Boolean> reach() {
      isReached = true;
      return end;
    }
  }

  private final SimulatedProcess process;
  private final JournalCluster near;
  private final List<Hold> holds = new ArrayList<>();
  private final List<Command.OfEntity> commands = new ArrayList<>();
  private boolean isOpen;
  private boolean failsSweeps;
  private boolean losesTheNextAnswer;
  private boolean hasMetAnUnknownOutcome;

  Tap(SimulatedProcess process, JournalCluster near) {
    this.process = process;
    this.near = near;
  }

  Tap open() {
    isOpen = true;
    hasMetAnUnknownOutcome = false;
    return this;
  }

  @Override
  public void close() {
    isOpen = false;
    failsSweeps = false;
    losesTheNextAnswer = false;
    holds.forEach(Hold::release);
    holds.clear();
    commands.clear();
  }

  /** Holds the first command or query that a predicate selects, or else its answer. */
  Hold hold(Predicate<Object> selects, boolean isBeforeSending) {
    Hold hold = new Hold(selects, isBeforeSending);
    holds.add(hold);
    return hold;
  }

  /** Makes the plugins leave the hidden rows of their deletions, as a killed process does. */
  void failSweeps(boolean on) {
    failsSweeps = on;
  }

  /** Reports the next committed command of an entity as unknown, so that the plugin retries it. */
  void loseTheNextAnswer(boolean on) {
    losesTheNextAnswer = on;
  }

  /** Returns the commands for an entity that were sent since the opening. */
  List<Command.OfEntity> commandsOf(String id) {
    return commands.stream().filter(each -> each.id().equals(id)).toList();
  }

  /** Tells whether the cluster itself may still apply a command that was sent since the opening. */
  boolean hasMetAnUnknownOutcome() {
    return hasMetAnUnknownOutcome;
  }

  @Override
  public CompletionStage<ProposalResult<Answer>> propose(Command command, Duration within) {
    if (!isOpen || !(command instanceof Command.OfEntity ofEntity)) {
      return pass(command, () -> near.propose(command, within));
    } else if (failsSweeps && command instanceof Command.Sweep) {
      return CompletableFuture.failedStage(new JournalException("the tour fails a sweep", null));
    }
    commands.add(ofEntity);
    return pass(command, () -> near.propose(command, within)).thenApply(this::reported);
  }

  private ProposalResult<Answer> reported(ProposalResult<Answer> result) {
    hasMetAnUnknownOutcome |= result instanceof ProposalResult.Unknown;
    if (losesTheNextAnswer && result instanceof ProposalResult.Committed) {
      losesTheNextAnswer = false;
      return new ProposalResult.Unknown<>(UnknownReason.TIMED_OUT);
    }
    return result;
  }

  @Override
  public CompletionStage<ReadResult<Answer>> read(Query query, ReadLevel level, Duration within) {
    return pass(query, () -> near.read(query, level, within));
  }

  private <T> CompletionStage<T> pass(Object request, Supplier<CompletionStage<T>> send) {
    for (Hold hold : holds) {
      if (!hold.isTaken && hold.selects.test(request)) {
        hold.isTaken = true;
        return hold.isBeforeSending
            ? hold.reach().thenCompose(released -> send.get())
            : send.get().thenCompose(answer -> hold.reach().thenApply(released -> answer));
      }
    }
    return send.get();
  }

  @Override
  public List<Owner> owners() {
    return near.owners();
  }

  @Override
  public boolean knowsRestores() {
    return near.knowsRestores();
  }

  @Override
  public boolean isHeld() {
    return near.isHeld();
  }
}
