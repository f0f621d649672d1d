package org.raftactors.cluster.internal.client.read;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.client.routing.Inbox;
import org.raftactors.internal.support.requests.ReadInquiry;

/**
 * One question of a read to one replica. It becomes <b>overdue</b> when the read should ask another
 * replica, but its answer is still passed on. If the read ends first, the attempt goes on counting
 * for its {@link ReadLink}, which has yet to carry the answer. After {@link #start}, only tasks of
 * the inbox change it, except that any thread may {@link #abandon} it.
 *
 * <p>Shortly before it would become overdue, the attempt sends a {@link ReadInquiry}. It gets more
 * time if the replica is running its query, because another replica would only do that work again.
 */
final class ReadAttempt {

  /** The read. The results of its methods are completions, to be run without a lock. */
  interface Reader {
    RaftPartition.Command message(ActorRef<Object> replyTo);

    RaftPartition.Command inquiry(ActorRef<Object> replyTo);

    void send(RaftPartition.Command message);

    Runnable answered(Object reply, boolean isLate);

    /** Called at most once, and never after an answer. */
    Runnable overdue();
  }

  /** The longest wait for a late answer, as a multiple of {@code read-attempt-timeout}. */
  private static final int LISTENS = 60;

  /** The same while many attempts of a link are unanswered. */
  private static final int LISTENS_IN_A_CROWD = 8;

  /** The part of its time that an attempt leaves for the answer to its inquiry. */
  private static final int PART_FOR_INQUIRY = 4;

  private final ClientEnvironment environment;
  private final ActorRef<RaftPartition.Command> replica;
  private final int queryBytes;
  private final long patience;
  private final long deadline;
  private final ReadLink.Turn turn;

  /** Null for a replica in this actor system. */
  private final @Nullable ReadLink link;

  private volatile @Nullable Reader reader;
  private volatile @Nullable Cancellable timer;
  private volatile boolean isSent;
  private volatile boolean isOver;
  private boolean isOverdue;
  private boolean hasInquired;

  /** The time between two inquiries, which grows while the query runs. */
  private long period;

  private long patientUntil;

  ReadAttempt(
      PendingRead.Client client,
      ActorRef<RaftPartition.Command> replica,
      int queryBytes,
      long patience,
      long deadline) {
    var node = replica.path().address();
    this.environment = client.environment();
    this.link = node.hasLocalScope() ? null : client.links().to(node);
    this.replica = replica;
    this.queryBytes = queryBytes;
    this.patience = patience;
    this.period = patience;
    this.patientUntil = environment.now() + patience;
    this.deadline = deadline;
    this.turn = new ReadLink.Turn(replica, deadline, this::send);
  }

  void start(Reader of) {
    reader = of;
    boolean maySend = link == null || link.enter(turn, environment.now());
    timer = environment.schedule(patience - patience / PART_FOR_INQUIRY, this::ring);
    if (maySend) {
      send();
    }
  }

  /** Lets go of the read, which has ended. */
  void abandon() {
    reader = null;
    if (!isSent) {
      environment.inbox().put(() -> isSent ? ReadAttempt::nothing : lost());
    }
  }

  boolean mayBeAnswered() {
    return isSent && !isOver;
  }

  private void send() {
    Reader of = reader;
    if (of == null) {
      return; // The task of abandon() passes the turn on.
    }
    isSent = true;
    ReadLink listening = link != null && link.startListening() ? link : null;
    long unit = environment.settings().readAttemptTimeout().toNanos();
    long left = Math.max(patience, deadline - environment.now());
    long wait =
        listening != null
            ? LISTENS * unit
            : Math.min(left, (link == null ? LISTENS : LISTENS_IN_A_CROWD) * unit);
    // Pekko keeps the way until the ask ends, and the way must not keep the read and its result.
    AtomicReference<@Nullable Reader> once = new AtomicReference<>(of);
    DirectAsk.<RaftPartition.Command, Object>ask(
        replica,
        message -> Objects.requireNonNull(once.getAndSet(null)).send(message),
        of::message,
        Duration.ofNanos(wait),
        environment,
        reply -> afterAsk(listening, () -> answered(reply)),
        () -> afterAsk(listening, this::lost));
  }

  private void afterAsk(@Nullable ReadLink listening, Inbox.Task task) {
    if (listening != null) {
      listening.stopListening();
    }
    environment.inbox().put(task);
  }

  private Runnable answered(Object reply) {
    if (link != null
        && reply instanceof ReadResult.Answered<?> done
        && done.result() instanceof byte[] bytes) {
      link.answered(turn, (long) queryBytes + bytes.length, environment.now());
    }
    end();
    Reader of = reader;
    return of == null ? ReadAttempt::nothing : of.answered(reply, isOverdue);
  }

  private Runnable lost() {
    end();
    return overdue();
  }

  private Runnable ring() {
    if (isOver) {
      return ReadAttempt::nothing;
    }
    long now = environment.now();
    long unit = environment.settings().readAttemptTimeout().toNanos();
    long dueAt =
        link == null
            ? patientUntil
            : Math.max(patientUntil, link.overdueAt(turn, Math.max(patience, unit), now));
    long lead = period / PART_FOR_INQUIRY;
    Reader of = reader;
    if (of != null && isSent && !hasInquired && dueAt - now <= lead && dueAt < deadline) {
      inquire(of);
      patientUntil = Math.max(patientUntil, now + lead / 2); // The timer may have been late.
      dueAt = Math.max(dueAt, patientUntil);
    }
    if (dueAt <= now) {
      leave();
      return overdue();
    }
    long next = Math.min(dueAt - now > lead ? dueAt - lead : dueAt, now + unit);
    timer =
        environment.schedule((now < deadline ? Math.min(next, deadline) : next) - now, this::ring);
    return now < deadline ? ReadAttempt::nothing : overdue();
  }

  private void inquire(Reader of) {
    hasInquired = true;
    // As in send, the way must not keep the read.
    AtomicReference<@Nullable Reader> once = new AtomicReference<>(of);
    DirectAsk.<RaftPartition.Command, Object>ask(
        replica,
        message -> Objects.requireNonNull(once.getAndSet(null)).send(message),
        of::inquiry,
        environment.settings().readAttemptTimeout(),
        environment,
        reply -> {
          if (ReadInquiry.saysRunning(reply)) {
            environment.inbox().put(this::runs);
          }
        },
        ReadAttempt::nothing);
  }

  private Runnable runs() {
    hasInquired = false;
    period = Math.min(2 * period, environment.settings().readAttemptTimeout().toNanos());
    patientUntil = environment.now() + period;
    return ReadAttempt::nothing;
  }

  private Runnable overdue() {
    Reader of = isOverdue ? null : reader;
    isOverdue = true;
    return of == null ? ReadAttempt::nothing : of.overdue();
  }

  private void end() {
    isOver = true;
    Cancellable armed = timer;
    if (armed != null) {
      armed.cancel();
    }
    leave();
  }

  private void leave() {
    if (link != null) {
      link.leave(turn, environment.now()).forEach(next -> next.send.run());
    }
  }

  private static void nothing() {}
}
