package org.raftactors.cluster.nodesim.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.ClusterEvent.UnreachableMember;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.support.formation.ClusterView.Standing;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;

/**
 * The behaviour of Pekko Cluster on which a node relies. The same cases run against the model and
 * against Pekko Cluster itself. They compare states and their order, but not how long a step takes.
 *
 * <p>No case cuts the network between processes that keep running.
 */
abstract class MembershipContract {

  /** A process with an actor system. */
  record Peer(UniqueAddress id, Membership membership, ActorSystem<?> system, Runnable kill) {

    Address address() {
      return id.address();
    }

    List<UniqueAddress> members() {
      return known().map(Member::uniqueAddress).toList();
    }

    List<UniqueAddress> unreachable() {
      return membership.unreachable().stream().map(Member::uniqueAddress).toList();
    }

    @SuppressWarnings("ReferenceEquality") // The identity is meant.
    boolean sees(Peer other, MemberStatus status) {
      return known().anyMatch(it -> it.uniqueAddress().equals(other.id) && it.status() == status);
    }

    boolean hasEnded() {
      return system.getWhenTerminated().toCompletableFuture().isDone();
    }

    private Stream<Member> known() {
      return StreamSupport.stream(membership.members().spliterator(), false);
    }
  }

  /** Keeps a slow machine from cutting an orderly exit short, or from suspecting a live member. */
  private static final Map<String, String> PATIENT =
      Map.of(
          "pekko.coordinated-shutdown.phases.cluster-leave.timeout", "60s",
          "pekko.coordinated-shutdown.phases.cluster-exiting.timeout", "60s",
          "pekko.coordinated-shutdown.phases.cluster-exiting-done.timeout", "60s",
          "pekko.cluster.failure-detector.acceptable-heartbeat-pause", "10s");

  private static final Map<String, String> RESOLVER =
      Map.of(
          "pekko.cluster.downing-provider-class",
          "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider",
          "pekko.cluster.split-brain-resolver.stable-after",
          "2s",
          "pekko.cluster.split-brain-resolver.down-all-when-unstable",
          "off");

  private static final Map<String, String> SILENCEABLE =
      Map.of("pekko.remote.artery.advanced.test-mode", "on");

  abstract Address address(int place);

  /** Keeps a process that is about to be killed from telling the others of its end. */
  abstract void silence(Peer peer);

  /** Starts a process at one of three addresses. A lower place has a lower address. */
  abstract Peer start(int place, Map<String, String> settings);

  /** Lets time pass until a condition holds, and fails if that takes too long. */
  abstract void await(String what, BooleanSupplier condition);

  @Test
  void process_isNoMember_untilItJoinsItself() {
    Peer a = start(0);
    assertThat(a.membership.selfMember().status()).isEqualTo(MemberStatus.removed());
    assertThat(a.members()).isEmpty();
    assertThat(a.membership.isTerminated()).isFalse();

    a.membership.join(a.address());

    awaitCluster(a);
  }

  @Test
  void joiningThroughAnyMember_showsAllMembersToAll_inTheOrderOfAddresses() {
    Peer a = start(0);
    Peer b = start(1);
    Peer c = start(2);
    c.membership.join(c.address());
    awaitCluster(c);
    a.membership.join(c.address());
    awaitCluster(a, c);

    b.membership.join(a.address());

    awaitCluster(a, b, c);
  }

  @Test
  void join_isRetried_untilTheContactIsAMember() {
    Peer a = start(0);
    Peer b = start(1);
    Peer c = start(2);
    c.membership.join(b.address());
    a.membership.join(a.address());
    awaitCluster(a);
    assertThat(c.members()).isEmpty();

    b.membership.join(a.address());

    awaitCluster(a, b, c);
  }

  @Test
  void twoClusters_stayApart_whenAMemberAsksToJoinTheOther() {
    Peer a = form(Map.of(), 1).get(0);
    Peer b = start(1);
    b.membership.join(b.address());
    awaitCluster(b);

    b.membership.join(a.address());

    Peer c = start(2); // Its join takes longer than the request above would.
    c.membership.join(a.address());
    awaitCluster(a, c);
    assertThat(b.members()).containsExactly(b.id);
  }

