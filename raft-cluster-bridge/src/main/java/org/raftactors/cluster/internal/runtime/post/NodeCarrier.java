package org.raftactors.cluster.internal.runtime.post;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Takes packets to the partitions of one application. Thread-safe.
 *
 * @param clusterIsEven answers {@link #isEven} for the whole cluster
 * @param clusterId gives the id of the cluster
 * @param named the partition that has all keys, because it was created by name; else null
 * @param outbox wraps the packets for an application with an outbox; else null
 */
record NodeCarrier(
    ClientEngine engine,
    ExactlyOnceSender sender,
    Routes routes,
    BooleanSupplier clusterIsEven,
    Supplier<String> clusterId,
    @Nullable PartitionId named,
    NodePost.@Nullable Wrapping outbox)
    implements Carrier {

  private static final Duration DEADLINE = Duration.ofSeconds(5);

  NodeCarrier with(@Nullable PartitionId only, NodePost.@Nullable Wrapping wrapping) {
    return new NodeCarrier(engine, sender, routes, clusterIsEven, clusterId, only, wrapping);
  }

  @Override
  public boolean isEven() {
    return named != null || clusterIsEven.getAsBoolean();
  }

  /** Floors store this hash of the id, so it must never change. */
  @Override
  public long cluster() {
    return clusterId.get().chars().asLongStream().reduce(0, NodeCarrier::mix) | 1;
  }

  private static long mix(long hash, long character) {
    return Long.rotateLeft((hash + character) * 0x9e3779b97f4a7c15L, 29);
  }

  KeySpace keys() {
    return new KeySpace(routes.map().initialPartitions());
  }

  /** Returns null if the partition that was created by name has been removed. */
  @Nullable MappedPartition ownerOf(String key) {
    return named != null
        ? routes.map().partition(named)
        : routes.map().partitions().at(keys().position(key));
  }

  @Override
  public KeyRange rangeOf(String key) {
    MappedPartition owner = ownerOf(key);
    PositionRange all = new PositionRange(0, -1);
    PositionRange range = owner == null ? all : owner.range().orElse(all);
    return new KeyRange(keys(), range.first(), range.last());
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    return read(ownerOf(key), query);
  }

  CompletionStage<List<Letter>> read(@Nullable MappedPartition partition, Packet query) {
    if (partition == null) {
      return declined(RejectCause.PARTITION_REMOVED);
    }
    byte[] bytes = outbox == null ? query.encode() : outbox.query().apply(query.encode());
    return engine
        .read(partition, bytes, ReadLevel.LINEARIZABLE, DEADLINE)
        .thenApply(
            answer -> {
              if (answer instanceof Rejection no) {
                throw new IllegalStateException(partition.id() + " does not answer: " + no.cause());
              }
              return lettersOf(answer.resultOrThrow());
            });
  }

  CompletionStage<ReadResult.Answered<List<Letter>>> rows(String key, String page) {
    byte[] query = new Packet(Packet.Kind.ROWS, List.of(Letter.none(key, page))).encode();
    MappedPartition owner = ownerOf(key);
    if (owner == null) {
      return declined(RejectCause.PARTITION_REMOVED);
    }
    return (named == null
            ? engine.read(keys(), keys().position(key), query, ReadLevel.LINEARIZABLE, DEADLINE)
            : engine.read(owner, query, ReadLevel.LINEARIZABLE, DEADLINE))
        .thenApply(
            answer -> {
              if (answer instanceof Rejection no) {
                throw new IllegalStateException(owner.id() + " does not answer. " + no.detail());
              }
              List<Letter> items = lettersOf(answer.resultOrThrow());
              if (items.isEmpty()) {
                throw new IllegalArgumentException(
                    owner.id() + " has this key, but only a DiskMachine has rows");
              }
              return new ReadResult.Answered<>(items, ((ReadResult.Answered<?>) answer).token());
            });
  }

  List<Letter> lettersOf(byte[] answer) {
    byte[] bytes = outbox == null ? answer : outbox.answer().apply(answer);
    return Packet.decode(bytes, 0, bytes.length).letters();
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {

    Packet packet = Objects.requireNonNull(body.packet());
    if (outbox != null) {
      return engine
          .propose(keys(), keys().position(key), outbox.command().apply(packet.encode()), DEADLINE)
          .thenApply(
              answer -> lettersOf(answer.resultOrThrow()).isEmpty() ? Post.MISFIT : Post.DONE);
    }
    ExactlyOnceScope scope =
        named == null ? ExactlyOnceScope.BY_KEY : new ExactlyOnceScope(named, List.of());
    Id id = packet.kind() == Packet.Kind.RESET ? randomId() : null;
    return engine
        .submit(
            sender,
            scope,
            keys ->
                id == null
                    ? new ExactlyOnceEntry.Plain(keys.position(key), body)
                    : new ExactlyOnceEntry.Once(
                        keys.position(key), id, 0, 12 * DEADLINE.toMillis(), body),
            packet.size() + body.commands().stream().mapToInt(each -> each.length()).sum(),
            DEADLINE,
            end -> end)
        .thenApply(NodeCarrier::verdictOf);
  }

  private Id randomId() {
    return new Id(
        engine.process().secureRandom().nextLong(), engine.process().secureRandom().nextLong());
  }

  private static int verdictOf(ExactlyOnceEnd end) {
    if (end instanceof ExactlyOnceEnd.Answered answer && answer.outcome().result() != null) {
      return Post.verdictOf(answer.outcome().result());
    } else if (end instanceof ExactlyOnceEnd.Unanswered none
        && none.result() instanceof Rejection no) {
      throw new Declined(no.cause());
    }
    throw new IllegalStateException("the outcome is not known: " + end);
  }

  private static <T> CompletionStage<T> declined(RejectCause cause) {
    return CompletableFuture.failedStage(new Declined(cause));
  }
}
