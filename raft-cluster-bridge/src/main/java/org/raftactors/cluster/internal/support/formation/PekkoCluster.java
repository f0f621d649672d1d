package org.raftactors.cluster.internal.support.formation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.internal.support.settings.HostCluster;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/** The part of Pekko's cluster extension that the formation needs. */
public final class PekkoCluster {

  /** A member of this cluster. The uid tells its process from others at the same address. */
  public record Listed(Address address, long uid, boolean hasNodeRole) {}

  private final Membership cluster;
  private boolean wasMember;

  /** Views the membership of one process. */
  public PekkoCluster(Membership cluster) {
    this.cluster = cluster;
  }

  /**
   * The present view of this node.
   *
   * @param leads the term in which it leads partition 1, or 0
   */
  public ClusterView view(long leads) {
    Member self = cluster.selfMember();
    String incarnation = text(self.uniqueAddress());
    boolean member = stays(self);
    wasMember |= member;
    if (cluster.isTerminated() || (wasMember && !member)) {
      return new ClusterView(ClusterView.Standing.LEFT, incarnation, List.of(), leads);
    }
    if (!member) {
      return new ClusterView(ClusterView.Standing.NONE, incarnation, List.of(), leads);
    }
    List<String> members = new ArrayList<>();
    cluster.members().forEach(each -> members.add(text(each.uniqueAddress())));
    return new ClusterView(ClusterView.Standing.MEMBER, incarnation, members, leads);
  }

  /** Joins the cluster that the node at an address is in; its own address forms a new one. */
  public void join(Address address) {
    cluster.join(address);
  }

  /** Returns the first member at an address. */
  public Optional<Listed> memberAt(Address address) {
    return StreamSupport.stream(cluster.members().spliterator(), false)
        .filter(member -> member.address().equals(address))
        .map(it -> new Listed(address, it.uniqueAddress().longUid(), it.hasRole(HostCluster.ROLE)))
        .findFirst();
  }

  /** Returns the uid of this process. */
  public long uid() {
    return cluster.selfMember().uniqueAddress().longUid();
  }

  /** Tells whether this process has joined a cluster, and has not begun to leave. */
  public boolean isActive() {
    return stays(cluster.selfMember()) && !cluster.isTerminated();
  }

  /** Tells whether the process with this uid is a member, and is neither leaving nor downed. */
  public boolean isActive(long uid) {
    return StreamSupport.stream(cluster.members().spliterator(), false)
        .anyMatch(member -> member.uniqueAddress().longUid() == uid && stays(member));
  }

  private static boolean stays(Member member) {
    MemberStatus status = member.status();
    return status.equals(MemberStatus.joining())
        || status.equals(MemberStatus.weaklyUp())
        || status.equals(MemberStatus.up());
  }

  /** Members that cannot be reached. */
  public List<UniqueAddress> unreachable() {
    return cluster.unreachable().stream().map(Member::uniqueAddress).toList();
  }

  /** Incarnations of the members that are neither unreachable nor on their way out. */
  public Set<String> reachable() {
    Set<String> reachable = new HashSet<>();
    for (Member member : cluster.members()) {
      if (stays(member)) {
        reachable.add(text(member.uniqueAddress()));
      }
    }
    unreachable().forEach(member -> reachable.remove(text(member)));
    return reachable;
  }

  /**
   * Removes a member for good. Without that, Pekko waits for it, and lets nobody in or out.
   *
   * <p>Two processes are members at one address if they joined on different sides of a cut. Pekko
   * downs the first member at an address, so nothing is done if that would hit the other process.
   *
   * @return false if the member stays for that reason
   */
  public boolean remove(UniqueAddress member) {
    for (Member each : cluster.members()) {
      if (each.uniqueAddress().equals(member)) {
        cluster.down(member.address());
        return true;
      } else if (each.address().equals(member.address())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Tells whether a member is listed behind another at its address, so that it cannot be removed.
   */
  public boolean isShielded(UniqueAddress member) {
    return StreamSupport.stream(cluster.members().spliterator(), false)
        .filter(each -> each.address().equals(member.address()))
        .skip(1)
        .anyMatch(each -> each.uniqueAddress().equals(member));
  }

  /** This node's address. */
  public Address self() {
    return cluster.selfMember().address();
  }

  /**
   * The cluster's view of some nodes.
   *
   * @param addresses gives the address of a node's actor system
   */
  public List<NodeStatus> nodes(List<RosterNode> nodes, Function<RosterNode, Address> addresses) {
    Set<Address> members = new HashSet<>();
    Set<Address> reachable = new HashSet<>();
    List<UniqueAddress> unreachable = unreachable();
    for (Member each : cluster.members()) {
      members.add(each.address());
      if (!unreachable.contains(each.uniqueAddress())) {
        reachable.add(each.address());
      }
    }
    return nodes.stream()
        .map(
            node -> {
              Address at = addresses.apply(node);
              return new NodeStatus(
                  node.id(),
                  node.host(),
                  node.port(),
                  members.contains(at),
                  reachable.contains(at));
            })
        .toList();
  }

  /** An incarnation, as a {@link ClusterView} names it. */
  public static String text(UniqueAddress address) {
    return address.address() + "#" + address.longUid();
  }
}