  @Test
  void killedMember_staysAsUnreachable_untilItIsDowned() {
    List<Peer> all = form(Map.of(), 3);
    Peer leader = all.get(0);
    Peer b = all.get(1);
    Peer c = all.get(2);
    List<UniqueAddress> told = events(b, UnreachableMember.class, UnreachableMember::member);

    kill(leader, b, c);

    await("the subscriber is told", () -> told.contains(leader.id));
    assertThat(b.sees(leader, MemberStatus.up())).isTrue();
    List<UniqueAddress> toldLater = events(c, UnreachableMember.class, UnreachableMember::member);
    await("a later subscriber is told", () -> toldLater.contains(leader.id));

    c.membership.down(leader.address());

    awaitCluster(b, c);
  }

  @Test
  void newProcessAtTheSameAddress_replacesTheOldProcess() {
    List<Peer> all = form(Map.of(), 2);
    Peer a = all.get(0);
    Peer old = all.get(1);
    kill(old);

    Peer next = start(1);
    next.membership.join(a.address());

    awaitCluster(a, next);
    assertThat(next.address()).isEqualTo(old.address());
    assertThat(next.id).isNotEqualTo(old.id);
  }

  @Test
  void newProcessAtTheSameAddress_waits_whileAnotherMemberIsUnreachable() {
    List<Peer> all = form(Map.of(), 3);
    Peer a = all.get(0);
    kill(all.get(2), a);
    kill(all.get(1), a);

    Peer next = start(1);
    next.membership.join(a.address());

    await("the old process is downed", () -> a.sees(all.get(1), MemberStatus.down()));
    assertThat(next.members()).isEmpty();
    a.membership.down(all.get(2).address());
    awaitCluster(a, next);
  }

  @Test
  void newAddress_getsIn_whileAMemberIsUnreachable() {
    List<Peer> all = form(Map.of(), 2);
    Peer a = all.get(0);
    kill(all.get(1), a);

    Peer c = start(2);
    c.membership.join(a.address());

    PekkoCluster view = new PekkoCluster(c.membership);
    await("it is a member", () -> view.view(0).standing() == Standing.MEMBER);
    await("it knows of the dead member", () -> c.unreachable().contains(all.get(1).id));
  }

  @Test
  void member_quarantinesNoRemovedProcess_whenItHasNeverMetIt() {
    List<Peer> all = form(SILENCEABLE, 2);
    Peer a = all.get(0);
    Peer dead = all.get(1);
    silence(dead);
    kill(dead, a);
    Peer late = start(2);
    List<Address> byTheFirst = quarantines(a);
    List<Address> byTheLate = quarantines(late);
    late.membership.join(a.address());
    await("it knows of the dead member", () -> late.unreachable().contains(dead.id));

    a.membership.down(dead.address());

    awaitCluster(a, late);
    await("the first member quarantines it", () -> byTheFirst.contains(dead.address()));
    // A later quarantine shows that no earlier one is still on its way.
    silence(a);
    kill(a, late);
    late.membership.down(a.address());
    await("the late member quarantines the first", () -> byTheLate.contains(a.address()));
    assertThat(byTheLate).containsExactly(a.address());
  }

  @Test
  void downedMember_shutsDownAndIsRemoved_whenItIsUnreachable() {
    List<Peer> all = form(PATIENT, 2);
    Peer a = all.get(0);
    Peer b = all.get(1);
    List<UniqueAddress> told = events(a, UnreachableMember.class, UnreachableMember::member);
    List<UniqueAddress> removed = events(a, MemberRemoved.class, MemberRemoved::member);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(b.system);

    a.membership.down(b.address());

    await("the downed member ends", b::hasEnded);
    assertThat(shutdown.getShutdownReason())
        .isEqualTo(Optional.of(CoordinatedShutdown.clusterDowningReason()));
    assertThat(b.membership.isTerminated()).isTrue();
    awaitCluster(a);
    await("it was unreachable before its removal", () -> told.contains(b.id));
    await("its removal is reported", () -> removed.contains(b.id));
  }

  @Test
  void membersThatLeaveInOrder_areRemovedWithoutDowning() {
    List<Peer> all = form(PATIENT, 3);

    stop(all.get(2));
    awaitCluster(all.get(0), all.get(1));
    stop(all.get(0)); // the leader
    awaitCluster(all.get(1));
    stop(all.get(1));
  }

