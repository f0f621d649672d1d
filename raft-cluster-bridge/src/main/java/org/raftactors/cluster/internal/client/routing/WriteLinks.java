package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The {@link WriteLink}s of one client. Replicas in its own actor system need none. Thread-safe.
 */
public final class WriteLinks {
  private static final int MAX_IDLE = 256;

  private final Map<Address, WriteLink> links = new ConcurrentHashMap<>();
  private final ActorSystem<?> system;
  private final long timeout;

  public WriteLinks(ActorSystem<?> system, Duration timeout) {
    this.system = system;
    this.timeout = timeout.toNanos();
  }

  /** See {@link WriteLink#hasRoom}. A message without a route is rejected, and takes no room. */
  public boolean hasRoom(@Nullable ActorRef<?> replica, WriteLink.Waiter waiter) {
    WriteLink link = linkTo(replica);
    return link == null || link.hasRoom(waiter);
  }

  /** See {@link WriteLink#timeWhenFull}. */
  public long timeWhenFull(@Nullable ActorRef<?> replica) {
    WriteLink link = linkTo(replica);
    return link == null ? 0 : link.timeWhenFull();
  }

  private @Nullable WriteLink linkTo(@Nullable ActorRef<?> replica) {
    return replica == null ? null : links.get(replica.path().address());
  }

  /** Counts a message with these commands. See {@link WriteLink#sent}. */
  Runnable sent(ActorRef<?> replica, List<Payload> commands) {
    Address node = replica.path().address();
    if (node.hasLocalScope()) {
      return () -> {};
    }
    long bytes = WriteWay.bytesOf(commands);
    if (links.size() >= MAX_IDLE && !links.containsKey(node)) {
      links.values().removeIf(link -> !link.hasWaiters());
    }
    return links.computeIfAbsent(node, to -> new WriteLink(timeout, new Way(to))).sent(bytes);
  }

  private final class Way implements WriteLink.Surroundings {
    private final ProcessEnvironment process = ProcessEnvironment.of(system);
    private final LargeMessages large = LargeMessages.get(system);
    private final Address node;

    Way(Address node) {
      this.node = node;
    }

    @Override
    public long now() {
      return process.nanoTime();
    }

    @Override
    public void askForReceipt(Runnable arrived) {
      var unused = large.whenArrivedAt(node).thenRunAsync(arrived, OwnActors.executor(system));
    }

    @Override
    public void schedule(long nanos, Runnable task) {
      process.delayed(Duration.ofNanos(nanos), OwnActors.executor(system)).execute(task);
    }
  }
}
