package org.raftactors.journal;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.journal.internal.connection.Leases;
import org.raftactors.journal.internal.lease.CoordinatorLease;
import org.raftactors.journal.internal.lease.LeaseHolder;
import org.raftactors.journal.internal.lease.LeaseMachine;

/**
 * A lease of Pekko Coordination that a Raft cluster grants. Cluster Singleton and Cluster Sharding
 * use it if their setting {@code use-lease} is {@code "raft-actors.lease"}. Your own code gets an
 * instance from Pekko's {@code LeaseProvider}, with the same path.
 *
 * <p>The process must be a node, or a client without a replica. All nodes must run {@link
 * #application()}, which the journal's mode {@code alone} does by itself.
 *
 * <p>Each instance is a holder of its own, whatever its owner name is. So a process that replaces
 * another process at the same address does not inherit the lease. Thread-safe. Callbacks run on
 * Pekko's dispatchers, and must not block.
 *
 * <p>The provider returns the same instance for the same three arguments. Pekko's owner name is
 * {@code system.address().hostPort()}. It names the lease of a shard {@code
 * SYSTEM-shard-TYPE-SHARD}, and the lease of a singleton {@code SYSTEM-singleton-PATH}, with the
 * full path of the singleton's manager. For leases with other times, copy the section {@code
 * raft-actors.lease}, and name the copy. A process renews up to 1,000 leases with one write.
 *
 * <p>Pekko's singleton releases a lost lease before its actor has stopped. Pekko then logs "Failed
 * to release lease", which needs no action. After a failed acquisition, the cluster may have
 * granted the lease all the same. Acquire it again or release it, or else other processes wait for
 * one timeout.
 *
 * <p>A shard coordinator gets the lease of singletons, too. It is told of a loss at once, and logs
 * a warning at its start, only where a second coordinator could do harm. That is so with an empty
 * {@code pekko.cluster.sharding.use-lease}, and with {@code state-store-mode = persistence} on a
 * journal other than the replicated journal. After a loss, a singleton's proxies find its new
 * instance only on members that have {@code raft-cluster-persistence}.
 *
 * <p>The split brain resolver's strategy {@code lease-majority} must not use the leases of nodes
 * that are members of the same Pekko cluster. A lease without a majority would end every member,
 * and a side without replicas could win and end the nodes that keep its lease. A separate Raft
 * cluster can serve the resolver. Make every member a client of that cluster, with the same name of
 * the actor system, and set {@code
 * pekko.cluster.split-brain-resolver.lease-majority.lease-implementation} to {@code
 * "raft-actors.lease"}. These members cannot also be nodes.
 *
 * <p>If your code starts the nodes, add {@link #application()} to their named applications. With
 * {@code raft-node.conf}, also give each node the role {@code raft-node} and set {@code
 * raft-actors.node.form-cluster = on}, or it stops before its leases are released. While the nodes
 * start, Pekko may log that it failed to get a lease, and retries.
 *
 * <p>Leases expire by log time, which one wrong clock among three running voters moves by at most a
 * second. A holder gives up 6 seconds before the expiry. A leap of half or more of the clocks can
 * stop all renewals, as the loss of a majority does. Two holders can overlap in these cases:
 *
 * <ul>
 *   <li>The clocks of a majority jump forward while the holder's clock does not, and that majority
 *       restarts or the lease lasts for over a minute.
 *   <li>One of three voters is down, and a slow clock holds log time back, which later jumps.
 *   <li>The holder's machine resumes after a suspension, and its wall clock is set right only
 *       later.
 * </ul>
 *
 * <p>Pekko also lets actors run without their lease. A singleton releases it before it stops, and
 * runs after a loss until it has handled its termination message. A shard ignores the loss while it
 * hands its entities over.
 *
 * <p>A restored or recovered cluster may have forgotten its leases. So a process gets none until
 * one {@code heartbeat-timeout} after its first request or after {@code resume}, whichever comes
 * first.
 */
public final class RaftLease extends Lease {

