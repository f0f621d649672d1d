package org.raftactors.internal.actor.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.raftactors.LogPage;
import org.raftactors.LoggedCommand;
import org.raftactors.RangeChange;
import org.raftactors.ReadLog;
import org.raftactors.core.log.LogEntry;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.stream.AppliedRange;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedEntry;
import org.raftactors.internal.commands.stream.LogFeed;

/**
 * Those who follow the log of one incarnation: answers {@link ReadLog}, passes the requests of
 * streams to their {@link LogFeed}, and knows what of the log both hold.
 *
 * <p>Owned by the shell, called on its thread only. Nothing is durable: a hold ends with the
 * incarnation, and who waits then is told so. Memory is bounded by the number of readers, each with
 * one request of bounded size.
 */
@SuppressWarnings("deprecation") // released programs still send ReadLog
public final class LogReaders {
  private record Hold(long fromIndex, long since, long nanos) {
    boolean isInForce(long now) {
      return now - since < nanos;
    }
  }

  /** A request that overtook the host's notice of an index whose proposer has an answer. */
  private record Early(ReadLog request, long index) {}

  private final ReplicaLog log;
  private final LogFeed feed;
  private final LogCopier copier;
  private final HistoryReader history;
  private final UnansweredRequests.Progress host;
  private final int maxReaders;
  private final Map<String, Hold> holds = new HashMap<>();
  private LongSupplier heldForRounds = () -> Long.MAX_VALUE;
  private final Map<String, ReadLog> waiting = new HashMap<>();
  private final Queue<Early> early = new ArrayDeque<>(0);

  public LogReaders(
      ReplicaBlueprint<?, ?, ?> blueprint, ReplicaLog log, UnansweredRequests.Progress host) {
    this.log = log;
    this.host = host;
    this.copier = new LogCopier(log);
    this.history = new HistoryReader(blueprint, log);
    this.maxReaders = blueprint.settings().logReaders();
    this.feed = new LogFeed(blueprint.spec().partition(), log, maxReaders);
  }

  public void follow(FollowLog request, long now) {
    feed.receive(request, now);
  }

  public void holdForRounds(WriteGate.Seat seat) {
    heldForRounds = seat::heldFrom;
    copier.use(seat.digests());
  }

  public void noteSnapshot() {
    copier.noteSnapshot();
  }

  public void copy(CopyLog request, long now) {
    copier.receive(request, now);
  }

  public void history(ReadHistory request) {
    history.receive(request);
  }

  /** Holds and reads, or says why not. */
  public void read(ReadLog request, long now) {
    String reader = request.reader();
    holds.values().removeIf(hold -> !hold.isInForce(now));
    if (waiting.containsKey(reader) || isOneTooMany(reader)) {
      request
          .replyTo()
          .tell(
              new LogPage(LogPage.Outcome.BUSY, List.of(), request.fromIndex(), log.commitIndex()));
      return;
    }
    if (request.holdFor().isZero()) {
      holds.remove(reader);
    } else {
      long from = Math.max(request.fromIndex(), log.terms().baseIndex() + 1);
      holds.put(reader, new Hold(from, now, request.holdFor().toNanos()));
    }
    waiting.put(reader, request);
    long answered = host.answeredIndex();
    if (answered > log.appliedIndex()) {
      early.add(new Early(request, answered));
    } else {
      readFrom(request, request.fromIndex());
    }
  }

  private boolean isOneTooMany(String reader) {
    return !holds.containsKey(reader) && holds.size() + waiting.size() >= maxReaders;
  }

  public boolean areThere() {
    return !holds.isEmpty() || feed.hasReaders();
  }

  /** Serves those who wait for more to be applied. Called after each step. */
  public void wake() {
    feed.wake();
    history.wake();
    while (!early.isEmpty() && early.element().index() <= log.appliedIndex()) {
      ReadLog request = early.remove().request();
      readFrom(request, request.fromIndex());
    }
  }

  private void readFrom(ReadLog request, long from) {
    if (from <= log.terms().baseIndex()) {
      answer(request, LogPage.Outcome.COMPACTED, log.terms().baseIndex() + 1);
    } else if (from > log.appliedIndex()) {
      answer(request, LogPage.Outcome.READ, from);
    } else {
      log.fetch(
          from, log.appliedIndex(), request.maxBytes(), entries -> found(request, from, entries));
    }
  }

  public void found(ShellMessage.LogRead read) {
    log.found(read);
  }

  /** Answers a reader. After entries without effect it reads on, until there is a command. */
  private void found(ReadLog request, long from, List<LogEntry> entries) {
    AppliedRange range = AppliedRange.of(log, entries, false);
    if (from <= log.terms().baseIndex()) {
      readFrom(request, from); // compacted meanwhile
    } else if (entries.isEmpty()) {
      answer(request, LogPage.Outcome.UNAVAILABLE, from);
    } else if (range == null) {
      answer(request, LogPage.Outcome.COMPACTED, log.knownAfter() + 1);
    } else if (range.effects().isEmpty()) {
      readFrom(request, range.end().index() + 1);
    } else {
      waiting.remove(request.reader());
      log.send(request, pageOf(range));
    }
  }

  /** The commands before the first change of the key range, or that change if it comes first. */
  private LogPage pageOf(AppliedRange range) {
    List<LoggedCommand> commands = new ArrayList<>();
    for (FollowedEntry entry : range.effects()) {
      if (entry.change().isPresent()) {
        return commands.isEmpty()
            ? pageOf(entry.change().get())
            : new LogPage(LogPage.Outcome.READ, commands, entry.index(), log.commitIndex());
      }
      Iterator<Optional<String>> types = entry.typeNames().iterator();
      for (byte[] command : entry.commands()) {
        commands.add(
            new LoggedCommand(entry.index(), entry.term(), entry.millis(), command, types.next()));
      }
    }
    return new LogPage(LogPage.Outcome.READ, commands, range.end().index() + 1, log.commitIndex());
  }

  /** Keys that move count as a gap, which stops also a reader that does not look for changes. */
  private LogPage pageOf(RangeChange change) {
    LogPage.Outcome outcome =
        change.kind() == RangeChange.Kind.SEALED ? LogPage.Outcome.READ : LogPage.Outcome.COMPACTED;
    return new LogPage(
        outcome, List.of(), change.token().index() + 1, log.commitIndex(), Optional.of(change));
  }

  private void answer(ReadLog request, LogPage.Outcome outcome, long nextIndex) {
    waiting.remove(request.reader());
    request.replyTo().tell(new LogPage(outcome, List.of(), nextIndex, log.commitIndex()));
  }

  /** The same as {@link #heldFrom}, with the hold of the log archive. No plan waits for that. */
  public long keptFrom(long now) {
    return Math.min(heldFrom(now), Math.min(copier.heldFrom(now), heldForRounds.getAsLong()));
  }

  /** The lowest index that a reader holds, {@link Long#MAX_VALUE} if nobody holds any. */
  public long heldFrom(long now) {
    long lowest = feed.heldFrom(now);
    for (Hold hold : holds.values()) {
      if (hold.isInForce(now)) {
        lowest = Math.min(lowest, hold.fromIndex());
      }
    }
    return lowest;
  }

  /** The incarnation ends. */
  public void stop() {
    feed.stop();
    history.stop();
    early.clear();
    for (ReadLog request : List.copyOf(waiting.values())) {
      answer(request, LogPage.Outcome.UNAVAILABLE, request.fromIndex());
    }
  }
}