  @Test
  void leavingMember_stays_whileAnotherIsUnreachable() {
    List<Peer> all = form(Map.of(), 3);
    Peer a = all.get(0);
    Peer leaving = all.get(1);
    Peer dead = all.get(2);
    kill(dead, a, leaving);

    stop(leaving);

    await("it is unreachable", () -> a.unreachable().contains(leaving.id));
    assertThat(a.sees(leaving, MemberStatus.exiting())).isFalse();
    assertThat(a.members()).contains(leaving.id);
    a.membership.down(dead.address());
    // Pekko now removes the leaving member too, if that member's confirmation of its exit has
    // arrived. The model treats the confirmation as lost.
    a.membership.down(leaving.address());
    awaitCluster(a);
  }

  @Test
  void firstSeedNode_formsACluster_unlessAnotherSeedNodeIsInOne() {
    Map<String, String> seeds =
        Map.of(
            "pekko.cluster.seed-nodes.0", address(0).toString(),
            "pekko.cluster.seed-nodes.1", address(1).toString());
    Peer second = start(1, seeds);
    Peer first = start(0, seeds);
    awaitCluster(first, second);

    kill(first);

    awaitCluster(start(0, seeds), second);
  }

  @Test
  void resolver_keepsTheMajorityOrTheLowerHalf() {
    List<Peer> all = form(RESOLVER, 3);
    Peer last = all.get(2);

    kill(all.get(0));
    awaitCluster(all.get(1), last);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(last.system);
    kill(all.get(1));

    await("the half without the lowest address ends", last::hasEnded);
    assertThat(shutdown.getShutdownReason()).contains(CoordinatedShutdown.clusterDowningReason());
  }

  private Peer start(int place) {
    return start(place, Map.of());
  }

  private List<Peer> form(Map<String, String> settings, int size) {
    List<Peer> peers = new ArrayList<>();
    for (int place = 0; place < size; place++) {
      peers.add(start(place, settings));
      peers.get(place).membership.join(peers.get(0).address());
      awaitCluster(peers.toArray(Peer[]::new));
    }
    return peers;
  }

  /** Waits until the peers see exactly each other, as reachable members that are up. */
  @SuppressWarnings("ReferenceEquality") // The identity is meant.
  private void awaitCluster(Peer... peers) {
    List<UniqueAddress> ids = Stream.of(peers).map(Peer::id).toList();
    for (Peer peer : peers) {
      await(
          peer.id + " sees " + ids,
          () ->
              peer.members().equals(ids)
                  && peer.unreachable().isEmpty()
                  && peer.membership.selfMember().status() == MemberStatus.up()
                  && Stream.of(peers).allMatch(other -> peer.sees(other, MemberStatus.up())));
    }
  }

  private void kill(Peer victim, Peer... witnesses) {
    victim.kill.run();
    for (Peer witness : witnesses) {
      await(victim.id + " is unreachable", () -> witness.unreachable().contains(victim.id));
    }
  }

  private void stop(Peer peer) {
    var unused = CoordinatedShutdown.get(peer.system).run(CoordinatedShutdown.unknownReason());
    await(peer.id + " ends", peer::hasEnded);
    assertThat(peer.membership.isTerminated()).isTrue();
  }

  /** Subscribes, and returns the growing list of the addresses that a peer has quarantined. */
  private static List<Address> quarantines(Peer at) {
    List<Address> told = new CopyOnWriteArrayList<>();
    ActorRef<QuarantinedEvent> subscriber =
        at.system.systemActorOf(
            Behaviors.receiveMessage(
                event -> {
                  told.add(event.uniqueAddress().address());
                  return Behaviors.same();
                }),
            "quarantines",
            Props.empty());
    at.system.eventStream().tell(new EventStream.Subscribe<>(QuarantinedEvent.class, subscriber));
    return told;
  }

  /** Subscribes, and returns the growing list of the members that were named by a kind of event. */
  private static <E> List<UniqueAddress> events(
      Peer at, Class<E> kind, Function<E, Member> member) {
    List<UniqueAddress> told = new CopyOnWriteArrayList<>();
    at.membership.subscribe(
        at.system.systemActorOf(
            Behaviors.<ClusterDomainEvent>receiveMessage(
                event -> {
                  if (kind.isInstance(event)) {
                    told.add(member.apply(kind.cast(event)).uniqueAddress());
                  }
                  return Behaviors.same();
                }),
            "subscriber-" + kind.getSimpleName(),
            Props.empty()));
    return told;
  }
}
