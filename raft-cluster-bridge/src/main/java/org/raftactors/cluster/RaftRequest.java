package org.raftactors.cluster;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.waiting.WaitingReads;

/**
 * A write or a read as a message for {@link RaftClient#ref}. The methods without a key need codecs
 * from {@link Codecs#withKeys}. The default deadline is {@code raft-actors.node.client.deadline},
 * or that of {@code raft-actors.node.client.exactly-once} for a write with an id or in order.
 *
 * <pre>{@code
 * ActorRef<RaftRequest<Deposit, Balance, Long>> ledger = client.ref();
 * ledger.tell(RaftRequest.write(new Deposit("alice", 10), replyTo));
 * }</pre>
 *
 * <p><b>Answers.</b> Each request is answered exactly once, by its deadline, with the outcomes of
 * {@link RaftClient}. A mistake for which the client throws an exception is a rejection here, such
 * as a wrong key or a codec that throws. A result that cannot be decoded makes a write {@code
 * Unknown} with the reason {@code RESULT_LOST}. Give an ask a longer timeout than the deadline,
 * because an ask that has timed out tells nothing about its write.
 *
 * <p><b>Order.</b> The writes of one sender to one key are applied in the order sent as long as
 * none meets a change of the leader or an overload. Use {@link #writeInOrder} to keep the order in
 * those cases too. Answers can come in any order, and a read sees a write for certain only if it is
 * sent after the answer to that write.
 *
 * <p><b>Bounds.</b> The reference has no mailbox. A request is encoded on the sender's thread, and
 * is rejected as overloaded if the client has reached {@code
 * raft-actors.node.client.max-in-flight}. Sending never blocks. Writes with ids or in order are
 * rejected for overload like all others, which can happen with only a few hundred requests in
 * flight if the partition is slow. The order and the bounds belong to the client, so all its
 * references share them.
 *
 * <p><b>Other actor systems.</b> The reference and these messages are local, so each actor system
 * uses a client of its own. A {@code replyTo} may be in another actor system. The result then needs
 * a Pekko serializer, and the answer can be lost like any remote message. Without a serializer the
 * command is applied, the client's process logs an error, and no answer arrives.
 *
 * <p>Do not register the reference with the receptionist of a Pekko cluster. Its listings and group
 * routers would then include the references of other members, and requests to those get no answer.
 * The reference never terminates, so watching it tells you nothing.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public abstract class RaftRequest<C, Q, R> {

  private final @Nullable String key;

  private RaftRequest(@Nullable String key) {
    this.key = key;
  }

  /** {@return the key that the sender gave; empty if the codecs are to name the key} */
  public final Optional<String> key() {
    return Optional.ofNullable(key);
  }

  /**
   * {@return a write that is applied at most once} It is not sent again after an unknown outcome.
   *
   * @param command the command
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> write(
      C command, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(null, command, null, false, replyTo);
  }

  /**
   * {@return a write for a given key that is applied at most once}
   *
   * @param key selects the partition
   * @param command the command
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> write(
      String key, C command, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(given(key), command, null, false, replyTo);
  }

  /**
   * {@return a write that is retried until it is answered, and is applied once and in order} It
   * goes through a {@linkplain RaftSession session} that the client keeps and renews. It is never
   * applied after a later write of this kind to its key through the same client. A rejected write
   * does not stop later writes.
   *
   * @param command the command
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> writeInOrder(
      C command, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(null, command, null, true, replyTo);
  }

  /**
   * {@return a write for a given key that is applied once and in order}
   *
   * @param key selects the partition
   * @param command the command
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> writeInOrder(
      String key, C command, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(given(key), command, null, true, replyTo);
  }

  /**
   * {@return a write that is applied once for its id} Any process can send it again, also after
   * {@code Unknown} or a restart, and gets the first result. Writes with ids have no order.
   *
   * @param command the command
   * @param id names the request among those for its key
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> writeOnce(
      C command, RequestId id, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(null, command, Objects.requireNonNull(id, "id"), false, replyTo);
  }

  /**
   * {@return a write for a given key that is applied once for its id}
   *
   * @param key selects the partition
   * @param command the command
   * @param id names the request among those for this key
   * @param replyTo gets the outcome
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> writeOnce(
      String key, C command, RequestId id, ActorRef<? super ProposalResult<R>> replyTo) {
    return new Write<>(given(key), command, Objects.requireNonNull(id, "id"), false, replyTo);
  }

  /**
   * {@return a linearizable read}
   *
   * @param query the query
   * @param replyTo gets the answer
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> read(
      Q query, ActorRef<? super ReadResult<R>> replyTo) {
    return read(query, ReadLevel.LINEARIZABLE, replyTo);
  }

  /**
   * {@return a read}
   *
   * @param query the query
   * @param level required freshness of the answer
   * @param replyTo gets the answer
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> read(
      Q query, ReadLevel level, ActorRef<? super ReadResult<R>> replyTo) {
    return new Read<>(null, query, level, null, null, replyTo);
  }

  /**
   * {@return a read for a given key}
   *
   * @param key selects the partition
   * @param query the query
   * @param level required freshness of the answer
   * @param replyTo gets the answer
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> read(
      String key, Q query, ReadLevel level, ActorRef<? super ReadResult<R>> replyTo) {
    return new Read<>(given(key), query, level, null, null, replyTo);
  }

  /**
   * {@return a read that waits until its answer meets a condition} It works as {@link
   * RaftClient#readWhen(String, Object, Predicate, Duration)} does. If the condition throws, the
   * answer is the rejection {@code condition-failed}. The wait ends when {@code replyTo} stops, if
   * that actor runs in this process.
   *
   * @param query the query
   * @param condition runs outside the sending actor, so it must not use that actor's state
   * @param within how long to wait, whatever the deadline of the reference is: more than zero, and
   *     at most a day
   * @param replyTo gets the first answer that meets the condition, or a rejection such as {@code
   *     wait-expired}
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> readWhen(
      Q query,
      Predicate<? super R> condition,
      Duration within,
      ActorRef<? super ReadResult<R>> replyTo) {
    return waiting(null, query, condition, within, replyTo);
  }

  /**
   * {@return a read for a given key that waits until its answer meets a condition}
   *
   * @param key the key whose rows the query reads
   * @param query the query
   * @param condition runs outside the sending actor, so it must not use that actor's state
   * @param within how long to wait: more than zero, and at most a day
   * @param replyTo gets the first answer that meets the condition, or a rejection
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static <C, Q, R> RaftRequest<C, Q, R> readWhen(
      String key,
      Q query,
      Predicate<? super R> condition,
      Duration within,
      ActorRef<? super ReadResult<R>> replyTo) {
    return waiting(given(key), query, condition, within, replyTo);
  }

  private static <C, Q, R> RaftRequest<C, Q, R> waiting(
      @Nullable String key,
      Q query,
      Predicate<? super R> condition,
      Duration within,
      ActorRef<? super ReadResult<R>> replyTo) {
    Objects.requireNonNull(condition, "condition");
    return new Read<>(
        key, query, ReadLevel.LINEARIZABLE, condition, WaitingReads.checked(within), replyTo);
  }

  private static String given(String key) {
    return Objects.requireNonNull(key, "key");
  }

  /**
   * A write. A test that puts a probe in the place of the reference can inspect and answer it.
   *
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static final class Write<C, Q, R> extends RaftRequest<C, Q, R> {
    private final C command;
    private final @Nullable RequestId id;
    private final boolean inOrder;
    private final ActorRef<ProposalResult<R>> replyTo;

    private Write(
        @Nullable String key,
        C command,
        @Nullable RequestId id,
        boolean inOrder,
        ActorRef<? super ProposalResult<R>> replyTo) {
      super(key);
      this.command = Objects.requireNonNull(command, "command");
      this.id = id;
      this.inOrder = inOrder;
      this.replyTo = Objects.requireNonNull(replyTo, "replyTo").unsafeUpcast();
    }

    /** {@return the command} */
    public C command() {
      return command;
    }

    /** {@return the request id; empty unless the write is from {@code writeOnce}} */
    public Optional<RequestId> id() {
      return Optional.ofNullable(id);
    }

    /** {@return true if the write is from {@code writeInOrder}} */
    public boolean inOrder() {
      return inOrder;
    }

    /** {@return the receiver of the outcome} */
    public ActorRef<ProposalResult<R>> replyTo() {
      return replyTo;
    }

    /** Names the class of the command only, since its content may be confidential. */
    @Override
    public String toString() {
      return "RaftRequest.Write(" + command.getClass().getName() + ")";
    }
  }

  /**
   * A read. A test that puts a probe in the place of the reference can inspect and answer it.
   *
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public static final class Read<C, Q, R> extends RaftRequest<C, Q, R> {
    private final Q query;
    private final ReadLevel level;
    private final @Nullable Predicate<? super R> condition;
    private final @Nullable Duration within;
    private final ActorRef<ReadResult<R>> replyTo;

    private Read(
        @Nullable String key,
        Q query,
        ReadLevel level,
        @Nullable Predicate<? super R> condition,
        @Nullable Duration within,
        ActorRef<? super ReadResult<R>> replyTo) {
      super(key);
      this.condition = condition;
      this.within = within;
      this.query = Objects.requireNonNull(query, "query");
      this.level = Objects.requireNonNull(level, "level");
      this.replyTo = Objects.requireNonNull(replyTo, "replyTo").unsafeUpcast();
    }

    /** {@return the query} */
    public Q query() {
      return query;
    }

    /** {@return the required freshness of the answer} */
    public ReadLevel level() {
      return level;
    }

    /** {@return the condition; empty unless the read is from {@code readWhen}} */
    public Optional<Predicate<? super R>> condition() {
      return Optional.ofNullable(condition);
    }

    /** {@return how long the read waits; empty unless it is from {@code readWhen}} */
    public Optional<Duration> within() {
      return Optional.ofNullable(within);
    }

    /** {@return the receiver of the answer} */
    public ActorRef<ReadResult<R>> replyTo() {
      return replyTo;
    }

    /** Names the class of the query only, since its content may be confidential. */
    @Override
    public String toString() {
      return "RaftRequest.Read(" + query.getClass().getName() + ")";
    }
  }
}
