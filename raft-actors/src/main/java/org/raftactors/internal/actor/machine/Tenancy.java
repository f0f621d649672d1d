package org.raftactors.internal.actor.machine;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.util.CopiedView;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The right of one incarnation of a replica to touch the application's state machine, and the owner
 * of the instances that the factory makes for it: each is closed once, before the next is made.
 *
 * <p>States: waiting, until the tenancy before is over; open; left, when the incarnation has ended:
 * nothing begins any more, and streams of snapshots fail; over, when the last use has returned and
 * the state machine is closed. A call that hangs is a use, and keeps the next incarnation waiting.
 *
 * <p>Thread-safe by its monitor, under which no code of the application runs.
 */
public final class Tenancy {

  /** Something that touches the state machine. */
  public enum Use {
    STARTING("is being made, or restores a snapshot"),
    RUNNING("is in a call of apply, query or snapshot"),
    VIEW("writes a snapshot"),
    DISCARDING("is being deleted by StateMachineFactory.discard");

    private final String what;

    Use(String what) {
      this.what = what;
    }
  }

  private static final Logger logger = LoggerFactory.getLogger(Tenancy.class);

  private final String label;
  private final MachineInstances instances;
  private final ResultBudget.Share resultMemory;
  private final Consumer<Tenancy> whenOver;
  private final CompletableFuture<@Nullable Void> opened = new CompletableFuture<>();
  private final Map<Use, Integer> uses = new EnumMap<>(Use.class);

  /** Instances beside the replica's own: parts that were split off, and sources of merges. */
  private final List<StateMachine<?, ?, ?>> guests = new ArrayList<>(0);

  private @Nullable Tenancy before;
  private @Nullable StateMachine<?, ?, ?> machine;
  private volatile @Nullable ResultStore results;
  private volatile @Nullable Post post;
  private volatile @Nullable Recorder recorder;
  private @Nullable TrackedView view;
  private boolean open;
  private volatile boolean left;
  private boolean over;
  private volatile boolean closed;
  private volatile boolean peersReadNewestFormats;

  /** Reported since the present attempt to start the state machine began. */
  private volatile @Nullable StorageFailure failure;

  /** Restarts the replica. Null while the state machine starts, which is retried instead. */
  private @Nullable Consumer<StorageFailure> restart;

  /**
   * A tenancy that waits.
   *
   * @param label names the replica in logs
   * @param instances those of the whole process
   * @param resultMemory is given back when the tenancy is over
   * @param whenOver told once, on any thread
   */
  Tenancy(
      String label,
      MachineInstances instances,
      ResultBudget.Share resultMemory,
      Consumer<Tenancy> whenOver) {
    this.label = label;
    this.instances = instances;
    this.resultMemory = resultMemory;
    this.whenOver = whenOver;
  }

  synchronized void queuedBehind(@Nullable Tenancy other) {
    before = other;
  }

  /** Its turn has come. */
  void open() {
    synchronized (this) {
      before = null;
      open = true;
    }
    opened.complete(null);
    endIfLeft();
  }

  /** {@return completed on any thread, when the state machine may be touched} */
  public CompletionStage<@Nullable Void> opened() {
    return opened;
  }

  /** Describes what the tenancy before is still doing; null if this one does not wait for it. */
  public @Nullable String waitsFor() {
    Tenancy other;
    synchronized (this) {
      other = before;
    }
    return other == null ? null : other.doing();
  }

  private synchronized String doing() {
    return uses.isEmpty()
        ? "is being closed"
        : uses.keySet().stream().map(use -> use.what).collect(Collectors.joining(", and "));
  }

  /** Tells whether the host has begun, and has not yet stopped. */
  public synchronized boolean isRunning() {
    return uses.containsKey(Use.RUNNING);
  }

  /** Tells whether the tenancy is over, and each call of {@code close} has returned. */
  public boolean isClosed() {
    return closed;
  }

