package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.journal.internal.pekko.SingletonProxies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces a singleton that has got its lease back to the {@link SingletonProxies} of all members.
 * It retries until each member has answered or left, and ends early if the lease is lost again.
 */
final class SingletonAnnouncer extends AbstractActorWithTimers {

  private static final Logger LOG = LoggerFactory.getLogger(SingletonAnnouncer.class);
  private static final String TICK = "tick";

  /** A member without the library never answers. Attempts count only while it is reachable. */
  private static final int ATTEMPTS = 60;

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final Map<Address, Integer> attempts = new HashMap<>();
  private final String manager;
  private final BooleanSupplier isHeld;

  private SingletonAnnouncer(String manager, BooleanSupplier isHeld) {
    this.manager = manager;
    this.isHeld = isHeld;
    cluster.state().getMembers().forEach(member -> attempts.put(member.address(), 0));
    getTimers().startTimerWithFixedDelay(TICK, TICK, Duration.ofSeconds(1));
  }

  /** Takes the path of the singleton's manager. */
  static Props props(String manager, BooleanSupplier isHeld) {
    return OwnActors.classic(
        Props.create(SingletonAnnouncer.class, () -> new SingletonAnnouncer(manager, isHeld)));
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .matchEquals(TICK, tick -> onTick())
        .match(ActorIdentity.class, this::onChild)
        .match(Address.class, attempts::remove)
        .build();
  }

  private void onTick() {
    Set<Address> members = new HashSet<>();
    cluster.state().getMembers().forEach(member -> members.add(member.address()));
    attempts.keySet().retainAll(members);
    if (attempts.isEmpty() || !isHeld.getAsBoolean()) {
      getContext().stop(getSelf());
    } else {
      getContext().actorSelection(manager + "/*").tell(new Identify(manager), getSelf());
    }
  }

  // The singleton's name is a setting, but the manager's only other child has a generated name.
  private void onChild(ActorIdentity child) {
    if (child.getActorRef().filter(actor -> !actor.path().name().startsWith("$")).isEmpty()) {
      return;
    }
    Set<Address> due = new HashSet<>(attempts.keySet());
    cluster.state().getUnreachable().stream().map(Member::address).forEach(due::remove);
    for (Address member : due) {
      if (attempts.merge(member, 1, Integer::sum) <= ATTEMPTS) {
        getContext()
            .actorSelection(member + "/system/" + SingletonProxies.NAME)
            .tell(child, getSelf());
      } else {
        attempts.remove(member);
        LOG.warn(
            "The singleton of {} has restarted, but the member {} has not confirmed that. Restart"
                + " that member if it has a proxy of the singleton.",
            manager,
            member);
      }
    }
  }
}
