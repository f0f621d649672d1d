package org.raftactors.journal.nodesim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.nodesim.Subject.Seen;

/**
 * A consumer that stores its offset together with each change, and resumes from that offset in any
 * process. It judges that its queries neither skip nor repeat a stored change.
 */
final class Projection {

  private record Stream(Caller at, SharedKillSwitch end, boolean isLive) {}

  /** What the consumer has stored at a time: its offset, and the numbers that have changed. */
  private record Commit(long time, Seen last, Map<String, Long> numbers) {}

  private final World world;
  private final Hosts hosts;
  private final Entities entities;
  private final Subject subject;
  private final Map<String, Long> numbers = new HashMap<>();
  // A query begins with a linearizable read, so it must see the deletions known by then.
  private final Map<String, Long> deletedBefore = new HashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private Seen last = Seen.NOTHING;
  private long owedAfter = -1;
  private @Nullable Stream stream;

  Projection(World world, Hosts hosts, Entities entities, Subject subject) {
    this.world = world;
    this.hosts = hosts;
    this.entities = entities;
    this.subject = subject;
  }

  /**
   * Begins at an offset that {@code currentOffset} has just returned.
   *
   * @param before the changes that were stored before that call, which must not be emitted
   */
  void beginAt(long offset, Map<String, Long> before) {
    commit(new Commit(world.now(), new Seen("", 0, "", offset), before));
    owedAfter = world.now();
  }

  /** Restores the consumer's own database to what it had before a time. */
  void rollBackTo(long time) {
    suspend();
    List<Commit> kept = commits.stream().filter(each -> each.time < time).toList();
    commits.clear();
    numbers.clear();
    last = Seen.NOTHING;
    owedAfter = kept.isEmpty() ? -1 : owedAfter;
    kept.forEach(this::commit);
    world.count(kept.isEmpty() ? "projection rebuilt" : "projection set back to an earlier offset");
  }

  private void commit(Commit commit) {
    commits.add(commit);
    numbers.putAll(commit.numbers);
    last = commit.last;
  }

  /** Returns the highest number of each id that is known to be stored now. */
  Map<String, Long> known() {
    Map<String, Long> known = new TreeMap<>();
    entities.histories().forEach((id, history) -> known.put(id, history.highest()));
    known.keySet().removeIf(subject.ids().negate());
    return known;
  }

  /** Returns the process in which a query of this projection runs. */
  Optional<Caller> host() {
    return Optional.ofNullable(stream).map(Stream::at).filter(at -> at.process().isAlive());
  }

  /** Tells whether a query runs that will end by itself. */
  boolean isInACurrentQuery() {
    return host().isPresent() && !stream.isLive;
  }

  /**
   * Replaces the running query by a new query from the stored offset.
   *
   * @param nanosForAChange the time that the consumer takes
   * @return tells whether the query has reached its end
   */
  CompletableFuture<Boolean> resume(Caller at, boolean isLive, long nanosForAChange) {
    suspend();
    Stream mine = new Stream(at, KillSwitches.shared("projection"), isLive);
    stream = mine;
    Map<String, Long> known = known();
    deletedBefore.clear();
    known.keySet().forEach(id -> deletedBefore.put(id, entities.historyOf(id).deletedTo()));
    Seen from = last;
    say(at, (isLive ? "live" : "current") + " after " + from);
    world.count(from.offset() == 0 ? "query from the beginning" : "query from a stored offset");
    CompletableFuture<Done> run =
        Hosts.in(
            at,
            () ->
                subject
                    .query()
                    .open(hosts.readsOf(at), from, isLive)
                    .via(mine.end.flow())
                    .runWith(
                        Sink.foreachAsync(1, seen -> handle(mine, seen, nanosForAChange)),
                        at.system()));
    return Hosts.watched(world, run.handle((done, failure) -> ended(mine, known, failure)));
  }

  /** Ends the running query. What that query still emits is rolled back. */
  void suspend() {
    host().ifPresent(at -> at.process().execute(stream.end::shutdown));
    stream = null;
  }

  private boolean ended(Stream mine, Map<String, Long> known, @Nullable Throwable failure) {
    if (!mine.equals(stream)) {
      return false;
    }
    stream = null;
    if (failure != null && mine.at.isStopping()) {
      return false;
    } else if (failure != null) {
      fail("has failed in " + mine.at.process() + ": " + failure);
    } else if (mine.isLive) {
      fail("has ended, although it is live");
    }
    lacking(known).ifPresent(change -> fail("has ended, and has skipped " + change));
    world.count("current query ended");
    return true;
  }

  private CompletionStage<Void> handle(Stream mine, Seen seen, long ownNanos) {
    if (mine.equals(stream)) {
      say(mine.at, "gets " + seen);
      judge(seen);
    }
    long nanos = Math.max(ownNanos, hosts.paceOf(mine.at).waitAfterAChange(world.now()));
    return nanos == 0 ? CompletableFuture.completedFuture(null) : mine.at.process().timer(nanos);
  }

  private void judge(Seen seen) {
    History history = entities.historyOf(seen.id());
    history.found(seen.number(), seen.name(), "the query of " + subject.name());
    history.foundAt(seen.number(), seen.offset());
    if (!subject.ids().test(seen.id()) || !seen.name().contains(subject.tag())) {
      fail("has emitted " + seen + ", which it does not select");
    } else if (seen.number() <= numbers.getOrDefault(seen.id(), 0L)) {
      fail("has repeated " + seen);
    } else if (seen.number() <= deletedBefore.getOrDefault(seen.id(), 0L)) {
      fail("has emitted the deleted or erased change " + seen);
    } else if (seen.offset() <= last.offset()) {
      fail("has gone back from " + last + " to " + seen);
    }
    lacking(Map.of(seen.id(), seen.number() - 1))
        .ifPresent(change -> fail("has skipped " + change + " before " + seen));
    commit(new Commit(world.now(), seen, Map.of(seen.id(), seen.number())));
    world.count("change projected");
  }

  /**
   * Names a change up to these numbers that the projection must get, and has not got. As
   * journal-queries.md says, a query need not emit a change that is deleted or overwritten.
   */
  Optional<String> lacking(Map<String, Long> highest) {
    for (Map.Entry<String, Long> each : highest.entrySet()) {
      History history = entities.historyOf(each.getKey());
      for (long n = numbers.getOrDefault(history.id, 0L) + 1; n <= each.getValue(); n++) {
        if (!history.mayBeRemoved(n)
            && subject.surelySelects(history, n)
            && history.begunAt(n) > owedAfter) {
          return Optional.of(n + " of '" + history.id + "'");
        }
      }
    }
    return Optional.empty();
  }

  private void fail(String message) {
    world.fail("queries", "the query of " + subject.name() + " " + message);
  }

  private void say(Caller at, String what) {
    if (world.trace().isDetailed()) {
      world.trace().remark(at.process().name(), subject.name() + ": " + what);
    }
  }

  @Override
  public String toString() {
    return "the query of " + subject.name();
  }
}
