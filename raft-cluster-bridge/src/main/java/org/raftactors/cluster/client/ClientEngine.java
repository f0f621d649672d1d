package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.settings.ClientSettings;
import org.raftactors.cluster.settings.ExactlyOnceSettings;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.log.Payload;
import org.raftactors.monitoring.KeyTraffic;
import org.raftactors.remoting.LargeMessages;

/** A client in terms of bytes. Used by many threads; each stage that it returns completes. */
public final class ClientEngine {

  private final ClientEnvironment environment;
  private final Routing routing;
  private final PendingRead.Client reading;

  /** Null without a linger. */
  private final @Nullable RoundSender rounds;

  private final ClientCounters counters;
  private final KeyTraffic traffic;
  private final Set<PendingRead> reads = ConcurrentHashMap.newKeySet();
  private final Admission admission;
  private final ExactlyOnceSettings exactlyOnce;

  /** Held weakly, since sessions are dropped without a word. The timer of an open call holds it. */
  private final Set<HostedSender> senders =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private volatile boolean closed;

  /**
   * Makes a client.
   *
   * @param maxRequestBytes the largest command or query that a partition accepts
   */
  public ClientEngine(
      ActorSystem<?> system, ClientSettings settings, Routes routes, int maxRequestBytes) {
    this.environment =
        new ClientEnvironment(
            settings,
            routes,
            maxRequestBytes,
            BatchReplies.get(system),
            LargeMessages.get(system),
            new Inbox(system.executionContext()),
            system.scheduler(),
            system.executionContext(),
            System.nanoTime());
    this.exactlyOnce = ExactlyOnceSettings.read(system.settings().config());
    this.routing = new Routing(environment);
    this.reading = new PendingRead.Client(environment, routing, new LeaseHolders(environment));
    this.rounds = settings.linger().isZero() ? null : new RoundSender(environment, routing);
    this.traffic = KeyTraffic.get(system);
    this.counters = ClientCounters.get(system);
    this.admission =
        new Admission(settings.maxInFlight(), settings.maxInFlightBytes(), environment::now);
    counters.watch(admission.underWay());
  }

  /**
   * Proposes a command. The stage never fails.
   *
   * @param keys the key space, as far as the node knows it
   * @param position of its key there
   */
  public CompletionStage<ProposalResult<byte[]>> propose(
      KeySpace keys, long position, byte[] command, Duration deadline) {
    traffic.saw(position);
    Optional<ProposalResult<byte[]>> rejection = rejection(command.length);
    if (rejection.isPresent()) {
      return CompletableFuture.completedFuture(counted(null, rejection.get()));
    }
    return propose(
        new PendingProposal(
            keys, position, Payload.of(command), environment.now() + deadline.toNanos()));
  }

  /** Proposes a command to a partition, whatever its keys are. The stage never fails. */
  public CompletionStage<ProposalResult<byte[]>> propose(
      PartitionId partition, byte[] command, Duration deadline) {
    Optional<ProposalResult<byte[]>> rejection = rejection(command.length);
    return rejection.isPresent()
        ? CompletableFuture.completedFuture(counted(partition, rejection.get()))
        : propose(
            new PendingProposal(
                partition, Payload.of(command), environment.now() + deadline.toNanos()));
  }

  /** Refuses a proposal if none has room, so that a flood is not encoded in vain. */
  public <R> Optional<ProposalResult<R>> refusalWhileFull() {
    if (closed || admission.hasRoom(0)) {
      return Optional.empty();
    }
    ProposalResult<R> refusal =
        new ProposalResult.Rejected<>(
            RejectReason.OVERLOADED, Optional.empty(), admission.retryAfter());
    counters.count(refusal);
    return Optional.of(refusal);
  }

  private Optional<ProposalResult<byte[]>> rejection(int bytes) {
    return refusal(bytes)
        .map(reason -> new ProposalResult.Rejected<>(reason, Optional.empty(), retryAfter(reason)));
  }

  private CompletionStage<ProposalResult<byte[]>> propose(PendingProposal proposal) {
    if (rounds == null) {
      routing.propose(proposal);
    } else {
      rounds.propose(proposal);
    }
    return proposal.answer.thenApply(
        result -> {
          if (rounds != null) {
            rounds.answered(proposal);
          }
          admission.release(proposal.command.length());
          return counted(proposal.partition, result);
        });
  }

