package org.raftactors.cluster.nodesim.network;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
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
import org.raftactors.cluster.formation.Membership;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import scala.collection.immutable.Set$;

/**
 * The model of Pekko Cluster in one process. Once a second, a member checks which members answer,
 * exchanges its state with one of them, and removes members if it is the leader. The model sends no
 * messages, but asks the network whether they would arrive.
 */
public final class SimulatedMembership implements Membership {

  /** The states of a member that the product tells apart. Gossip keeps the later state. */
  private enum State {
    UP,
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
  private static final Duration LEAVING = Duration.ofSeconds(2);

  private final Endpoint endpoint;
  private final SimulatedProcess process;
  private final UniqueAddress self;
  private final Map<UniqueAddress, State> states = new TreeMap<>();
  private final Map<UniqueAddress, Observation> observations = new TreeMap<>();
  private final Map<UniqueAddress, Long> heardAt = new HashMap<>();
  private final List<ActorRef<ClusterEvent.ReachabilityEvent>> subscribers = new ArrayList<>();
  private Set<UniqueAddress> unreachable = new TreeSet<>();
  private @Nullable Address joining;
  private long joinAt;
  private boolean terminated;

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
    CoordinatedShutdown.get(endpoint.system())
        .addTask(CoordinatedShutdown.PhaseClusterLeave(), "leave", this::leave);
  }

  private CompletionStage<Done> leave() {
    boolean leaves = states.get(self) == State.UP;
    if (leaves) {
      states.put(self, State.EXITING);
      members().forEach(member -> gossipWith(member.uniqueAddress()));
    }
    return process
        .timer(leaves ? LEAVING.toNanos() : 0)
        .thenApply(
            left -> {
              terminated = true;
              return Done.getInstance();
            });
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
    states.replaceAll(
        (member, state) ->
            member.address().equals(address) && isMember(member) ? State.DOWN : state);
  }

  @Override
  public void subscribe(ActorRef<ClusterEvent.ReachabilityEvent> subscriber) {
    subscribers.add(subscriber);
  }

  private void tryToJoin() {
    if (joining == null || !states.isEmpty() || process.nanoTime() < joinAt) {
      return;
    }
    joinAt = process.nanoTime() + RETRY_JOIN_AFTER;
    SimulatedMembership contact = answering(joining);
    if (contact == null || contact.states.get(contact.self) != State.UP) {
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
      contact.down(self.address()); // The join succeeds once the earlier process is removed.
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
    lead();
    publish();
    if (states.get(self) == State.DOWN || states.get(self) == State.REMOVED) {
      terminated = true;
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
        SimulatedMembership other = answering(member.address());
        if (!heardAt.containsKey(member) || (other != null && other.self.equals(member))) {
          heardAt.put(member, now);
        } else if (now - heardAt.get(member) > UNREACHABLE_AFTER) {
          silent.add(member);
        }
      }
    }
    Observation last = observations.get(self);
    if (last == null || !last.unreachable.equals(silent)) {
      observations.put(self, new Observation(last == null ? 0 : last.version + 1, silent));
    }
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
          () -> endpoint.quarantine(member.address(), member.longUid(), harmless));
    }
  }

  /** The first reachable member removes the members that are out, once it reaches all others. */
  private void lead() {
    Set<UniqueAddress> missing = observed();
    List<UniqueAddress> up =
        states.keySet().stream().filter(member -> states.get(member) == State.UP).toList();
    if (up.isEmpty() || !up.get(0).equals(self) || up.stream().anyMatch(missing::contains)) {
      return;
    }
    for (UniqueAddress member : List.copyOf(states.keySet())) {
      SimulatedMembership there = answering(member.address());
      if (isMember(member)
          && !up.contains(member)
          && (there == null || !there.self.equals(member))) {
        advance(member, states.get(member) == State.EXITING ? State.EXITED : State.REMOVED);
      }
    }
  }

  /** Returns the members that some member cannot reach. Downed members have no say. */
  private Set<UniqueAddress> observed() {
    return observations.entrySet().stream()
        .filter(each -> states.get(each.getKey()) == State.UP)
        .flatMap(each -> each.getValue().unreachable.stream())
        .filter(member -> isMember(member) && !member.equals(self))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void publish() {
    Set<UniqueAddress> before = unreachable;
    unreachable = observed();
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

  private @Nullable SimulatedMembership answering(Address address) {
    Endpoint other = endpoint.network().at(address);
    boolean answers =
        other != null
            && endpoint.network().answers(endpoint, other, Port.REMOTING)
            && !other.hasQuarantined(endpoint)
            && !endpoint.hasQuarantined(other);
    return answers && !of(other).terminated ? of(other) : null;
  }

  private boolean isMember(UniqueAddress address) {
    return states.getOrDefault(address, State.REMOVED).compareTo(State.EXITED) < 0;
  }

  private Member member(UniqueAddress address) {
    MemberStatus status =
        switch (states.getOrDefault(address, State.REMOVED)) {
          case UP -> MemberStatus.up();
          case EXITING -> MemberStatus.exiting();
          case DOWN -> MemberStatus.down();
          case EXITED, REMOVED -> MemberStatus.removed();
        };
    return new Member(address, 1, status, Set$.MODULE$.empty(), Version.Zero());
  }
}
