package org.raftactors.cluster;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.BackgroundRequest;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.RequestKeys;
import org.raftactors.cluster.internal.client.RequestLimits;
import org.raftactors.cluster.internal.client.ResultDecoding;
import org.raftactors.cluster.internal.client.projection.ClientLogs;
import org.raftactors.cluster.internal.client.waiting.Question;
import org.raftactors.cluster.internal.client.waiting.WaitingReads;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Sends reads, and the proposals that need no session or id, and decodes their results. Arguments
 * are checked and encoded on the calling thread. Used by many threads.
 */
final class PlainRequests<C, Q, R> {
  private final ClientHost host;
  private final ClientEngine engine;
  private final Tracing tracing;
  private final Codecs<C, Q, R> codecs;
  private final ValueCheck check;
  private final ValueCheck checkOfQueries;
  private final ResultDecoding<R> results;
  private final Function<ProposalResult<byte[]>, ProposalResult<R>> outcomes;
  private final RequestKeys<C, Q> keys;

  /** The partition that gets all requests; null if their keys select the partition. */
  private final @Nullable MappedPartition named;

  PlainRequests(ClientHost host, ClientEngine engine, Codecs<C, Q, R> codecs, ValueCheck check) {
    this(host, engine, codecs, check, check, null);
  }

  private PlainRequests(
      ClientHost host,
      ClientEngine engine,
      Codecs<C, Q, R> codecs,
      ValueCheck check,
      ValueCheck checkOfQueries,
      @Nullable MappedPartition named) {
    this.host = host;
    this.engine = engine;
    this.tracing = Tracing.get(engine.system());
    this.codecs = codecs;
    this.check = check;
    this.checkOfQueries = checkOfQueries;
    this.results = new ResultDecoding<>(codecs.result());
    this.outcomes = results::decoded;
    this.keys = new RequestKeys<>(codecs, named != null || !host.needsKeys());
    this.named = named;
  }

  /** Returns the logs of the partitions that these requests can reach. */
  ClientLogs logs(boolean ofRows) {
    return new ClientLogs(host, engine, Optional.ofNullable(named), ofRows);
  }

  boolean isForOnePartition() {
    return named != null;
  }

  Codecs<C, Q, R> codecs() {
    return codecs;
  }

  /** Returns a view whose requests all go to a partition that was created by name. */
  PlainRequests<C, Q, R> forPartition(PartitionId partition) {
    MappedPartition found = find(partition);
    if (found.name().isEmpty()) {
      throw new IllegalArgumentException(
          "partition " + partition + " has no name: commands reach it by their keys only");
    }
    return new PlainRequests<>(host, engine, codecs, check, checkOfQueries, found);
  }

  PlainRequests<C, Q, R> internal() {
    // These requests pass on what was accepted earlier, perhaps with higher limits.
    return new PlainRequests<>(
        host, engine.internal(), codecs, ValueCheck.REFUSE, checkOfQueries, named);
  }

  RequestKeys<C, Q> keys() {
    return keys;
  }

  CompletionStage<ProposalResult<R>> propose(String key, C command, Duration within) {
    RequestKeys.checkCommand(codecs, command, key, List.of());
    KeySpace space = host.keys();
    long position = named != null ? 0 : space.position(key);
    ClientEngine counting = engineFor(command);
    Optional<ProposalResult<R>> refusal =
        counting.refusalWhileFull(named != null ? named.id() : engine.ownerOf(position));
    if (refusal.isPresent()) {
      return CompletableFuture.completedFuture(refusal.get());
    }
    byte[] bytes;
    try {
      bytes = tracing.withClassLoader(() -> encoded(key, command));
    } catch (RequestLimits.Exceeded e) {
      return counting.rejectWrite(named == null ? null : named.id(), key, e);
    }
    Duration deadline = RaftClient.checked(within);
    Tracing.Span span = tracing.request(command);
    return span.endWith(
        named != null
            ? counting.propose(named.id(), bytes, span.trace(), deadline, outcomes)
            : counting.propose(space, position, bytes, span.trace(), deadline, outcomes));
  }

  private byte[] encoded(String key, C command) {
    RequestLimits.checkKey(check, key);
    byte[] bytes =
        RequestLimits.encodeCommand(check, codecs.command(), command, 0, engine.maxRequestBytes());
    host.check(command, bytes);
    return bytes;
  }

  private ClientEngine engineFor(@Nullable Object request) {
    return request instanceof BackgroundRequest ? engine.internal() : engine;
  }

  CompletionStage<ReadResult<R>> read(String key, Q query, ReadLevel level, Duration within) {
    keys.checkQuery(query, key);
    host.checkApplication();
    if (named != null) {
      return read(named, query, level, within);
    }
    KeySpace space = host.keys();
    long position = space.position(key);
    try {
      return engineFor(query)
          .read(space, position, encoded(query), level, RaftClient.checked(within), results);
    } catch (RequestLimits.Exceeded e) {
      return engineFor(query).rejectRead(engine.ownerOf(position), e, results::decoded);
    }
  }

  CompletionStage<ReadResult<R>> read(
      PartitionId partition, Q query, ReadLevel level, Duration within) {
    MappedPartition found = find(partition);
    host.checkApplication();
    return read(found, query, level, within);
  }

  private CompletionStage<ReadResult<R>> read(
      MappedPartition partition, Q query, ReadLevel level, Duration within) {
    try {
      return engine.read(partition, encoded(query), level, RaftClient.checked(within), results);
    } catch (RequestLimits.Exceeded e) {
      return engine.rejectRead(partition.id(), e, results::decoded);
    }
  }

  CompletionStage<ReadResult<R>> readWhen(
      String key, Q query, Predicate<? super R> condition, Duration within) {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(condition, "condition");
    WaitingReads.checked(within);
    keys.checkQuery(query, key);
    host.checkApplication();
    try {
      Question question = new Question(key, named, ByteBuffer.wrap(encoded(query).clone()));
      return engine
          .waits()
          .await(question, results::decoded, condition, tracing.ofCaller(), within);
    } catch (RequestLimits.Exceeded e) {
      return engine.rejectRead(partitionOf(key), e, results::decoded);
    }
  }

  PartitionId partitionOf(String key) {
    return named != null ? named.id() : engine.ownerOf(host.keys().position(key));
  }

  private byte[] encoded(Q query) {
    return tracing.withClassLoader(() -> encodeQuery(query));
  }

  /** A service that passes on its callers' bytes must not let them read the messages of keys. */
  private byte[] encodeQuery(Q query) {
    byte[] bytes =
        RequestLimits.encodeQuery(check, codecs.query(), query, engine.maxRequestBytes());
    if (Packet.isQuery(bytes, 0, bytes.length)) {
      throw new IllegalArgumentException(
          "the query begins with 16 bytes that the library reserves");
    }
    checkOfQueries.verifyPassing(codecs.query(), query, bytes);
    return bytes;
  }

  private MappedPartition find(PartitionId partition) {
    ApplicationRoutes.checkOwner(host.map(), partition, Optional.empty());
    MappedPartition found = host.map().partitions().get(partition);
    if (found == null) {
      throw host.noSuchPartition(partition);
    }
    return found;
  }
}