  private ProposalResult<byte[]> counted(
      @Nullable PartitionId partition, ProposalResult<byte[]> result) {
    if (!ClusterMap.SYSTEM.equals(partition)) {
      counters.count(result);
    }
    return result;
  }

  private ReadResult<byte[]> counted(@Nullable PartitionId partition, ReadResult<byte[]> result) {
    if (!ClusterMap.SYSTEM.equals(partition)) {
      counters.count(result);
    }
    return result;
  }

  /** Settings of hosted requests. */
  public ExactlyOnceSettings exactlyOnce() {
    return exactlyOnce;
  }

  /** Makes the sender of a session, or one for requests that carry their own ids. */
  public HostedSender sender(HostedGate gate, boolean session) {
    HostedSender sender =
        new HostedSender(environment, traffic, gate, session, exactlyOnce.sessionTimeToLive());
    senders.add(sender); // if a close has missed it, nothing is admitted any more
    return sender;
  }

  /**
   * Sends a hosted request until it is answered. The stage never fails.
   *
   * @param entry makes the entry, and does not throw
   * @param bytes size of its commands
   */
  public CompletionStage<HostedEnd> submit(
      HostedSender sender,
      HostedScope scope,
      Function<KeySpace, HostedEntry> entry,
      int bytes,
      Duration deadline) {
    Optional<ProposalResult<byte[]>> rejection = rejection(bytes);
    if (rejection.isPresent()) {
      return CompletableFuture.completedFuture(
          new HostedEnd.Unanswered(counted(null, rejection.get())));
    }
    CompletableFuture<HostedEnd> answer = new CompletableFuture<>();
    sender.submit(
        new HostedCall(
            scope,
            entry,
            environment.now() + deadline.toNanos(),
            end -> {
              admission.release(bytes);
              counters.count(end);
              answer.complete(end);
            }));
    return answer;
  }

  /** Reads from the owner of a key. The stage never fails. */
  public CompletionStage<ReadResult<byte[]>> read(
      KeySpace keys, long position, byte[] query, ReadLevel level, Duration deadline) {
    traffic.saw(position);
    return read(new PendingRead(reading, keys, position, null, query, level, deadline));
  }

  /** Reads from a partition, whatever its keys are or become. The stage never fails. */
  public CompletionStage<ReadResult<byte[]>> read(
      MappedPartition partition, byte[] query, ReadLevel level, Duration deadline) {
    return read(
        new PendingRead(reading, Addressed.NO_KEYS, 0, partition.id(), query, level, deadline));
  }

  private CompletionStage<ReadResult<byte[]>> read(PendingRead read) {
    Optional<RejectReason> refusal = refusal(read.query.length());
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(
          counted(
              read.partition,
              new ReadResult.Rejected<>(
                  refusal.get(), Optional.empty(), retryAfter(refusal.get()))));
    }
    reads.add(read);
    CompletionStage<ReadResult<byte[]>> answer =
        read.answer.thenApply(
            result -> {
              reads.remove(read);
              admission.release(read.query.length());
              return counted(read.partition, result);
            });
    read.follow().run();
    if (closed) {
      reads.forEach(ClientEngine::abandon);
    }
    return answer;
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
  }

  /** Answers everything that is under way: the node stops. */
  public void close() {
    closed = true;
    routing.close();
    List.copyOf(senders).forEach(HostedSender::stop);
    if (rounds != null) {
      rounds.close();
    }
    reads.forEach(ClientEngine::abandon);
  }

  private static void abandon(PendingRead read) {
    read.answer.complete(PendingRead.UNAVAILABLE);
  }

  /** Admits a request, or says why not. */
  private Optional<RejectReason> refusal(int bytes) {
    if (closed) {
      return Optional.of(RejectReason.UNAVAILABLE);
    }
    if (bytes > environment.maxRequestBytes()) {
      return Optional.of(RejectReason.TOO_LARGE);
    }
    if (environment.large().exceedsFrame(bytes)) {
      Optional<RejectReason> refusal = environment.routes().refusalOfParts();
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return admission.admit(bytes) ? Optional.empty() : Optional.of(RejectReason.OVERLOADED);
  }

  private Duration retryAfter(RejectReason reason) {
    return reason == RejectReason.OVERLOADED ? admission.retryAfter() : Duration.ZERO;
  }
}