  private final LeaseSettings settings;
  private final LeaseHolder holder;
  private final Leases leases;
  private final @Nullable CoordinatorLease ofCoordinator;
  private final AtomicBoolean wasGranted = new AtomicBoolean();

  /**
   * Called by Pekko's {@code LeaseProvider}, which may happen while the Pekko cluster starts. The
   * call waits for neither the node nor the cluster.
   *
   * @param settings the lease's name, its owner name and its times
   * @param system the actor system of a node, or of a client without a replica
   * @throws IllegalArgumentException if a time is out of its range, or if the settings make the
   *     process neither a node nor a client
   */
  public RaftLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    this.leases = Leases.of(system);
    this.holder = leases.holder(settings);
    this.ofCoordinator = leases.ofCoordinator(settings.leaseName(), holder).orElse(null);
  }

  /**
   * Gives the named application that keeps all leases of a cluster, in one partition.
   *
   * <p>The application is named {@code pekko-lease}, and has the cluster's replication factor. In a
   * cluster that began with more than five nodes, give its partition the factor 5. The leases that
   * are held may take 64 MiB of a replica's heap, which is about 100,000 leases. Further grants
   * then fail.
   *
   * @return the application, which every node passes to {@code RaftNode.start}
   */
  public static NamedApplication<?, ?, ?> application() {
    return LeaseMachine.APPLICATION;
  }

  /** {@return the settings with which Pekko has made this lease} */
  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  /**
   * Acquires the lease, which is then renewed until it is released or lost. A loss is logged,
   * unless an earlier call has given a callback for the same grant.
   *
   * @return true if this instance holds the lease, and false if the cluster has refused it because
   *     another instance holds it; fails with a {@link LeaseException} in every other case
   */
  @Override
  public CompletionStage<Boolean> acquire() {
    return holder.acquire(null);
  }

  /**
   * Acquires the lease as {@link #acquire()} does, and reports its loss. The lease is lost if no
   * renewal is confirmed until two heartbeat intervals before its expiry. If the shards have
   * leases, the lost lease of a shard coordinator is acquired again instead, because the report
   * would stop a shard region for good.
   *
   * @param leaseLostCallback called once with the reason of a loss; it replaces the callback of an
   *     earlier call, and a release does not call it
   * @return as {@link #acquire()}
   */
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLostCallback) {
    Objects.requireNonNull(leaseLostCallback, "leaseLostCallback");
    if (ofCoordinator != null) {
      return ofCoordinator.acquire(leaseLostCallback);
    }
    CompletionStage<Boolean> result = holder.acquire(leaseLostCallback);
    var unused =
        result.thenAccept(
            isGranted -> {
              if (isGranted && wasGranted.getAndSet(true)) {
                leases.announceSingleton(settings.leaseName(), holder);
              }
            });
    return result;
  }

  /**
   * Gives the lease up at once, and then frees it in the cluster. An acquisition in progress fails.
   * A lost lease is left to expire, so that the holder's work has time to stop.
   *
   * @return true if other holders no longer have to wait for this instance, and false if the lease
   *     was lost; fails with a {@link LeaseException} if the cluster does not confirm the release
   */
  @Override
  public CompletionStage<Boolean> release() {
    if (ofCoordinator != null) {
      ofCoordinator.giveUp();
    }
    return holder.release();
  }

  /**
   * Tells whether this instance certainly holds the lease. The call reads the clocks and sends
   * nothing, so it is cheap, and it is right after a pause of the process or a suspension of its
   * machine. After a leap of the wall clock, it is false until the next renewal.
   *
   * @return true for at most one instance at a time
   */
  @Override
  public boolean checkLease() {
    return holder.grant().isPresent();
  }

  /**
   * Gives the number under which the lease was granted. Each later grant has a higher number, so
   * another system can use it as a fencing token, and refuse writes that carry a lower number.
   *
   * <p>The numbers contain the log's time, so they keep rising after a restore or a recovery if the
   * clocks are right.
   *
   * @return the number, or empty whenever {@link #checkLease()} is false
   */
  public OptionalLong grantNumber() {
    return holder.grant();
  }
}
