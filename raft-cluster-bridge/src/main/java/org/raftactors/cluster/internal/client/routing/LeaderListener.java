package org.raftactors.cluster.internal.client.routing;

import java.util.function.Consumer;
import java.util.function.Function;
import org.raftactors.PartitionId;
import org.raftactors.internal.network.clientlink.LeaderNews.Elected;

/**
 * Passes the news of a partition's new leader to a pipeline or a read while that waits. The news
 * comes from the replica on this node. Guarded by the lock of its owner.
 */
public final class LeaderListener implements Consumer<Elected> {

  private final ClientEnvironment environment;
  private final PartitionId partition;
  private final Function<Elected, Runnable> receiver;
  private boolean listens;

  /** The receiver runs as a task of the {@link Inbox}. */
  public LeaderListener(
      ClientEnvironment environment, PartitionId partition, Function<Elected, Runnable> receiver) {
    this.environment = environment;
    this.partition = partition;
    this.receiver = receiver;
  }

  /**
   * Starts or stops listening. An owner without open requests must stop, or it stays on the heap.
   */
  public void listen(boolean wanted) {
    if (wanted && !listens) {
      environment.leaderNews().listen(partition, this);
    } else if (listens && !wanted) {
      environment.leaderNews().forget(partition, this);
    }
    listens = wanted;
  }

  @Override
  public void accept(Elected news) {
    environment.inbox().put(() -> isOfOwnReplica(news) ? receiver.apply(news) : () -> {});
  }

  private boolean isOfOwnReplica(Elected news) {
    return environment
        .routes()
        .replica(partition, news.witness())
        .filter(news.actor()::equals)
        .isPresent();
  }
}
