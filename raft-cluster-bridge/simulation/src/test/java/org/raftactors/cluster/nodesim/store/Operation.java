package org.raftactors.cluster.nodesim.store;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;

/**
 * An operation in the queue of a store. It takes effect in the order of the queue, and is answered
 * when its batch is durable.
 */
final class Operation<T> {

  private final long bytes;
  private final Function<Session, Function<StoreContents, T>> stage;
  private final CompletableFuture<T> answer = new CompletableFuture<>();
  private @Nullable Function<StoreContents, T> result;

  /**
   * Creates an operation.
   *
   * @param stage adds to the batch, and returns how to compute the answer once that is durable
   */
  Operation(long bytes, Function<Session, Function<StoreContents, T>> stage) {
    this.bytes = bytes;
    this.stage = stage;
  }

  static Operation<Done> write(long bytes, Consumer<Session> change) {
    return new Operation<>(
        bytes,
        session -> {
          change.accept(session);
          return contents -> Done.getInstance();
        });
  }

  static <T> Operation<T> read(Function<StoreContents, T> read) {
    return new Operation<>(0, session -> read);
  }

  long bytes() {
    return bytes;
  }

  CompletableFuture<T> answer() {
    return answer;
  }

  void stage(Session session) {
    result = stage.apply(session);
  }

  void succeed(StoreContents contents) {
    answer.complete(Objects.requireNonNull(result).apply(contents));
  }

  void fail(RocksDbStoreException failure) {
    answer.completeExceptionally(failure);
  }
}
