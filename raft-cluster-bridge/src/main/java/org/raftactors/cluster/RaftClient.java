package org.raftactors.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.RequestKeys;
import org.raftactors.cluster.internal.client.projection.RowPages;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.ViewPage;

/**
 * Proposes commands to the partitions of their keys, and reads: it finds the leader, follows it,
 * and tries again what is safe to try again until the request's deadline. Obtained from {@link
 * RaftNode#client}, or from {@link RaftRemote#client} in a process that is not a node; made once
 * and used by many threads.
 *
 * <p><b>Outcomes.</b> Each stage completes by its deadline, with a value. {@code Committed} means
 * that the command is durable on a majority and was applied; {@code Rejected} that it never will
 * be; {@code Unknown} that it may have been applied, may still be, or never. A proposal is sent
 * again after a rejection, but not after {@code TOO_LARGE}, {@code NO_SPACE}, {@code
 * message-backlog-full} and a rejected {@code Rows.call}, and never after an unknown outcome. A
 * read changes nothing: it is tried again after a rejection, and also if no answer comes, but not
 * after {@code TOO_LARGE}, nor if the state machine has thrown at it. As long as nobody leads, both
 * end as {@code NOT_LEADER} without a leader. What a codec throws is thrown where it encodes, and
 * fails the stage where it decodes; the command was applied then. Each rejection names its precise
 * cause, see {@link org.raftactors.Rejection}.
 *
 * <p><b>Deadlines.</b> If a replica is broken, is starting or cannot decode a query, the client
 * tries another replica without waiting for it. It also avoids nodes that report a bad disk. After
 * an outage, it may reject proposals that have waited for more than half of their time, so that the
 * later proposals have enough time to reach the leader. With a deadline of less than three times
 * the duration of a write, a client under steady load may not catch up after an outage.
 *
 * <p><b>Exactly once.</b> Requests of a {@linkplain #renewingSession session}, with a {@link
 * RequestId}, and for tickets and timers are sent again after an unknown outcome too, and take
 * effect once. Request ids, tickets and timers move with their keys in a split or merge, and keep
 * their remaining time. They also survive the restore of a backup, which sessions do not. A
 * partition has a limited room for them, and rejects new ones as overloaded beyond that. The
 * command's type name and a header of up to 67 bytes count towards {@code
 * raft-actors.partition.max-entry-bytes}. Open tickets and pending timers still take effect after
 * that setting is lowered.
 *
 * <p><b>Commands</b> are read back before they are sent, on the calling thread: what no replica
 * could apply, is an {@link IllegalArgumentException}. So is a request under another key than
 * {@link Codecs#withKeys} names, or without a key if the codecs name none.
 *
 * <p><b>Order.</b> The commands that one client proposes to one partition are applied in the order
 * in which {@code propose} was called, until a replica rejects one, as it does when leadership
 * moves or the leader is overloaded, or the outcome of one is unknown. What is under way is then
 * waited for, and what was rejected is sent again in the old order, but behind what was sent after
 * it and was not rejected. For an order in every case, use a {@linkplain #renewingSession session},
 * or wait for each outcome. In rare cases, a command with an unknown outcome is still applied after
 * later commands. Nothing is promised about the order of reads and proposals that are under way at
 * the same time.
 *
 * <p><b>Splits and merges.</b> The client follows each key to its new partition. Requests wait
 * during the change, and are rejected only if it outlasts their deadline. A key's former partition
 * rejects a request that was routed by an outdated map, and the client then fetches the current map
 * and retries. Commands for one key keep their order across the change. The exception is a plain
 * proposal that the former partition leaves unanswered for {@code
 * raft-actors.node.client.suspect-after}, which later commands may overtake. Commands for two
 * different keys have no order across a split. After a merge, two keys that had different
 * partitions still have no order for the time {@code suspect-after}, which begins when the client
 * learns of the merge.
 *
 * <p><b>Batches.</b> There is no need to gather commands: one that is proposed while none is under
 * way to its partition is sent at once; those that are proposed meanwhile leave in few messages, of
 * up to 64 KiB. Each has its own outcome.
 *
 * <p><b>Bounds.</b> Requests beyond {@code raft-actors.node.client.max-in-flight} or {@code
 * max-in-flight-bytes} are rejected as overloaded, except that partitions with few requests in
 * flight share a reserve of another quarter. A proposal is also rejected as overloaded if it would
 * wait for too much of its deadline while its leader is overloaded. Commands and queries beyond
 * {@code raft-actors.partition.max-entry-bytes} are rejected as too large, which the log says with
 * their size. A result from another node has at most 16 MiB: that of a command is lost otherwise
 * ({@code RESULT_LOST}), and a query is rejected as too large. Only {@code max-in-flight} bounds
 * the results that have reached this process and not yet their callers.
 *
 * <p>Callbacks on the stages run on {@code raft-actors.client-dispatcher} and must not block. They
 * get the MDC of the calling thread, and with {@link RaftTracing} also its trace.
 *
 * <p><b>Overload.</b> A write may queue in the client for half of its deadline. The pause that a
 * rejection asks for lies between 1 ms and 1 s. A leader accepts a short burst in full, and a slow
 * minority of the replicas does not slow writes down. A read that other queries delay is tried at
 * all replicas until half of its deadline has passed, or until its stage is cancelled. These
 * retries give way to new reads, and a slow query runs only once.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class RaftClient<C, Q, R> {

  private static final Duration LONGEST = Duration.ofDays(1);

  private final ClientHost host;

  /** Null unless this is a client of all keys of a cluster's main application. */
  private final @Nullable ProcessViews views;

  private final ActorSystem<?> system;
  private final PlainRequests<C, Q, R> plain;
  private final ExactlyOnceRequests<C, R> hosted;
  private final boolean typed;

  RaftClient(ClientHost host, ClientEngine engine, RaftApplication<C, Q, R> application) {
    this(host, engine, application.codecs(), null);
  }

  RaftClient(
      ClientHost host, ClientEngine engine, Codecs<C, Q, R> codecs, @Nullable ProcessViews views) {
    this.views = views;
    ValueCheck check = ValueCheck.of(engine.system());
    this.host = host;
    this.system = engine.system();
    this.plain = new PlainRequests<>(host, engine, codecs, check);
    this.hosted = new ExactlyOnceRequests<>(engine, host, codecs, check);
    this.typed = false;
  }

  private RaftClient(
      RaftClient<C, Q, R> other,
      PlainRequests<C, Q, R> plain,
      ExactlyOnceRequests<C, R> hosted,
      boolean typed) {
    this.host = other.host;
    this.views = plain.isForOnePartition() ? null : other.views;
    this.system = other.system;
    this.plain = plain;
    this.hosted = hosted;
    this.typed = typed;
  }

  /** {@return a view whose reads and plain proposals count as the library's own requests} */
  @InternalApi
  public RaftClient<C, Q, R> internal() {
    return new RaftClient<>(this, plain.internal(), hosted, typed);
  }

  /** {@return this client as an actor reference for {@link RaftRequest}s; it starts no actor} */
  public ActorRef<RaftRequest<C, Q, R>> ref() {
    return RequestRef.of(system, this, null);
  }

  /**
   * {@return this client as an actor reference whose requests all have the given deadline}
   *
   * @param within until when there must be an outcome: more than zero; a day at most counts
   */
  public ActorRef<RaftRequest<C, Q, R>> ref(Duration within) {
    return RequestRef.of(system, this, checked(within));
  }

  /**
   * {@return the outcome of a command that is proposed under the key that the codecs name} A retry
   * after {@code Unknown} can apply the command twice. {@link #proposeOnce} is safe to retry.
   *
   * @param command the command, encoded on the calling thread
   */
  public CompletionStage<ProposalResult<R>> propose(C command) {
    return propose(command, host.deadline());
  }

  /**
   * {@return the outcome of a command that is proposed under the key that the codecs name}
   *
   * @param command the command, encoded on the calling thread
   * @param within until when there must be an outcome: more than zero; a day at most counts
   */
  public CompletionStage<ProposalResult<R>> propose(C command, Duration within) {
    return propose(keys().ofCommand(command), command, within);
  }

  /**
   * Proposes a command, with the deadline of {@code raft-actors.node.client.deadline}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(String key, C command) {
    return propose(key, command, host.deadline());
  }

  /**
   * Proposes a command.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome
   */
  public CompletionStage<ProposalResult<R>> propose(String key, C command, Duration within) {
    return typed ? hosted.proposeTyped(key, command, within) : plain.propose(key, command, within);
  }

  /**
   * {@return the outcome of a command that is applied once for its id, under the codecs' key}
   *
   * @param command the command, encoded on the calling thread
   * @param id names the request among those for its key
   */
  public CompletionStage<ProposalResult<R>> proposeOnce(C command, RequestId id) {
    return proposeOnce(command, id, hosted.deadline());
  }

  /**
   * {@return the outcome of a command that is applied once for its id, under the codecs' key}
   *
   * @param command the command, encoded on the calling thread
   * @param id names the request among those for its key
   * @param within until when there must be an outcome: more than zero; a day at most counts
   */
  public CompletionStage<ProposalResult<R>> proposeOnce(C command, RequestId id, Duration within) {
    return proposeOnce(keys().ofCommand(command), command, id, within);
  }

  /**
   * Proposes a command once for its id, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param id names the request among those for this key
   * @return the outcome; fails with {@link RequestIdReusedException} if the id has other content
   */
  public CompletionStage<ProposalResult<R>> proposeOnce(String key, C command, RequestId id) {
    return proposeOnce(key, command, id, hosted.deadline());
  }

  /**
   * Proposes a command once for its id. A repetition, from any node, gets the first result and
   * token. The id is kept for at least {@code raft-actors.node.client.exactly-once.id-time-to-live}
   * after its last recognized retry. Retry well within that time, and never use the id for another
   * request. {@code Rejected} speaks for this call only. Requests with ids have no order.
   *
   * <p>After a split or merge, a retry still gets the first result. However, its token names a
   * later entry than the first token did, because the original entry may be in another partition's
   * log. A retry whose result is no longer kept gets {@code Unknown} with the reason {@code
   * RESULT_LOST}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param id names the request among those for this key
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome; fails with {@link RequestIdReusedException} if the id has other content
   */
  public CompletionStage<ProposalResult<R>> proposeOnce(
      String key, C command, RequestId id, Duration within) {
    return hosted.propose(key, command, id, within);
  }

  /**
   * Proposes commands that are applied as one, once for their id, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @param id names the request among those for this key
   * @return the outcome, with a result for each command
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      String key, List<? extends C> commands, RequestId id) {
    return proposeAll(key, commands, id, hosted.deadline());
  }

  /**
   * Proposes commands that are applied as one, once for their id. They are one entry: all are
   * applied, in their order and with nothing between, or none is. A batch has no rollback, so a
   * command whose result reports a failure does not stop the later commands. A state machine with
   * storage of its own has to declare that it {@linkplain
   * org.raftactors.StateMachine#supportsAtomicBatches supports batches}.
   *
   * @param key decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @param id names the request among those for this key
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome, with a result for each command
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      String key, List<? extends C> commands, RequestId id, Duration within) {
    return hosted.proposeAll(key, commands, id, within);
  }

  /**
   * Proposes commands for several keys that are applied as one, once for their id. If the codecs
   * name the keys, each command must have one of the listed keys. A split may separate the keys
   * after the batch has been applied. A retry of that batch does not fail, because the client asks
   * the first key's partition whether it knows the id. While that partition cannot answer, the
   * outcome is {@code Rejected} or {@code Unknown}, and an earlier call may have applied the batch.
   *
   * @param keys all that the commands touch; the first decides about the partition
   * @param commands at least one; together they count as one command for {@code max-entry-bytes}
   * @param id names the request among those for the first key
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome; fails with {@link KeysApartException} if the keys are in two partitions,
   *     and no call with this id has applied the batch
   */
  public CompletionStage<ProposalResult<List<R>>> proposeAll(
      List<String> keys, List<? extends C> commands, RequestId id, Duration within) {
    return hosted.touching(keys).proposeAll(keys.get(0), commands, id, within);
  }

  /**
   * Makes a session, whose commands are applied exactly once and in order. It renews itself, so it
   * can be kept as long as this client. Nothing is sent until its first command.
   *
   * @return a new session
   */
  public RaftSession<C, R> renewingSession() {
    return new RaftSession<>(hosted, keys(), hosted.newSession());
  }

  /**
   * Makes a view of this client that writes a type name beside each command, also in its sessions,
   * tickets and timers. Its commands have no order with those of a client without type names. The
   * state machine reads the name from {@link org.raftactors.ApplyContext#typeName}, and streams
   * deliver it, too.
   *
   * @param typeOf gives the name, of at most 255 bytes of UTF-8; called on the proposing thread
   * @return the view, which shares this client's bounds
   */
  public RaftClient<C, Q, R> typed(Function<? super C, String> typeOf) {
    return new RaftClient<>(
        this, plain, hosted.typed(Objects.requireNonNull(typeOf, "typeOf")), true);
  }

  /**
   * Makes a view of this client whose requests all go to a partition that was created by name,
   * whatever their keys. Once that is removed they are rejected, also if its name is used again.
   *
   * <p>Commit or roll back a ticket through a view for the same partition. After the start of a
   * node, wait for {@link ClusterPartitions#latest} before you look up the partition's id. A
   * process without replicas calls {@link RaftRemote#partitions(Duration)} instead.
   *
   * @param partition its id
   * @return the view, which shares this client's bounds
   * @throws IllegalArgumentException if this node knows no such partition, or it has no name
   */
  public RaftClient<C, Q, R> forPartition(PartitionId partition) {
    return new RaftClient<>(
        this, plain.forPartition(partition), hosted.forPartition(partition), typed);
  }

  /**
   * Makes a command durable without applying it, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param timeToLive time after which the ticket expires unless it is decided: 1 ms to 365 days
   * @return the outcome, with the ticket
   */
  public CompletionStage<ProposalResult<Ticket>> prepare(
      String key, C command, Duration timeToLive) {
    return prepare(key, command, timeToLive, hosted.deadline());
  }

  /**
   * Makes a command durable without applying it. An open ticket locks nothing and holds up no other
   * command. After {@code Unknown}, prepare again: nobody can commit the first one.
   *
   * @param key decides about the partition
   * @param command the command, encoded on the calling thread
   * @param timeToLive time after which the ticket expires unless it is decided: 1 ms to 365 days
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome, with the ticket
   */
  public CompletionStage<ProposalResult<Ticket>> prepare(
      String key, C command, Duration timeToLive, Duration within) {
    return hosted.prepare(key, command, timeToLive, within);
  }

  /**
   * Applies the command of a ticket that is still open, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param ticket from {@code prepare}, on any node
   * @return the outcome, with the fate of the ticket
   */
  public CompletionStage<ProposalResult<TicketOutcome<R>>> commit(Ticket ticket) {
    return commit(ticket, hosted.deadline());
  }

  /**
   * Applies the command of a ticket that is still open. After {@code Unknown}, retry with the same
   * ticket until the outcome is {@code Committed} or its result is lost. A {@code Rejected} outcome
   * says nothing about earlier calls.
   *
   * @param ticket from {@code prepare}, on any node
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome, with the fate of the ticket
   */
  public CompletionStage<ProposalResult<TicketOutcome<R>>> commit(Ticket ticket, Duration within) {
    return hosted.decide(ticket, true, within);
  }

  /**
   * Drops the command of a ticket that is still open, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param ticket from {@code prepare}, on any node
   * @return the outcome, with the fate of the ticket
   */
  public CompletionStage<ProposalResult<TicketOutcome<R>>> rollBack(Ticket ticket) {
    return rollBack(ticket, hosted.deadline());
  }

  /**
   * Drops the command of a ticket that is still open. Safe to repeat.
   *
   * @param ticket from {@code prepare}, on any node
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome, with the fate of the ticket
   */
  public CompletionStage<ProposalResult<TicketOutcome<R>>> rollBack(
      Ticket ticket, Duration within) {
    return hosted.decide(ticket, false, within);
  }

  /**
   * Sets a timer that applies a command once, with the deadline of {@code
   * raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param name names the timer among those of this key
   * @param due time of the log from which on the command is applied
   * @param command the command, encoded on the calling thread
   * @return the outcome of setting it
   */
  public CompletionStage<ProposalResult<Done>> setTimer(
      String key, String name, Instant due, C command) {
    return setTimer(key, name, due, command, hosted.deadline());
  }

  /**
   * Sets a timer that applies a command once. It replaces a pending timer of the same key and name.
   * Calls in flight at the same time have no order. Each call is a new request, so a retry after
   * {@code Unknown} sets the timer again even if it has fired.
   *
   * <p>Your process can crash between a command and its timer. So set the timer first, let its
   * command do nothing if the other command has not been applied, and let that other command
   * decline once the timer is due. A timer survives failovers, and fires late if the partition has
   * no leader. Its result is discarded. If a {@code DiskMachine} throws at its command, it is
   * retried every minute.
   *
   * @param key decides about the partition
   * @param name names the timer among those of this key
   * @param due time of the log from which on the command is applied
   * @param command the command, encoded on the calling thread
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome of setting it
   */
  public CompletionStage<ProposalResult<Done>> setTimer(
      String key, String name, Instant due, C command, Duration within) {
    return hosted.setTimer(key, name, due, command, within);
  }

  /**
   * Cancels a timer, with the deadline of {@code raft-actors.node.client.exactly-once}.
   *
   * @param key decides about the partition
   * @param name names the timer among those of this key
   * @return the outcome: true if the timer was pending, and so never fires
   */
  public CompletionStage<ProposalResult<Boolean>> cancelTimer(String key, String name) {
    return cancelTimer(key, name, hosted.deadline());
  }

  /**
   * Cancels a timer. At format level 4 or above, that works even if the partition has no room for
   * another request id.
   *
   * @param key decides about the partition
   * @param name names the timer among those of this key
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the outcome: true if the timer was pending, and so never fires
   */
  public CompletionStage<ProposalResult<Boolean>> cancelTimer(
      String key, String name, Duration within) {
    return hosted.cancelTimer(key, name, within);
  }

  /**
   * {@return the answer to a query that is read under the key that the codecs name}
   *
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   */
  public CompletionStage<ReadResult<R>> read(Q query, ReadLevel level) {
    return read(query, level, host.deadline());
  }

  /**
   * {@return the answer to a query that is read under the key that the codecs name}
   *
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @param within until when there must be an outcome: more than zero; a day at most counts
   */
  public CompletionStage<ReadResult<R>> read(Q query, ReadLevel level, Duration within) {
    return read(keys().ofQuery(query), query, level, within);
  }

  /**
   * Reads, with the deadline of {@code raft-actors.node.client.deadline}.
   *
   * @param key decides about the partition
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @return the answer, or why there is none
   */
  public CompletionStage<ReadResult<R>> read(String key, Q query, ReadLevel level) {
    return read(key, query, level, host.deadline());
  }

  /**
   * Reads.
   *
   * @param key decides about the partition
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the answer, or why there is none
   */
  public CompletionStage<ReadResult<R>> read(
      String key, Q query, ReadLevel level, Duration within) {
    return plain.read(key, query, level, within);
  }

  /**
   * {@return the first answer that meets a condition, read under the key that the codecs name}
   *
   * @param query the query, encoded on the calling thread
   * @param condition tests each answer in this process, and must not block
   * @param within how long to wait: more than zero, and at most a day
   * @see #readWhen(String, Object, Predicate, Duration)
   */
  public CompletionStage<ReadResult<R>> readWhen(
      Q query, Predicate<? super R> condition, Duration within) {
    return readWhen(keys().ofQuery(query), query, condition, within);
  }

  /**
   * Waits until the answer to a query meets a condition. The client reads linearizably at once, and
   * again after the rows of the key have changed. So the answer must depend only on those rows, and
   * the condition only on the answer. A state that passes between two reads is missed. The
   * condition runs in the client, and must not block.
   *
   * <p>The wait goes on through failovers, splits and merges. It ends early with a rejection that
   * no retry can mend, such as {@code query-failed}. To end it yourself, cancel the stage's {@code
   * toCompletableFuture()}.
   *
   * <p>Waits do not count towards {@code max-in-flight}. They have their own share of the heap, and
   * are rejected as {@code too-many-waits} beyond it. Waits with equal queries share their reads.
   * The client polls instead, with growing pauses, if the state machine does not record, if the
   * cluster is below format level 8, or if the query has no key.
   *
   * @param key the key whose rows the query reads
   * @param query the query, encoded on the calling thread
   * @param condition tests each answer in this process, and must not block
   * @param within how long to wait: more than zero, and at most a day
   * @return the first answer that meets the condition, or the rejection {@code wait-expired} when
   *     the time is over. The stage fails with what the condition or the result's codec throws.
   */
  public CompletionStage<ReadResult<R>> readWhen(
      String key, Q query, Predicate<? super R> condition, Duration within) {
    return plain.readWhen(key, query, condition, within);
  }

  /**
   * Reads from a partition that the caller has chosen. The read is rejected with the cause {@code
   * range-changed} if a split or merge changes the partition's keys during the call.
   *
   * <p>To compute something over all keys, get the partitions once from {@link
   * ClusterPartitions#list()} or {@link RaftRemote#partitions(Duration)}. Leave out the partitions
   * of named applications, whose names begin with {@code raft-actors.app/}. Read each partition,
   * and compare the generation in the answer's token with the partition's generation in your list.
   * Start again if the two differ, if a read is rejected with {@code range-changed} or {@code
   * partition-removed}, or if this method throws. Otherwise a split or merge could make you miss
   * keys or count them twice.
   *
   * <p>A node lists a split or merge only when its replica of the system partition has caught up.
   * Until then, this method's reads of a changed partition are rejected, although requests by key
   * are served.
   *
   * @param partition one of the node's partitions
   * @param query the query, encoded on the calling thread
   * @param level required freshness of the answer
   * @param within until when there must be an outcome: more than zero; a day at most counts
   * @return the answer, or why there is none
   * @throws IllegalArgumentException if this node does not list the partition at the call, for
   *     example because the partition was merged away
   */
  public CompletionStage<ReadResult<R>> read(
      PartitionId partition, Q query, ReadLevel level, Duration within) {
    return plain.read(partition, query, level, within);
  }

  /**
   * Lists the rows of a {@code DiskMachine} across all keys. The keys come in the order of their
   * hashes, and the rows of a key in the order of their names. The listing reads one linearizable
   * page at a time, so it is no snapshot. Each row that exists throughout appears exactly once,
   * also across splits and merges. It visits every key, however few rows match.
   *
   * <p>For a partition that was created by name, use {@link #forPartition}.
   *
   * @param prefix selects the rows whose names begin with it; may be empty
   * @return a source that may be run many times. It fails with an {@link IllegalStateException} if
   *     a partition gives no page within 20 seconds, or runs no {@code DiskMachine}.
   */
  public Source<KeyedRow, NotUsed> rows(String prefix) {
    return new RowPages(plain.logs(true), prefix).all().mapConcat(KeyedRow::allOf);
  }

  /**
   * Searches a view within the client's deadline, as {@link #find(RaftView, Search, Duration)}
   * does.
   *
   * @param view a view that the nodes were started with
   * @param search selects the terms and the page
   * @param <V> the type of the rows
   * @return the page, or a rejection
   */
  public <V> CompletionStage<ReadResult<ViewPage<V>>> find(RaftView<V> view, Search search) {
    return find(view, search, host.deadline());
  }

  /**
   * Searches a view. <b>The answer reflects every write that was acknowledged before this call.</b>
   * Otherwise the search is rejected, with a cause whose code begins with {@code view-}, or with
   * that of a partition which does not answer. The search reads from each partition, and so wakes
   * those that sleep. Concurrent searches share these reads.
   *
   * @param view a view that the nodes were started with
   * @param search selects the terms and the page
   * @param within the deadline
   * @param <V> the type of the rows
   * @return the page, or a rejection. The token of the answer is of no use for other reads
   * @throws IllegalStateException if this is a client of a named application, of one partition or
   *     of a group, which have no views
   */
  public <V> CompletionStage<ReadResult<ViewPage<V>>> find(
      RaftView<V> view, Search search, Duration within) {
    return views().find(view, search, false, checked(within));
  }

  /**
   * Searches a view as {@link #find(RaftView, Search)} does, but may miss any number of recent
   * writes, also erasures. It costs one read, and works while other partitions are unavailable,
   * once this process has compared its function with the view. It is still rejected while the view
   * is being built, has stopped, or has another function.
   *
   * @param view a view that the nodes were started with
   * @param search selects the terms and the page
   * @param <V> the type of the rows
   * @return the page, or a rejection
   */
  public <V> CompletionStage<ReadResult<ViewPage<V>>> findStale(RaftView<V> view, Search search) {
    return views().find(view, search, true, host.deadline());
  }

  private Views views() {
    if (views == null) {
      throw new IllegalStateException(
          "views cover the main application of a cluster, so search them with its client, and not"
              + " with that of a named application, a partition or a group");
    }
    return views.get();
  }

  /**
   * Tells whether a restore or a recovery has made the cluster. Each of them gives the cluster a
   * new id, so store this id beside data that you derive from the cluster, and compare it later.
   *
   * @return the cluster's id if so. Empty otherwise, and until this client has reached its cluster
   */
  public Optional<String> restoredClusterId() {
    return host.restoredCluster();
  }

  /**
   * Tells whether a cluster that this one has replaced may have run at a time. Ask after an answer.
   *
   * @param millis a time of the wall clock
   * @return false also if neither a restore nor a recovery has made the cluster
   */
  public boolean mayHaveBegunAfter(long millis) {
    return plain().logs(false).hold().mayHaveBegunAfter(millis);
  }

  /**
   * Tells whether the cluster {@linkplain RaftCluster#isHeld is held}.
   *
   * @return false also while the client does not know its cluster
   */
  public boolean isHeld() {
    return plain().logs(false).hold().holdsWork();
  }

  ActorSystem<?> system() {
    return system;
  }

  Duration deadline() {
    return host.deadline();
  }

  RequestKeys<C, Q> keys() {
    return plain.keys();
  }

  PlainRequests<C, Q, R> plain() {
    return plain;
  }

  ExactlyOnceRequests<C, R> hosted() {
    return hosted;
  }

  static Duration checked(Duration within) {
    if (within.isZero() || within.isNegative()) {
      throw new IllegalArgumentException("deadline " + within + " must be more than zero");
    }
    return within.compareTo(LONGEST) > 0 ? LONGEST : within;
  }
}
