package org.raftactors.journal.nodesim;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.nodesim.History.Write;

/** One instance of an entity in one process. It makes one call at a time, until a call fails. */
abstract class Instance {

  /** Makes a value larger than a command may be in these runs. */
  static final String PADDING = " ".repeat(JournalSchedules.MAX_ENTRY_BYTES);

  final Caller at;
  final History history;
  final World world;
  long number;
  String last = "";
  long recoveredAt;
  private boolean isBusy;
  private boolean hasEnded;

  Instance(Caller at, History history) {
    this.at = at;
    this.history = history;
    this.world = at.process().world();
  }

  /** Recovers the entity, and tells whether that has succeeded. */
  abstract CompletableFuture<Boolean> recover();

  /** Stores one change, and tells whether that was acknowledged. */
  abstract CompletableFuture<Boolean> write();

  /** Makes any call that such an entity can make. */
  abstract void act(RandomGenerator random);

  /** Stops the instance, perhaps in the middle of a call. */
  void stop() {
    hasEnded = true;
  }

  final boolean isAlive() {
    return !hasEnded && at.process().isAlive();
  }

  final boolean isBusy() {
    return isBusy;
  }

  /** Tells whether the failure of a write promises that the write is not stored. */
  final boolean isDefinite(Throwable failure, Write write) {
    if (failure instanceof StaleWriterException) {
      // Its Javadoc excepts retries. A retry finds its own change unless that has been removed.
      return !history.mayBeRemoved(write.number);
    }
    return failure instanceof JournalException
        && !failure.getMessage().contains("may still be stored");
  }

  /** Sends writes, and tells the history of the outcome. */
  final CompletableFuture<Boolean> store(
      String what, List<Write> writes, Supplier<CompletionStage<?>> request) {
    Write newest = writes.get(writes.size() - 1);
    say("writes " + newest.name + " as " + newest.number);
    number = newest.number;
    last = newest.name;
    boolean isErased = history.wasErasedAfter(recoveredAt);
    if (isErased) {
      world.count("write of an erased instance");
    }
    return call(
        what,
        () -> request.get().thenApplyAsync(result -> newest, Runnable::run),
        write -> {
          if (isErased) {
            history.fail("erasures", "has stored " + write.name + " for an erased instance");
          }
          history.acknowledged(write);
        },
        failure -> {
          if (isDefinite(failure, newest)) {
            writes.forEach(write -> history.refused(write, failure.getMessage()));
            world.count("definite failure");
          }
          if (!newest.name.equals(History.DELETED)) { // Pekko ignores a failed deletion.
            stop();
          }
        });
  }

  /** Makes a call in the process. The result stays open if the process ends first. */
  final <T> CompletableFuture<Boolean> call(
      String what,
      Supplier<CompletionStage<T>> request,
      Consumer<T> onSuccess,
      Consumer<Throwable> onFailure) {
    isBusy = true;
    CompletableFuture<Boolean> done =
        Hosts.in(at, request)
            .handle(
                (result, thrown) -> {
                  isBusy = false;
                  if (thrown == null) {
                    world.count(what);
                    onSuccess.accept(result);
                  } else {
                    onFailure.accept(failed(what, thrown));
                  }
                  return thrown == null;
                });
    return Hosts.watched(world, done);
  }

  private Throwable failed(String what, Throwable thrown) {
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    String kind = failure.getClass().getSimpleName();
    world.count(what + " failed with " + kind);
    say("fails: " + failure.getMessage());
    if (!(failure instanceof JournalException || kind.equals("DeleteRevisionException"))
        && !at.isStopping()) {
      var unused = world.unexpected(failure);
    }
    return failure;
  }

  final void say(String what) {
    if (world.trace().isDetailed()) {
      world.trace().remark(at.process().name(), history.id + " " + what);
    }
  }
}
