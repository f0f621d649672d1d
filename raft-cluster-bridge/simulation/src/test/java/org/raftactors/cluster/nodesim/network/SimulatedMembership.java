package org.raftactors.cluster.nodesim.network;

import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.pekko.MissedHeartbeats;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import scala.collection.immutable.Set$;

/**
 * The model of Pekko Cluster in one process. Once a second, a member checks which members answer,
 * exchanges its state with one of them, and removes members if it is the leader. The model sends no
 * messages, but asks the network whether they would arrive. A member that Pekko would call joining
 * or weakly up is up at once, since the product treats these alike. For quick verdicts, it feeds
 * the product's {@link MissedHeartbeats} in rounds of their own. {@code MembershipContract}
 * compares the model with Pekko Cluster.
 */
public final class SimulatedMembership implements Membership {

  /** The states of a member that the product tells apart. Gossip keeps the later state. */
  private enum State {
    UP,
    LEAVING,
    EXITING,
    DOWN,
    EXITED,
    REMOVED
  }

  /** The members that one observer cannot reach. Gossip keeps the higher version. */
  private record Observation(long version, Set<UniqueAddress> unreachable) {}

  private static final long TICK = 1_000_000_000L;
  private static final long UNREACHABLE_AFTER = 4_500_000_000L;
  private static final long RETRY_JOIN_AFTER = 10 * TICK;
  private static final long QUARANTINE_EXITED_AFTER = 5 * TICK;

  private final Endpoint endpoint;
  private final SimulatedProcess process;
  private final UniqueAddress self;
  private final Map<UniqueAddress, State> states = new TreeMap<>();
  private final Map<UniqueAddress, Observation> observations = new TreeMap<>();
  private final Map<UniqueAddress, Long> heardAt = new HashMap<>();
  private final Map<UniqueAddress, MissedHeartbeats> missed = new HashMap<>();
  private final List<ActorRef<ClusterEvent.ClusterDomainEvent>> subscribers = new ArrayList<>();
  private final CompletableFuture<Done> exiting = new CompletableFuture<>();
  private Set<UniqueAddress> unreachable = new TreeSet<>();
  private final Map<UniqueAddress, State> published = new HashMap<>();
  private final Set<Address> misjudged = new HashSet<>();
  private @Nullable Address joining;
  private long joinAt;
  private boolean terminated;
  private boolean guest;

  private SimulatedMembership(Endpoint endpoint) {
    this.endpoint = endpoint;
    this.process = endpoint.process();
    this.self = new UniqueAddress(endpoint.address(), endpoint.uid());
    process.after(process.random().nextLong(TICK), this::tick);
  }

  /** Returns the membership of a process. */
  public static SimulatedMembership of(Endpoint endpoint) {
    return endpoint
        .process()
        .shared(SimulatedMembership.class, () -> new SimulatedMembership(endpoint));
  }

