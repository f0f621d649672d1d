package org.raftactors.cluster.internal.operations.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.operations.backup.LendingMessage.Lent;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Fetches a snapshot from a {@link SnapshotLender}, piece after piece, into a destination. States:
 * being taken over there, being copied, ended. Nothing of the loan is durable: after a crash it
 * ends by itself, and the destination decides what stays.
 *
 * @param <T> the outcome of a whole copy
 */
public final class Loan<T> {

  /**
   * Takes the bytes, on one thread at a time, which may block. Closed if the loan fails.
   *
   * @param <T> the outcome of a whole copy
   */
  public interface Destination<T> extends Closeable {
    /**
     * Prepares for a snapshot.
     *
     * @param end its last bytes, which hold its hash; none from a lender that does not tell
     * @return the number of its first bytes that are here already
     */
    long open(long sizeBytes, ByteBuffer end) throws IOException;

    /** Adds the next bytes. */
    void append(ByteBuffer bytes) throws IOException;

    /** Checks the whole. */
    T complete() throws IOException;
  }

  /** Requests without an answer until the other node counts as silent. */
  private static final int MOST_UNANSWERED = 3;

  /** Bytes at the end of a snapshot that tell it from all others. */
  private static final int END_BYTES = 16;

  private final ActorSystem<?> system;
  private final Executor blocking;
  private final Duration timeout;
  private final ActorRef<LendingMessage> lender;
  private final PartitionId partition;
  private final Duration within;
  private final Destination<T> destination;
  private final BooleanSupplier cancelled;
  private final long number;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  /** Negative until the lender has the snapshot. */
  private long sizeBytes = -1;

  private long position;
  private int unanswered;

  /**
   * Does not begin yet.
   *
   * @param timeout longest silence of the lender
   * @param partition that the lender's node has a replica of
   * @param within longest time for writing the snapshot
   * @param cancelled true once nobody needs it any more; asked after each request
   */
  public Loan(
      ActorSystem<?> system,
      Duration timeout,
      ActorRef<LendingMessage> lender,
      PartitionId partition,
      Duration within,
      Destination<T> destination,
      BooleanSupplier cancelled) {
    this.system = system;
    this.number = ProcessEnvironment.of(system).random().nextLong();
    this.blocking = SnapshotLimits.get(system).blocking();
    this.timeout = timeout;
    this.lender = lender;
    this.partition = partition;
    this.within = within;
    this.destination = destination;
    this.cancelled = cancelled;
  }

  /** Reads the bytes that {@link Destination#open} is given. Blocks. */
  public static ByteBuffer end(SnapshotStore.Content content) throws IOException {
    return read(content, Math.max(0, content.size() - END_BYTES), END_BYTES);
  }

  /** Reads a piece, a shorter one at the end. Blocks. */
  public static ByteBuffer read(SnapshotStore.Content content, long position, int length)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    synchronized (content) {
      while (bytes.hasRemaining() && content.read(position + bytes.position(), bytes) >= 0) {
        // Reads until the piece is full.
      }
    }
    return bytes.flip();
  }

  /**
   * Begins, once.
   *
   * @return fails with an {@link UnsupportedOperationException} if no node will ever have a
   *     snapshot, and else with the reason
   */
  public synchronized CompletionStage<T> begin() {
    // Nothing is answered any more once this node has stopped.
    Cancellable end =
        CoordinatedShutdown.get(system)
            .addCancellableTask(
                CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
                "raft-copy-" + number,
                () -> {
                  fail(new IOException("this node has stopped"));
                  return CompletableFuture.completedStage(Done.getInstance());
                });
    askNext();
    return result.whenComplete((copy, failure) -> end.cancel());
  }

  /** Ends the loan soon, without waiting for the lender. */
  public void abort(String reason) {
    blocking.execute(() -> fail(new IOException(reason)));
  }

  /** Each answer is handled before the next request is sent. */
  private void askNext() {
    Function<ActorRef<Lent>, LendingMessage> request =
        replyTo ->
            sizeBytes < 0
                ? new LendingMessage.Borrow(number, partition, within, replyTo)
                : new LendingMessage.Fetch(number, position, replyTo);
    Duration patience = TimerLimit.cut(timeout.dividedBy(MOST_UNANSWERED));
    var unused =
        DirectAsk.stage(lender, request, patience, system)
            .whenCompleteAsync(this::answered, blocking);
  }

  private synchronized void answered(@Nullable Lent lent, @Nullable Throwable silence) {
    if (result.isDone()) {
      return;
    }
    try {
      if (cancelled.getAsBoolean()) {
        throw new IOException("nobody needs the snapshot any more");
      } else if (lent != null) {
        unanswered = 0;
        take(lent);
      } else if (++unanswered == MOST_UNANSWERED) {
        throw new IOException(
            "no answer for "
                + timeout.toMillis()
                + " ms: it cannot be reached, or its release lends no snapshots",
            silence);
      }
      if (sizeBytes < 0 || position < sizeBytes) {
        askNext();
      } else {
        T whole = destination.complete();
        lender.tell(new LendingMessage.Return(number));
        result.complete(whole);
      }
    } catch (IOException | RuntimeException e) {
      fail(e);
    }
  }

  private void take(Lent lent) throws IOException {
    if (!lent.problem().isEmpty()) {
      if (lent.lasting()) {
        throw new UnsupportedOperationException(lent.problem());
      }
      throw new IOException(lent.problem());
    } else if (sizeBytes >= 0) {
      if (!lent.bytes().hasRemaining()) {
        throw new IOException("it ends after " + position + " of " + sizeBytes + " bytes");
      }
      position += lent.bytes().remaining();
      destination.append(lent.bytes());
    } else if (lent.sizeBytes() >= 0) {
      sizeBytes = lent.sizeBytes();
      position = destination.open(sizeBytes, lent.bytes());
    }
  }

  private synchronized void fail(Exception failure) {
    if (result.isDone()) {
      return;
    }
    try {
      destination.close();
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
    lender.tell(new LendingMessage.Return(number));
    result.completeExceptionally(failure);
  }
}
