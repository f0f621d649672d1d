package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.moving.OldJournal;
import org.raftactors.journal.nodesim.History.Write;

/**
 * An old system that goes on writing, and an import that is run again and again in the storms. A
 * run may fail or be killed at any step. The switch to the replicated journal ends the schedule.
 */
final class Imports {

  private static final List<String> TYPES =
      List.of(Entities.KEEPING, Entities.DELETING, Entities.CLOSING, Entities.DURABLE);
  private static final List<String> TAGS = List.of("", "a", "b", "ab");

  /** One id of the old system. */
  private static final class Source {
    final History history;
    final List<Write> writes = new ArrayList<>();
    long snapshot;
    long deletedTo;
    @Nullable Caller runsAt;
    // A late command of a broken run can arrive during the next run, and disturb its comparison.
    boolean hasLooseEnds;

    Source(History history) {
      this.history = history;
    }

    boolean isRunning() {
      return runsAt != null && runsAt.process().isAlive();
    }
  }

  private final World world;
  private final Hosts hosts;
  private final RandomGenerator random;
  private final OldJournal old = new OldJournal(Imports::tagsOf, StateInstance.TAG);
  private final List<Source> sources = new ArrayList<>();
  private boolean isLoading;

  Imports(World world, Hosts hosts, Entities entities, boolean isUsed) {
    this.world = world;
    this.hosts = hosts;
    this.random = world.random("imports");
    if (isUsed) {
      for (String type : TYPES) {
        Source source = new Source(entities.historyOf(type + "|old-" + random.nextInt(9999)));
        source.history.markAsImported();
        sources.add(source);
        write(source);
      }
      next();
    }
  }

  void load(boolean on) {
    isLoading = on;
  }

  List<History> histories() {
    return sources.stream().map(source -> source.history).toList();
  }

  /** Imports an id unless a run is open, and tells whether both sides are equal afterwards. */
  CompletableFuture<Boolean> run(Caller at, History history) {
    Source source = sources.get(histories().indexOf(history));
    return source.isRunning() ? CompletableFuture.completedFuture(false) : run(at, source);
  }

  private static List<String> tagsOf(Object event) {
    return event
        .toString()
        .chars()
        .filter(Character::isLetter)
        .mapToObj(Character::toString)
        .toList();
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(1_000)), this::next);
    Source source = sources.get(random.nextInt(sources.size()));
    if (isLoading && !source.isRunning()) {
      for (int left = random.nextInt(3); left > 0; left--) {
        write(source);
      }
      var unused = hosts.any(random).map(at -> run(at, source));
    }
  }

  private void write(Source source) {
    History history = source.history;
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      int after = source.writes.size();
      String previous = after == 0 ? "" : source.writes.get(after - 1).name;
      String tag = history.isOfAState() ? StateInstance.TAG : TAGS.get(random.nextInt(TAGS.size()));
      Write write = history.begin(after, previous, List.of(tag), false).get(0);
      source.writes.add(write);
      if (history.isOfAState()) {
        history.mayRemoveUpTo(after);
        old.upsert(history.id, write.name);
      } else {
        old.persist(history.id, write.name);
      }
    }
    if (!history.isOfAState() && random.nextInt(3) == 0) {
      tidyUp(source, source.writes.size());
    }
  }

  private void tidyUp(Source source, long number) {
    String id = source.history.id;
    if (!id.startsWith(Entities.CLOSING)) {
      List<String> names = source.writes.stream().map(write -> write.name).toList();
      source.history.beginSnapshot(number);
      old.snapshot(id, number, EventInstance.snapshotOf(names, random.nextBoolean()));
      source.snapshot = number;
    }
    if (!id.startsWith(Entities.KEEPING)) {
      source.history.mayRemoveUpTo(number);
      old.deleteEvents(id, number);
      source.deletedTo = number;
    }
  }

  private CompletableFuture<Boolean> run(Caller at, Source source) {
    boolean mayDiffer = source.hasLooseEnds;
    boolean comparesAll = random.nextBoolean();
    source.runsAt = at;
    source.hasLooseEnds = true;
    world.trace().remark(at.process().name(), "imports " + source.history.id);
    var run =
        Hosts.in(
            at,
            () -> {
              Connection into = Connection.of(at.system());
              return at.process()
                  .callBlocking(
                      () ->
                          old.importId(source.history.id, comparesAll, into, it -> block(at, it)));
            });
    return Hosts.watched(
        world,
        run.handle(
            (problem, thrown) -> {
              source.runsAt = null;
              return thrown == null ? ended(source, problem, mayDiffer) : failed(at, thrown);
            }));
  }

  static void block(Caller at, CompletableFuture<?> call) {
    at.process().join(call.handleAsync((result, failure) -> true, Runnable::run));
  }

  private boolean failed(Caller at, Throwable thrown) {
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    world.count("import failed");
    world.trace().remark(at.process().name(), "fails to import: " + failure.getMessage());
    if (!(failure instanceof JournalException) && !at.isStopping()) {
      var unused = world.unexpected(failure);
    }
    return false;
  }

  private boolean ended(Source source, Optional<String> problem, boolean mayDiffer) {
    History history = source.history;
    if (problem.isEmpty()) {
      world.count(mayDiffer ? "import after a broken run" : "import");
      source.hasLooseEnds = false;
      history.acknowledged(source.writes.get(source.writes.size() - 1));
      history.snapshotSaved(source.snapshot);
      history.deleted(source.deletedTo);
    } else if (mayDiffer) {
      world.count("import with a problem after a broken run");
      world.trace().remark("import", history.id + ": " + problem.get());
    } else {
      history.fail("imports", "cannot be imported, although nobody else writes: " + problem.get());
    }
    return problem.isEmpty();
  }
}
