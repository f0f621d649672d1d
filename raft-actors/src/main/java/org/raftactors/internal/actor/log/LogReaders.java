package org.raftactors.internal.actor.log;

import java.util.function.LongSupplier;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.commands.archive.CopyLog;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.LogFeed;

/**
 * Those who follow the log of one incarnation: passes on the requests of streams, of the archive
 * and for a history, and knows what of the log they hold.
 *
 * <p>Owned by the shell, called on its thread only. Nothing is durable: a hold ends with the
 * incarnation, and who waits then is told so. Memory is bounded by the number of readers, each with
 * one request of bounded size.
 */
public final class LogReaders {
  private final ReplicaLog log;
  private final LogFeed feed;
  private final LogCopier copier;
  private final HistoryReader history;
  private LongSupplier heldForRounds = () -> Long.MAX_VALUE;

  public LogReaders(ReplicaBlueprint<?, ?, ?> blueprint, ReplicaLog log) {
    this.log = log;
    this.copier = new LogCopier(log);
    this.history = new HistoryReader(blueprint, log);
    this.feed = new LogFeed(blueprint.spec().partition(), log, blueprint.settings().logReaders());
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

  public boolean areThere() {
    return feed.hasReaders();
  }

  /** Serves those who wait for more to be applied. Called after each step. */
  public void wake() {
    feed.wake();
    history.wake();
  }

  public void found(ShellMessage.LogRead read) {
    log.found(read);
  }

  /** The same as {@link #heldFrom}, with the hold of the log archive. No plan waits for that. */
  public long keptFrom(long now) {
    return Math.min(heldFrom(now), Math.min(copier.heldFrom(now), heldForRounds.getAsLong()));
  }

  /** The lowest index that a reader holds, {@link Long#MAX_VALUE} if nobody holds any. */
  public long heldFrom(long now) {
    return feed.heldFrom(now);
  }

  /** The incarnation ends. */
  public void stop() {
    feed.stop();
    history.stop();
  }
}
