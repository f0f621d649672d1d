package org.raftactors.cluster.internal.client;

import static org.raftactors.cluster.internal.client.ClientCounters.AT_ONCE;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.internal.client.once.ExactlyOnceCall;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;
import org.raftactors.cluster.internal.client.once.Until;
import org.raftactors.cluster.internal.client.plain.PendingProposal;
import org.raftactors.cluster.internal.client.plain.RoundSender;
import org.raftactors.cluster.internal.client.plain.Routing;
import org.raftactors.cluster.internal.client.read.LeaseHolders;
import org.raftactors.cluster.internal.client.read.OwnReplicas;
import org.raftactors.cluster.internal.client.read.PendingRead;
import org.raftactors.cluster.internal.client.read.ReadLink;
import org.raftactors.cluster.internal.client.routing.Addressed;
import org.raftactors.cluster.internal.client.routing.BatchReplies;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Inbox;
import org.raftactors.cluster.internal.client.routing.KnownLeaders;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.client.routing.StandIns;
import org.raftactors.cluster.internal.client.routing.WriteLinks;
import org.raftactors.cluster.internal.client.waiting.Question;
import org.raftactors.cluster.internal.client.waiting.WaitingReads;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.cluster.internal.support.settings.ExactlyOnceSettings;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.KeyTraffic;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.process.ThreadContext;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.KeySpace;

/**
 * A client in terms of bytes. Used by many threads; each stage that it returns completes.
 *
 * <p>It owns the known leaders and the pending retries, which run on {@code
 * raft-actors.client-dispatcher}. Nothing is durable.
 */
public final class ClientEngine {

  private static final ReadResult<byte[]> CALLER_GONE = Rejections.NO_ANSWER.asReadResult();

  private final ActorSystem<?> system;
  private final ClientEnvironment environment;
  private final Tracing tracing;
  private final Routing routing;
  private final PendingRead.Client reading;

  /** Null without a linger. */
  private final @Nullable RoundSender rounds;

  private final ClientCounters counters;
  private final LongConsumer traffic;
  private final Set<PendingRead> reads;
  private final List<Runnable> mapListeners;
  private final Rejections rejections;
  private final Admission admission;
  private final WaitingReads waits;
  private final ExactlyOnceSettings exactlyOnce;

  /** Held weakly, since sessions are dropped without a word. The timer of an open call holds it. */
  private final Set<ExactlyOnceSender> senders;

  /** This engine, or the engine whose {@link #internal} view it is. They are closed together. */
  private final ClientEngine origin;

  /** Is set on a thread while it runs {@link #watchingWrites}. */
  private final ThreadLocal<@Nullable Consumer<Token>> writeWatcher;

  private volatile boolean closed;
  private volatile RejectCause closedFor = RejectCause.NODE_STOPPED;

