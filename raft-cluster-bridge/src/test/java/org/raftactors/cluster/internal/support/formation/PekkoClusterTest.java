package org.raftactors.cluster.internal.support.formation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.util.Version;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import scala.collection.immutable.Set$;

/** Two processes of one node are members at one address, and only the later process runs. */
class PekkoClusterTest {

  private static final Address ADDRESS = new Address("pekko", "test", "host", 2551);
  private static final Member FIRST = member(1);
  private static final Member SECOND = member(2);

  private final List<Address> downed = new ArrayList<>();

  @Test
  void remove_downsTheAddress_whenThatHitsTheEndedProcess() {
    withUnreachable(FIRST).remove(FIRST.uniqueAddress());

    assertThat(downed).containsExactly(ADDRESS);
  }

  @Test
  void remove_downsNothing_whenThatWouldHitTheRunningProcess() {
    assertThat(withUnreachable(SECOND).remove(SECOND.uniqueAddress())).isFalse();

    assertThat(downed).isEmpty();
    assertThat(withUnreachable(SECOND).isShielded(SECOND.uniqueAddress())).isTrue();
    assertThat(withUnreachable(FIRST).isShielded(FIRST.uniqueAddress())).isFalse();
  }

  @Test
  void node_isReachable_whileItsEndedProcessIsStillAMember() {
    RosterNode node = new RosterNode(new NodeId("n1"), "host", 2551);

    assertThat(withUnreachable(SECOND).nodes(List.of(node), each -> ADDRESS))
        .singleElement()
        .matches(NodeStatus::reachable);
  }

  private static Member member(long uid) {
    return new Member(
        new UniqueAddress(ADDRESS, uid),
        1,
        MemberStatus.up(),
        Set$.MODULE$.empty(),
        Version.Zero());
  }

  private PekkoCluster withUnreachable(Member ended) {
    return new PekkoCluster(
        new Membership() {
          @Override
          public Member selfMember() {
            return ended.equals(FIRST) ? SECOND : FIRST;
          }

          @Override
          public boolean isTerminated() {
            return false;
          }

          @Override
          public List<Member> members() {
            return List.of(FIRST, SECOND);
          }

          @Override
          public List<Member> unreachable() {
            return List.of(ended);
          }

          @Override
          public void join(Address address) {}

          @Override
          public void down(Address address) {
            downed.add(address);
          }

          @Override
          public void subscribe(ActorRef<ClusterDomainEvent> subscriber) {}

          @Override
          public void detectQuickly() {}

          @Override
          public CompletableFuture<Boolean> isListening(Address address) {
            return CompletableFuture.completedFuture(false);
          }
        });
  }
}