  /** Leaves the cluster when the actor system of the process shuts down in order. */
  public void leaveAtShutdown() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(endpoint.system());
    shutdown.addTask(CoordinatedShutdown.PhaseClusterExiting(), "leave", this::leave);
    shutdown.addTask(CoordinatedShutdown.PhaseClusterExitingDone(), "exit", this::exit);
  }

  /** Joins the seed nodes and runs the split brain resolver, if the configuration has them. */
  public void follow(Config config) {
    SeedNodes.start(this, process, config);
    SimulatedResolver.start(this, process, config);
  }

  /** Makes the failure detector of this process miss a member that is well, or ends that. */
  public void misjudge(Address member, boolean misses) {
    if (misses) {
      misjudged.add(member);
    } else {
      misjudged.remove(member);
    }
  }

  /** From now on, the run fails if the node joins a cluster or downs a member by itself. */
  public void belongToTheApplication() {
    guest = true;
  }

  /** Tells whether any member's resolver has downed this process, even if it does not know. */
  public boolean wasDownedByResolver() {
    return endpoint.network().downedByResolvers().contains(self);
  }

  /** Returns the hosts at which this process has removed a process that a resolver has downed. */
  public List<String> lostToResolvers() {
    return hostsOfTheRemoved(endpoint.network().downedByResolvers().stream());
  }

  /** Returns the hosts at which it has removed a process for a successor that is no member. */
  public List<String> lostToJoins() {
    return hostsOfTheRemoved(
        endpoint.network().downedByJoins().stream()
            .filter(
                old -> members().stream().noneMatch(each -> each.address().equals(old.address()))));
  }

  private List<String> hostsOfTheRemoved(Stream<UniqueAddress> downed) {
    return downed
        .filter(member -> states.get(member) == State.REMOVED)
        .map(member -> member.address().getHost().orElseThrow())
        .distinct()
        .sorted()
        .toList();
  }

  /** Waits until the leader lets this member exit. The time-out of the phase limits the wait. */
  public CompletionStage<Done> leave() {
    if (states.get(self) == State.UP) {
      states.put(self, State.LEAVING);
      publishStatus(self, State.LEAVING);
      gossipWithAll();
    } else {
      exiting.complete(Done.getInstance());
    }
    return exiting;
  }

  private CompletionStage<Done> exit() {
    terminated = true;
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  @Override
  public Member selfMember() {
    return member(self);
  }

  @Override
  public boolean isTerminated() {
    return terminated;
  }

  @Override
  public List<Member> members() {
    return states.keySet().stream().filter(this::isMember).map(this::member).toList();
  }

  @Override
  public List<Member> unreachable() {
    return unreachable.stream().map(this::member).toList();
  }

  @Override
  public void join(Address address) {
    refuseToGuests("joins " + address);
    joinVia(address);
  }

  void joinVia(Address address) {
    if (states.isEmpty() && address.equals(self.address())) {
      states.put(self, State.UP);
    } else {
      joining = address;
      joinAt = process.nanoTime();
      process.execute(this::tryToJoin);
    }
  }

  @Override
  public void down(Address address) {
    refuseToGuests("downs " + address);
    markDown(address);
  }

  private void refuseToGuests(String action) {
    if (guest) {
      endpoint.network().world().fail("guests", "the guest " + process.name() + " " + action);
    }
  }

  /** Carries out a decision of the resolver. */
  void resolve(Collection<UniqueAddress> losers) {
    endpoint
        .network()
        .world()
        .trace()
        .add(
            process.name(),
            "its resolver downs " + losers.stream().map(UniqueAddress::address).toList());
    endpoint
        .network()
        .world()
        .count(losers.contains(self) ? "resolver downs its own side" : "resolver downs others");
    for (UniqueAddress loser : losers) {
      markDown(loser.address()).ifPresent(endpoint.network().downedByResolvers()::add);
    }
    gossipWithAll();
  }

  /** Returns the members that are up or leaving, in the order of their addresses. */
  List<UniqueAddress> active() {
    return states.keySet().stream().filter(this::isActive).toList();
  }

  /** Returns the active members that an active member cannot reach. */
  List<UniqueAddress> missedBy(UniqueAddress observer) {
    Observation last = observations.get(observer);
    return last == null ? List.of() : last.unreachable.stream().filter(this::isActive).toList();
  }

  /** Tells whether this process has yet to join a cluster. */
  boolean isOutside() {
    return states.isEmpty() && !terminated;
  }

  /** Pekko downs only the first member at an address, even if that member is down already. */
  private Optional<UniqueAddress> markDown(Address address) {
    Optional<UniqueAddress> first =
        states.keySet().stream()
            .filter(member -> member.address().equals(address) && isMember(member))
            .findFirst();
    first.ifPresent(member -> states.put(member, State.DOWN));
    return first;
  }

  @Override
  public void subscribe(ActorRef<ClusterEvent.ClusterDomainEvent> subscriber) {
    subscribers.add(subscriber);
    unreachable().forEach(member -> subscriber.tell(new ClusterEvent.UnreachableMember(member)));
  }

  @Override
  public void detectQuickly() {
    process.after(MissedHeartbeats.ROUND.toNanos(), this::round);
  }

  private void round() {
    if (terminated) {
      return;
    }
    process.after(MissedHeartbeats.ROUND.toNanos(), this::round);
    boolean hasChanged = false;
    for (UniqueAddress member : states.keySet()) {
      if (isMember(member) && !member.equals(self)) {
        MissedHeartbeats heartbeats = missed.computeIfAbsent(member, any -> new MissedHeartbeats());
        hasChanged |= heartbeats.beginRound();
        if (heartbeats.isDue() && isHeard(member)) {
          heartbeats.answered();
        }
      }
    }
    if (hasChanged) {
      observe();
      publish();
    }
  }

  private boolean isHeard(UniqueAddress member) {
    return answers(member) && !misjudged.contains(member.address());
  }

  private boolean isOverdue(UniqueAddress member) {
    return missed.containsKey(member) && missed.get(member).isOverdue();
  }

  @Override
  public CompletableFuture<Boolean> isListening(Address address) {
    Endpoint other = endpoint.network().at(address);
    return CompletableFuture.completedFuture(
        other != null && endpoint.network().accepts(endpoint, other, Port.REMOTING));
  }

  private void tryToJoin() {
    if (joining == null || !states.isEmpty() || process.nanoTime() < joinAt) {
      return;
    }
    joinAt = process.nanoTime() + RETRY_JOIN_AFTER;
    SimulatedMembership contact = answering(joining);
    if (contact == null || !contact.isActive(contact.self)) {
      return;
    }
    List<UniqueAddress> earlier =
        contact.states.keySet().stream()
            .filter(member -> member.address().equals(self.address()) && contact.isMember(member))
            .toList();
    if (earlier.isEmpty()) {
      contact.states.put(self, State.UP);
      merge(contact);
    } else {
      // The join succeeds once the earlier process is removed.
      contact.markDown(self.address()).ifPresent(endpoint.network().downedByJoins()::add);
      earlier.forEach(
          old -> contact.heardAt.put(old, contact.process.nanoTime() - UNREACHABLE_AFTER));
    }
  }

  private void tick() {
    if (terminated) {
      return;
    }
    process.after(TICK, this::tick);
    tryToJoin();
    if (states.isEmpty()) {
      return;
    }
    observe();
    List<UniqueAddress> others =
        states.keySet().stream()
            .filter(member -> isMember(member) && !member.equals(self))
            .filter(member -> !observations.get(self).unreachable.contains(member))
            .toList();
    if (!others.isEmpty()) {
      gossipWith(others.get(process.random().nextInt(others.size())));
    }
    publish();
    lead();
    if (states.get(self) == State.EXITING) {
      exiting.complete(Done.getInstance());
    }
    if (states.get(self) == State.DOWN || states.get(self) == State.REMOVED) {
      terminated = true;
      exiting.complete(Done.getInstance());
      var unused =
          CoordinatedShutdown.get(endpoint.system())
              .run(CoordinatedShutdown.clusterDowningReason());
    }
  }

  private void observe() {
    Set<UniqueAddress> silent = new TreeSet<>();
    long now = process.nanoTime();
    for (UniqueAddress member : states.keySet()) {
      if (isMember(member) && !member.equals(self)) {
        if (!heardAt.containsKey(member) || isHeard(member)) {
          heardAt.put(member, now);
        } else if (isOverdue(member) || now - heardAt.get(member) > UNREACHABLE_AFTER) {
          silent.add(member);
        }
      }
    }
    Observation last = observations.get(self);
    if (last == null || !last.unreachable.equals(silent)) {
      observations.put(self, new Observation(last == null ? 0 : last.version + 1, silent));
    }
  }

  private void gossipWithAll() {
    members().forEach(member -> gossipWith(member.uniqueAddress()));
  }

  private void gossipWith(UniqueAddress member) {
    SimulatedMembership other = answering(member.address());
    if (other != null && other != this && other.self.equals(member) && other.isMember(self)) {
      other.merge(this);
      merge(other);
    }
  }

  private void merge(SimulatedMembership other) {
    other.states.forEach(this::advance);
    other.observations.forEach(
        (observer, theirs) ->
            observations.merge(observer, theirs, (a, b) -> a.version >= b.version ? a : b));
  }

  private void advance(UniqueAddress member, State state) {
    State before = states.get(member);
    if (before != null && before.compareTo(state) >= 0) {
      return;
    }
    boolean wasMember = isMember(member);
    states.put(member, state);
    if (wasMember && !member.equals(self) && !isMember(member)) {
      boolean harmless = state == State.EXITED;
      process.after(
          harmless ? QUARANTINE_EXITED_AFTER : 0,
          () -> endpoint.quarantineIfMet(member.address(), member.longUid(), harmless));
    }
  }

  /**
   * The first active member is the leader. While it reaches all active members, it lets leaving
   * members exit, and removes the members that have exited, or are downed and unreachable.
   */
  private void lead() {
    List<UniqueAddress> active = active();
    if (active.isEmpty()
        || !active.get(0).equals(self)
        || active.stream().anyMatch(member -> unreachable.contains(member) || !answers(member))) {
      return;
    }
    for (UniqueAddress member : List.copyOf(states.keySet())) {
      State state = states.get(member);
      if (state == State.LEAVING) {
        advance(member, State.EXITING);
        gossipWithAll();
      } else if (state == State.EXITING && !answers(member)) {
        advance(member, State.EXITED);
      } else if (state == State.DOWN && unreachable.contains(member)) {
        advance(member, State.REMOVED);
      }
    }
    publish();
  }

  /** Returns the members that some member cannot reach. Downed members have no say. */
  private Set<UniqueAddress> observed() {
    return observations.entrySet().stream()
        .filter(each -> isActive(each.getKey()))
        .flatMap(each -> each.getValue().unreachable.stream())
        .filter(member -> isMember(member) && !member.equals(self))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void publish() {
    Set<UniqueAddress> before = unreachable;
    unreachable = observed();
    states.forEach(this::publishStatus);
    for (UniqueAddress each : states.keySet()) {
      if (isMember(each) && before.contains(each) != unreachable.contains(each)) {
        ClusterEvent.ReachabilityEvent event =
            unreachable.contains(each)
                ? new ClusterEvent.UnreachableMember(member(each))
                : new ClusterEvent.ReachableMember(member(each));
        subscribers.forEach(subscriber -> subscriber.tell(event));
      }
    }
  }

  /** Publishes only the changes of status to which the product reacts. */
  private void publishStatus(UniqueAddress address, State state) {
    State before = published.put(address, state);
    if (before == null || before == state) {
      return;
    }
    ClusterEvent.MemberEvent event =
        switch (state) {
          case LEAVING -> new ClusterEvent.MemberLeft(member(address));
          case DOWN -> new ClusterEvent.MemberDowned(member(address));
          case EXITED -> new ClusterEvent.MemberRemoved(member(address), MemberStatus.exiting());
          case REMOVED -> new ClusterEvent.MemberRemoved(member(address), MemberStatus.down());
          case UP, EXITING -> null;
        };
    if (event != null) {
      subscribers.forEach(subscriber -> subscriber.tell(event));
    }
  }

  @Nullable SimulatedMembership answering(Address address) {
    Endpoint other = endpoint.network().at(address);
    boolean answers =
        other != null
            && endpoint.network().answers(endpoint, other, Port.REMOTING)
            && !other.hasQuarantined(endpoint)
            && !endpoint.hasQuarantined(other);
    if (!answers || of(other).terminated) {
      return null;
    }
    endpoint.meet(other);
    return of(other);
  }

  private boolean answers(UniqueAddress member) {
    SimulatedMembership there = member.equals(self) ? this : answering(member.address());
    return there != null && there.self.equals(member);
  }

  private boolean isActive(UniqueAddress address) {
    return states.get(address) == State.UP || states.get(address) == State.LEAVING;
  }

  private boolean isMember(UniqueAddress address) {
    return states.getOrDefault(address, State.REMOVED).compareTo(State.EXITED) < 0;
  }

  private Member member(UniqueAddress address) {
    MemberStatus status =
        switch (states.getOrDefault(address, State.REMOVED)) {
          case UP -> MemberStatus.up();
          case LEAVING -> MemberStatus.leaving();
          case EXITING -> MemberStatus.exiting();
          case DOWN -> MemberStatus.down();
          case EXITED, REMOVED -> MemberStatus.removed();
        };
    return new Member(address, 1, status, Set$.MODULE$.empty(), Version.Zero());
  }
}