  /**
   * Makes a client.
   *
   * @param maxRequestBytes the largest command or query that a partition accepts
   */
  public ClientEngine(
      ActorSystem<?> system, ClientSettings settings, Routes routes, int maxRequestBytes) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    this.origin = this;
    this.writeWatcher = new ThreadLocal<>();
    this.system = system;
    this.tracing = Tracing.get(system);
    this.mapListeners = new CopyOnWriteArrayList<>();
    this.rejections = new Rejections();
    this.environment =
        new ClientEnvironment(
            settings,
            routes,
            new StandIns(routes, process::nanoTime),
            new KnownLeaders(),
            maxRequestBytes,
            BatchReplies.get(system),
            LargeMessages.get(system),
            new WriteLinks(system, settings.suspectAfter()),
            ClientLinks.get(system),
            ClientLinks.get(system).leaderNews(),
            new Inbox(OwnActors.ofClients(system)),
            system.scheduler(),
            OwnActors.ofClients(system),
            process,
            process.nanoTime(),
            TestClock.of(system));
    this.reads = process.newConcurrentSet();
    this.senders = process.newWeakSet();
    this.exactlyOnce = ExactlyOnceSettings.read(system.settings().config());
    this.routing = new Routing(environment);
    this.reading =
        new PendingRead.Client(
            environment,
            routing,
            new LeaseHolders(environment),
            new OwnReplicas(environment),
            new ReadLink.Table(settings.readAttemptTimeout().toNanos()));
    this.rounds = settings.linger().isZero() ? null : new RoundSender(environment, routing);
    this.traffic = routes.hasClusterKeys() ? KeyTraffic.get(system)::saw : position -> {};
    this.counters = ClientCounters.get(system);
    this.admission =
        new Admission(
            settings.maxInFlight(),
            settings.maxInFlightBytes(),
            MemoryPlan.share(system, HeapUse.CLIENT),
            environment::now,
            rejections::log);
    counters.watch(admission.underWay());
    this.waits =
        new WaitingReads(environment, this::readForWaits, MemoryPlan.share(system, HeapUse.WAITS));
  }

  private ClientEngine(ClientEngine origin) {
    this.origin = origin;
    this.writeWatcher = origin.writeWatcher;
    this.system = origin.system;
    this.tracing = origin.tracing;
    this.environment = origin.environment;
    this.routing = origin.routing;
    this.reading = origin.reading;
    this.rounds = origin.rounds;
    this.counters = origin.counters;
    this.traffic = origin.traffic;
    this.reads = origin.reads;
    this.mapListeners = origin.mapListeners;
    this.rejections = origin.rejections;
    this.admission = origin.admission;
    this.waits = origin.waits;
    this.exactlyOnce = origin.exactlyOnce;
    this.senders = origin.senders;
  }

  /** Returns a view for the library's own requests, which differs only in how they are counted. */
  public ClientEngine internal() {
    return new ClientEngine(origin);
  }

  /** Returns the context in which a new request is decoded and its stage completes. */
  private ThreadContext ofAnswer() {
    return origin == this ? tracing.ofCaller() : tracing.ofNoRequest();
  }

  /** Proposes a command to the owner of a key. The stage never fails. */
  public CompletionStage<ProposalResult<byte[]>> propose(
      KeySpace keys, long position, byte[] command, Duration deadline) {
    return propose(keys, position, command, null, deadline, Function.identity());
  }

  /** Proposes a command to a partition. The stage never fails. */
  public CompletionStage<ProposalResult<byte[]>> propose(
      PartitionId partition, byte[] command, Duration deadline) {
    return propose(partition, command, null, deadline, Function.identity());
  }

  /**
   * Proposes a command.
   *
   * @param keys the key space, as far as the node knows it
   * @param position of its key there
   * @param decoder turns the outcome into the value of the stage, which fails only if this throws
   */
  public <T> CompletionStage<T> propose(
      KeySpace keys,
      long position,
      byte[] command,
      @Nullable Trace trace,
      Duration deadline,
      Function<ProposalResult<byte[]>, T> decoder) {
    traffic.accept(position);
    return propose(keys, position, null, command, trace, deadline, decoder);
  }

  /** Proposes a command to a partition, whatever its keys are. */
  public <T> CompletionStage<T> propose(
      PartitionId partition,
      byte[] command,
      @Nullable Trace trace,
      Duration deadline,
      Function<ProposalResult<byte[]>, T> decoder) {
    return propose(Addressed.NO_KEYS, 0, partition, command, trace, deadline, decoder);
  }

  private <T> CompletionStage<T> propose(
      KeySpace keys,
      long position,
      @Nullable PartitionId partition,
      byte[] command,
      @Nullable Trace trace,
      Duration deadline,
      Function<ProposalResult<byte[]>, T> decoder) {
    PartitionId owner = partition == null ? ownerOf(position) : partition;
    Payload payload = Payload.of(command);
    long now = environment.now();
    Rejection refusal = admit(owner, command.length, RejectCause.COMMAND_TOO_LARGE);
    if (refusal != null) {
      return CompletableFuture.completedFuture(
              counted(owner, refusal.<byte[]>asProposalResult(), AT_ONCE))
          .thenApply(decoder);
    }
    CompletableFuture<T> stage = new CompletableFuture<>();
    var proposal =
        new Proposal<>(keys, position, partition, payload, now, deadline, owner, decoder, stage);
    proposal.trace = trace;
    if (rounds == null) {
      routing.propose(proposal);
    } else {
      rounds.propose(proposal, owner, now);
    }
    return watched(stage);
  }

  /**
   * Runs some work, and reports the token of each write that its thread commits with this client.
   */
  public <T> T watchingWrites(Consumer<Token> watcher, Callable<T> work) throws Exception {
    writeWatcher.set(watcher);
    try {
      return work.call();
    } finally {
      writeWatcher.remove();
    }
  }

  private <T> CompletionStage<T> watched(CompletionStage<T> write) {
    Consumer<Token> watcher = writeWatcher.get();
    if (watcher != null) {
      var unused =
          write.thenAccept(
              outcome -> {
                if (outcome instanceof ProposalResult.Committed<?> committed) {
                  watcher.accept(committed.token());
                }
              });
    }
    return write;
  }

  /**
   * An admitted proposal. It completes its caller's stage itself, since each further stage costs.
   */
  private final class Proposal<T> extends PendingProposal {
    private final long began;
    private final PartitionId owner;
    private final Function<ProposalResult<byte[]>, T> decoder;
    private final ThreadContext context = ofAnswer();

    /** Null after the delivery, because a batch keeps its proposals until its last answer. */
    private @Nullable CompletableFuture<T> stage;

    Proposal(
        KeySpace keys,
        long position,
        @Nullable PartitionId partition,
        Payload command,
        long began,
        Duration deadline,
        PartitionId owner,
        Function<ProposalResult<byte[]>, T> decoder,
        CompletableFuture<T> stage) {
      super(keys, position, partition, command, began + deadline.toNanos());
      this.began = began;
      this.owner = owner;
      this.decoder = decoder;
      this.stage = stage;
    }

    @Override
    protected void deliver(ProposalResult<byte[]> result) {
      CompletableFuture<T> waiting = Objects.requireNonNull(stage);
      stage = null;
      Runnable leave = context.enter();
      try {
        if (rounds != null) {
          rounds.answered(this);
        }
        long nanos = release(owner, command.length(), result) - began;
        waiting.complete(decoded(owner, result, nanos, decoder));
      } catch (Throwable e) { // The stage fails as it would in thenApply.
        waiting.completeExceptionally(
            e instanceof CompletionException ? e : new CompletionException(e));
      } finally {
        leave.run();
      }
    }
  }

  /** The partition that has a key's position at present. */
  public PartitionId ownerOf(long position) {
    return environment.routes().map().partitions().at(position).id();
  }

  /** Refuses a proposal if none has room, so that a flood is not encoded in vain. */
  public <R> Optional<ProposalResult<R>> refusalWhileFull(PartitionId partition) {
    if (origin.closed || admission.hasRoom(partition, 0)) {
      return Optional.empty();
    }
    ProposalResult<R> refusal = admission.refusal(partition).asProposalResult();
    return Optional.of(counted(partition, refusal, AT_ONCE));
  }

  /** Decodes an outcome before it is counted, because an unreadable answer is no success. */
  private <O, T> T decoded(PartitionId owner, O outcome, long nanos, Function<O, T> decoder) {
    T value;
    try {
      value = decoder.apply(outcome);
    } catch (Throwable e) {
      counted(owner, ClientCounters.unreadable(outcome), nanos);
      throw e;
    }
    counted(owner, outcome, nanos);
    return value;
  }

  private <T> T counted(PartitionId partition, T outcome, long nanos) {
    counters.count(outcome, nanos, origin != this || ClusterMap.SYSTEM.equals(partition));
    return outcome;
  }

  /** Returns the actor system in which this client runs. */
  public ActorSystem<?> system() {
    return system;
  }

  /** Returns the environment of the process in which this client runs. */
  public ProcessEnvironment process() {
    return environment.process();
  }

  /** Settings of exactly-once requests. */
  public ExactlyOnceSettings exactlyOnce() {
    return exactlyOnce;
  }

  /** Makes the sender of a session, or one for requests that carry their own ids. */
  public ExactlyOnceSender sender(boolean session) {
    Duration life = exactlyOnce.sessionTimeToLive();
    ExactlyOnceSender sender = new ExactlyOnceSender(environment, traffic, session, life);
    senders.add(sender); // if a close has missed it, nothing is admitted any more
    return sender;
  }

  /** Sends an exactly-once request whose end the client chooses. */
  public <T> CompletionStage<T> submit(
      ExactlyOnceSender sender,
      ExactlyOnceScope scope,
      Function<KeySpace, ExactlyOnceEntry> entry,
      int bytes,
      Duration deadline,
      Function<ExactlyOnceEnd, T> decoder) {
    return submit(sender, scope, entry, bytes, deadline, new Until(), decoder);
  }

  /**
   * Sends an exactly-once request until it is answered. The stage fails only if the decoder throws.
   *
   * @param entry makes the entry, and does not throw
   * @param bytes size of its commands
   */
  public <T> CompletionStage<T> submit(
      ExactlyOnceSender sender,
      ExactlyOnceScope scope,
      Function<KeySpace, ExactlyOnceEntry> entry,
      int bytes,
      Duration deadline,
      Until until,
      Function<ExactlyOnceEnd, T> decoder) {
    KeySpace present = new KeySpace(environment.routes().map().initialPartitions());
    ExactlyOnceEntry made = entry.apply(present);
    PartitionId owner = scope.partition() != null ? scope.partition() : ownerOf(made.position());
    Rejection refusal = admit(owner, bytes, RejectCause.COMMAND_TOO_LARGE);
    if (refusal != null) {
      return CompletableFuture.completedFuture(
              new ExactlyOnceEnd.Unanswered(counted(owner, refusal.asProposalResult(), AT_ONCE)))
          .thenApply(decoder);
    }
    long began = environment.now();
    ThreadContext context = ofAnswer();
    CompletableFuture<ExactlyOnceEnd> answer = new CompletableFuture<>();
    CompletionStage<T> stage =
        answer.thenApply(
            end -> {
              Object outcome = end instanceof ExactlyOnceEnd.Unanswered no ? no.result() : end;
              return decoded(owner, end, release(owner, bytes, outcome) - began, decoder);
            });
    sender.submit(
        new ExactlyOnceCall(
            scope,
            keys -> keys.equals(present) ? made : entry.apply(keys),
            began + deadline.toNanos(),
            until,
            end -> context.run(() -> answer.complete(end))));
    // A caller's cancel must not skip the release.
    return watched(stage).thenApply(Function.identity());
  }

  /** Reads from the owner of a key. The stage never fails. */
  public CompletionStage<ReadResult<byte[]>> read(
      KeySpace keys, long position, byte[] query, ReadLevel level, Duration deadline) {
    traffic.accept(position);
    var read = new PendingRead(reading, keys, position, null, query, level, deadline);
    return read(ownerOf(position), read, Function.identity());
  }

  /** Reads from the owner of a key. The stage fails only if the codec throws. */
  public <R> CompletionStage<ReadResult<R>> read(
      KeySpace keys,
      long position,
      byte[] query,
      ReadLevel level,
      Duration deadline,
      ResultDecoding<R> results) {
    traffic.accept(position);
    var read = new PendingRead(reading, keys, position, null, query, level, deadline);
    read.results = results.codec();
    return read(ownerOf(position), read, results::decoded);
  }

  /** Reads from a partition, as long as it has the given range. The stage never fails. */
  public CompletionStage<ReadResult<byte[]>> read(
      MappedPartition partition, byte[] query, ReadLevel level, Duration deadline) {
    var read = new PendingRead(reading, Addressed.NO_KEYS, 0, partition, query, level, deadline);
    return read(partition.id(), read, Function.identity());
  }

  /** Reads from a partition. The stage fails only if the codec throws. */
  public <R> CompletionStage<ReadResult<R>> read(
      MappedPartition partition,
      byte[] query,
      ReadLevel level,
      Duration deadline,
      ResultDecoding<R> results) {
    var read = new PendingRead(reading, Addressed.NO_KEYS, 0, partition, query, level, deadline);
    read.results = results.codec();
    return read(partition.id(), read, results::decoded);
  }

  private <T> CompletionStage<T> read(
      PartitionId owner, PendingRead read, Function<ReadResult<byte[]>, T> decoder) {
    int bytes = read.query.length();
    // The library's own queries continue after a stored key, which may be as long as a command.
    boolean isOwn = Packet.isQuery(read.query.bytes(), read.query.offset(), bytes);
    var share = new Admission.Reads(owner);
    Rejection refusal = admit(owner, share, bytes, isOwn ? null : RejectCause.QUERY_TOO_LARGE);
    if (refusal != null) {
      return CompletableFuture.completedFuture(
          decoded(owner, refusal.asReadResult(), AT_ONCE, decoder));
    }
    long began = environment.now();
    return start(
        read,
        ofAnswer(),
        result -> decoded(owner, result, release(owner, share, bytes, result) - began, decoder));
  }

  private <T> CompletionStage<T> start(
      PendingRead read, ThreadContext context, Function<ReadResult<byte[]>, T> end) {
    reads.add(read);
    CompletableFuture<ReadResult<byte[]>> ended = new CompletableFuture<>();
    CompletionStage<T> answer = ended.thenApply(end);
    var unused =
        read.answer.thenAccept(
            result -> {
              reads.remove(read);
              read.ended();
              context.run(() -> ended.complete(result));
            });
    read.follow().run();
    if (origin.closed) {
      reads.forEach(ClientEngine::abandon);
    }
    // A caller's cancel ends the attempts, and must not skip the release.
    CompletionStage<T> stage = answer.thenApply(Function.identity());
    var unusedIfGone = stage.whenComplete((any, failure) -> read.answer.complete(CALLER_GONE));
    return stage;
  }

  /** Tells whether a request is under way. A wait counts only while it reads. */
  public boolean hasOpenRequests() {
    return admission.underWay().get() > 0 || !reads.isEmpty();
  }

  /** Returns the reads that wait for a condition. */
  public WaitingReads waits() {
    return waits;
  }

  /** These reads need no admission, because the waits bound them. */
  private CompletionStage<ReadResult<byte[]>> readForWaits(Question question) {
    KeySpace keys = new KeySpace(environment.routes().map().initialPartitions());
    long position = keys.position(question.key());
    MappedPartition named = question.named();
    PartitionId owner = named == null ? ownerOf(position) : named.id();
    byte[] query = question.query().array();
    Rejection refusal = refusal(owner, query.length, RejectCause.QUERY_TOO_LARGE);
    if (refusal != null) {
      return CompletableFuture.completedFuture(counted(owner, refusal.asReadResult(), AT_ONCE));
    }
    Duration deadline = environment.settings().deadline();
    var read =
        new PendingRead(reading, keys, position, named, query, ReadLevel.LINEARIZABLE, deadline);
    long began = environment.now();
    return start(
        read,
        tracing.ofNoRequest(),
        result -> {
          if (result instanceof Rejection rejection) {
            log(owner, rejection);
          }
          return counted(owner, result, environment.now() - began);
        });
  }

  /** Returns the size of the largest command or query that a partition accepts. */
  public int maxRequestBytes() {
    return environment.maxRequestBytes();
  }

  /**
   * Logs and counts the rejection of a write that was not encoded.
   *
   * @param partition null if the key selects the partition
   */
  public <T> CompletionStage<ProposalResult<T>> rejectWrite(
      @Nullable PartitionId partition, String key, RequestLimits.Exceeded limit) {
    KeySpace present = new KeySpace(environment.routes().map().initialPartitions());
    PartitionId owner = partition != null ? partition : ownerOf(present.position(key));
    log(owner, limit.rejection);
    return CompletableFuture.completedFuture(
        ResultDecoding.withoutResult(counted(owner, limit.rejection, AT_ONCE)));
  }

  /** Logs and counts the rejection of a read that was not encoded. */
  public <T> CompletionStage<T> rejectRead(
      PartitionId owner, RequestLimits.Exceeded limit, Function<ReadResult<byte[]>, T> decoder) {
    log(owner, limit.rejection);
    return CompletableFuture.completedFuture(
        decoded(owner, limit.rejection.asReadResult(), AT_ONCE, decoder));
  }

  /**
   * Sends requests that wait to their new owners at once, and forgets partitions that are gone.
   * Without this call, each request finds the new map with its next attempt.
   */
  public void mapChanged() {
    Inbox inbox = environment.inbox();
    inbox.put(() -> routing::follow);
    List.copyOf(senders).forEach(sender -> inbox.put(sender::follow));
    reads.forEach(read -> inbox.put(read::follow));
    reading.holders().follow(environment.routes().map());
    reading.own().follow(environment.routes().map());
    environment.standIns().follow(environment.routes().map());
    environment.leaders().follow(environment.routes().map());
    waits.mapChanged();
    mapListeners.forEach(Runnable::run);
  }

  /** Calls a listener, which must not block, after each change of the map. Returns its removal. */
  public Runnable watchMap(Runnable listener) {
    mapListeners.add(listener);
    return () -> mapListeners.remove(listener);
  }

  /** Tells whether this client knows its cluster, and the partitions of its application. */
  public boolean isStarted() {
    return environment.routes().isStarted();
  }

  /** Answers everything that is under way: the node stops. */
  public void close() {
    origin.closed = true;
    routing.close();
    waits.close(origin.closedFor);
    List.copyOf(senders).forEach(ExactlyOnceSender::stop);
    if (rounds != null) {
      rounds.close();
    }
    reads.forEach(ClientEngine::abandon);
  }

  /** Closes this client, and rejects later requests with another cause than a stopped node. */
  public void close(RejectCause cause) {
    origin.closedFor = cause;
    close();
  }

  private static void abandon(PendingRead read) {
    read.answer.complete(Rejections.NODE_STOPPED.asReadResult());
  }

  /**
   * Admits a request, which must be released later.
   *
   * @param owner the partition whose share it counts for, also if its key moves meanwhile
   * @param tooLarge the cause if it is too large; null if it may exceed the largest command
   * @return null if it is admitted, and its rejection otherwise
   */
  private @Nullable Rejection admit(PartitionId owner, int bytes, @Nullable RejectCause tooLarge) {
    return admit(owner, owner, bytes, tooLarge);
  }

  private @Nullable Rejection admit(
      PartitionId owner, Object share, int bytes, @Nullable RejectCause tooLarge) {
    Rejection refusal = refusal(owner, bytes, tooLarge);
    if (refusal == null && !admission.admit(share, bytes)) {
      return admission.refusal(share);
    }
    TestClock.noteChange(environment.testClock());
    return refusal;
  }

  /** Returns null, or the rejection of a request that cannot be sent however much room there is. */
  private @Nullable Rejection refusal(
      PartitionId owner, int bytes, @Nullable RejectCause tooLarge) {
    Rejection refusal = null;
    if (origin.closed) {
      refusal = Rejections.of(origin.closedFor);
    } else if (isTooEarly()) {
      refusal =
          ProposalResult.Rejected.of(
              RejectCause.NODE_NOT_STARTED,
              EarlyRequests.ADVICE.get(),
              Optional.empty(),
              Duration.ZERO);
    } else if (tooLarge != null && bytes > environment.maxRequestBytes()) {
      refusal = Rejections.tooLarge(tooLarge, bytes + " bytes", environment.maxRequestBytes());
    }
    if (refusal != null) {
      log(owner, refusal);
    }
    return refusal;
  }

  private boolean isTooEarly() {
    return !environment.routes().isStarted()
        && EarlyRequests.ADVICE.get() != null
        && environment.routes().whyNotStarted().equals(RejectCause.NODE_NOT_STARTED);
  }

  /** Returns the time of the release. */
  private long release(PartitionId owner, int bytes, Object outcome) {
    return release(owner, owner, bytes, outcome);
  }

  private long release(PartitionId owner, Object share, int bytes, Object outcome) {
    long now = admission.release(share, bytes);
    if (outcome instanceof Rejection rejection) {
      log(owner, rejection);
    }
    return now;
  }

  /** The node's own requests to the system partition are reported by those who make them. */
  private void log(PartitionId owner, Rejection rejection) {
    if (!ClusterMap.SYSTEM.equals(owner)) {
      rejections.log(rejection);
    }
  }
}
