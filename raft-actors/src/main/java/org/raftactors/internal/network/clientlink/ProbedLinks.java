package org.raftactors.internal.network.clientlink;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.network.clientlink.ClientLinks.Offer;
import org.raftactors.internal.network.link.ReplicaLinks;

/**
 * One end of the links between clients without a replica and nodes. The two exchange their {@link
 * Offer}s in the client's probes and in the node's answers, instead of in hellos. One actor calls
 * {@link #heard}, and any thread may call the other methods. Nothing is durable.
 */
public final class ProbedLinks {

  /** Longer than the longest {@code raft-actors.remote.probe-interval}. */
  public static final long REMEMBERED = Duration.ofSeconds(12).toNanos();

  /** Clients must leave most incoming links of a node to the other nodes. */
  static final long MOST = ReplicaLinks.MAX_INBOUND / 4;

  private record Other(ClientLink link, long heardAt, Runnable onNews) {}

  private final Map<Address, Other> byAddress = new ConcurrentHashMap<>();
  private final ClientLinks links;
  private final LongSupplier clock;

  ProbedLinks(ClientLinks links, LongSupplier clock) {
    this.links = links;
    this.clock = clock;
  }

  /**
   * Takes in a probe or its answer. Beyond {@link #MOST} processes, a further one gets no link.
   *
   * @param self with TLS, a name in this process's certificate
   * @param other with TLS, the certificate at the other end must have this name
   * @param at the other's address of remoting
   * @param onNews must soon send the other {@link #offerFor its offer}, which has changed
   */
  public void heard(String self, String other, Address at, Optional<Offer> offer, Runnable onNews) {
    ClientLink known = linkTo(at);
    boolean hasRoom = known != null || byAddress.size() < MOST;
    ClientLink link = hasRoom ? links.linkFor(known, self, other, offer) : null;
    if (link == null) {
      byAddress.remove(at);
    } else {
      link.tick(true);
      byAddress.put(at, new Other(link, clock.getAsLong(), onNews));
    }
  }

  /** Returns the offer for a process that has a link. */
  public Optional<Offer> offerFor(Address at) {
    return Optional.ofNullable(linkTo(at)).flatMap(links::offerOf);
  }

  /** Forgets the processes that have long been silent, and tells the others of new troubles. */
  public void tick(Predicate<Address> isRemotingGood) {
    long now = clock.getAsLong();
    byAddress.values().removeIf(other -> now - other.heardAt() > REMEMBERED);
    byAddress.forEach(
        (at, other) -> {
          if (other.link().tick(isRemotingGood.test(at))) {
            other.onNews().run();
          }
        });
  }

  @Nullable ClientLink linkTo(Address at) {
    Other other = byAddress.get(at);
    return other == null ? null : other.link();
  }
}