  /** The incarnation has ended, or is about to. */
  public boolean isLeft() {
    return left;
  }

  /** The storage of the state machine has failed, so its instances must be closed. */
  public void storageFailed(StorageFailure cause) {
    Consumer<StorageFailure> handler;
    synchronized (this) {
      if (left || failure != null) {
        return;
      }
      failure = cause;
      handler = restart;
    }
    if (handler != null) {
      handler.accept(cause);
    }
  }

  /** Tells whether a restore should be given up. */
  public boolean isLeftOrFailed() {
    return left || failure != null;
  }

  /** Throws the failure of storage that was reported after the last attempt began, if any. */
  public void checkStorage() {
    StorageFailure reported = failure;
    if (reported != null) {
      throw reported;
    }
  }

  /**
   * Makes one attempt to start the state machine, on a thread that may block.
   *
   * @throws StorageFailure if one was thrown or reported meanwhile; no instance is open then
   */
  public <T> T attempt(Supplier<T> work) {
    return start(
        () -> {
          failure = null;
          StorageFailure found;
          try {
            T result = work.get();
            found = failure;
            if (found == null) {
              return result;
            }
          } catch (RuntimeException e) {
            found = e instanceof StorageFailure thrown ? thrown : failure;
            if (found == null) {
              throw e;
            }
          }
          resultMemory.hold(0);
          clear();
          throw found;
        });
  }

  /**
   * The state machine has started: from now on a failure of its storage restarts the replica.
   *
   * @param handler is told once at most, on any thread
   * @throws StorageFailure if one was reported after the last attempt
   */
  public synchronized void restartBy(Consumer<StorageFailure> handler) {
    checkStorage();
    restart = handler;
  }

  /** Begins a use, which must end; false if there must not be one any more. */
  public synchronized boolean begin(Use use) {
    if (!open || left) {
      return false;
    }
    uses.merge(use, 1, Integer::sum);
    return true;
  }

  public void end(Use use) {
    synchronized (this) {
      uses.computeIfPresent(use, (same, count) -> count == 1 ? null : count - 1);
    }
    endIfLeft();
  }

  /**
   * Makes a state machine, or has it restore, on a thread that may block.
   *
   * @throws IllegalStateException if the incarnation has ended
   */
  public <T> T start(Supplier<T> work) {
    return within(Use.STARTING, work);
  }

  /** The same for any use. */
  public <T> T within(Use use, Supplier<T> work) {
    if (!begin(use)) {
      throw ended();
    }
    try {
      return work.get();
    } finally {
      end(use);
    }
  }

  private IllegalStateException ended() {
    return new IllegalStateException(label + " has ended");
  }

  /** Closes the present state machine, if any. Only within a use. */
  public void clear() {
    close(takeMachine());
    if (left) {
      throw ended();
    }
  }

  /** Closes the present state machine, if any, and makes the next. Only within a use. */
  public <M extends StateMachine<?, ?, ?>> M next(Supplier<M> factory) {
    clear();
    M made = factory.get();
    instances.opened(made, label);
    synchronized (this) {
      machine = made;
    }
    return made;
  }

  /** Notes the table of results of the state machine that is being made. */
  public void keepResultsIn(ResultStore store) {
    results = store;
  }

  /** Returns the table of results of the present state machine, to be called only within a use. */
  public @Nullable ResultStore results() {
    return results;
  }

  /** Returns the memory for the results that the replica keeps for retries. */
  public ResultMemory resultMemory() {
    return resultMemory;
  }

  /** Notes the post and the recorder of the state machine that is being made. */
  public void attach(Post letters, Recorder changes) {
    post = letters;
    recorder = changes;
  }

  /** Returns the post of the present state machine, to be called only within a use. */
  public @Nullable Post post() {
    return post;
  }

  /** Returns the recorder of the present state machine, to be called only within a use. */
  public @Nullable Recorder recorder() {
    return recorder;
  }

  /** Notes whether all other members have reported {@link FormatLevel#NEWEST_PEER}. */
  public void peersReadNewestFormats(boolean read) {
    peersReadNewestFormats = read;
  }

  /**
   * Tells whether a leader may put the formats of {@link FormatLevel#NEWEST} into its log. On a
   * node, the cluster's level decides. A group has no level, so each of its members must have
   * reported that it reads them.
   */
  public boolean mayWriteNewestFormats(ReplicaNode node) {
    return node.id().isPresent()
        ? node.formatLevel() >= FormatLevel.NEWEST
        : peersReadNewestFormats;
  }

  /** Takes an instance that another replica has made as its first. Only within a use. */
  public synchronized void inherit(StateMachine<?, ?, ?> first) {
    machine = first;
  }

  /**
   * Takes charge of a further instance, which is closed at the latest with this. Only within a use.
   *
   * @throws StateMachineFailure if that instance is in use
   */
  public synchronized void admit(StateMachine<?, ?, ?> guest) {
    instances.opened(guest, label);
    guests.add(guest);
  }

  /** Hands such an instance on. {@return its closing, which is the caller's duty now} */
  @SuppressWarnings("ReferenceEquality") // state machines may be equal by their content
  public synchronized Runnable release(StateMachine<?, ?, ?> guest) {
    return guests.removeIf(each -> each == guest) ? () -> close(guest) : () -> {};
  }

  /** Closes such an instance, unless that was done. */
  public void dismiss(StateMachine<?, ?, ?> guest) {
    release(guest).run();
  }

  private synchronized List<StateMachine<?, ?, ?>> guests() {
    return List.copyOf(guests);
  }

  private synchronized @Nullable StateMachine<?, ?, ?> takeMachine() {
    StateMachine<?, ?, ?> present = machine;
    machine = null;
    results = null;
    post = null;
    recorder = null;
    return present;
  }

  /** The replica is as good as before, whatever an instance that is not needed any more throws. */
  private void close(@Nullable StateMachine<?, ?, ?> instance) {
    if (instance != null) {
      try {
        instance.close();
      } catch (Throwable e) {
        ApplicationFailures.rethrowIfFatal(e);
        logger.error(
            "{}: closing its state machine failed; it goes on without it",
            label,
            LogText.redact(e));
      }
      instances.closed(instance);
    }
  }

  /**
   * Takes a view, whose closing ends the use that it is.
   *
   * @throws IllegalStateException if the one before is still open
   */
  public SnapshotView view(StateMachine<?, ?, ?> of) {
    synchronized (this) {
      if (view != null) {
        throw new IllegalStateException("the view before is still being written");
      }
    }
    SnapshotView own = of.snapshot();
    TrackedView taken = new TrackedView(label, own, this::viewClosed, this::storageFailed);
    synchronized (this) {
      uses.merge(Use.VIEW, 1, Integer::sum); // the caller's own use is not over
      view = taken;
    }
    if (left) {
      taken.revoke();
    }
    return new CopiedView(taken, CopiedView.bytesOf(own));
  }

  private void viewClosed() {
    synchronized (this) {
      view = null;
    }
    end(Use.VIEW);
  }

  /** Ends the writing of a view. {@return completed on any thread, when none is open} */
  public CompletionStage<@Nullable Void> withoutView() {
    TrackedView present;
    synchronized (this) {
      present = view;
    }
    return present == null ? CompletableFuture.completedStage(null) : present.revoke();
  }

  /** The incarnation has ended. A second time does nothing. */
  public void leave() {
    TrackedView present;
    synchronized (this) {
      left = true;
      present = view;
    }
    if (present != null) {
      present.revoke();
    }
    endIfLeft();
  }

  private void endIfLeft() {
    synchronized (this) {
      if (!left || !uses.isEmpty() || over) {
        return;
      }
      over = true;
    }
    guests().forEach(this::dismiss);
    close(takeMachine());
    closed = true;
    resultMemory.leave();
    whenOver.accept(this);
  }
}
