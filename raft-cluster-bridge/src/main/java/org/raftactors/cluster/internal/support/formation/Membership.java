package org.raftactors.cluster.internal.support.formation;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Subscribe;
import org.raftactors.cluster.internal.support.pekko.QuickFailureDetector;
import org.raftactors.internal.support.pekko.OwnActors;

/** The calls that a node makes to Pekko Cluster. A simulation replaces them by a model. */
public interface Membership {

  /** Returns this process as a member. Its status is "removed" before it has joined. */
  Member selfMember();

  /** Tells whether this process has left the Pekko cluster for good. */
  boolean isTerminated();

  /** Returns the members that this process knows of, in the order of their addresses. */
  Iterable<Member> members();

  /** Returns the members that some member cannot reach. */
  Collection<Member> unreachable();

  /** Joins the cluster of the process at an address. The own address forms a new cluster. */
  void join(Address address);

  /** Removes the first member at an address for good. */
  void down(Address address);

  /** Tells an actor whenever a member changes its status, or becomes unreachable or reachable. */
  void subscribe(ActorRef<ClusterDomainEvent> subscriber);

  /** Makes the verdicts of this process quick, as {@link QuickFailureDetector} describes. */
  void detectQuickly();

  /** Finds out whether any process accepts connections at an address. The result never fails. */
  CompletableFuture<Boolean> isListening(Address address);

  /**
   * Returns the real membership of an actor system.
   *
   * @throws org.apache.pekko.ConfigurationException if the provider of the system is not "cluster"
   */
  static Membership of(ActorSystem<?> system) {
    Cluster cluster = Cluster.get(system);
    return new Membership() {
      @Override
      public Member selfMember() {
        return cluster.selfMember();
      }

      @Override
      public boolean isTerminated() {
        return cluster.isTerminated();
      }

      @Override
      public Iterable<Member> members() {
        return cluster.state().getMembers();
      }

      @Override
      public Collection<Member> unreachable() {
        return cluster.state().getUnreachable();
      }

      @Override
      public void join(Address address) {
        cluster.manager().tell(Join.create(address));
      }

      @Override
      public void down(Address address) {
        cluster.manager().tell(new Down(address));
      }

      @Override
      public void subscribe(ActorRef<ClusterDomainEvent> subscriber) {
        cluster
            .subscriptions()
            .tell(Subscribe.create(subscriber.narrow(), ReachabilityEvent.class));
        cluster.subscriptions().tell(Subscribe.create(subscriber.narrow(), MemberEvent.class));
      }

      @Override
      public void detectQuickly() {
        QuickFailureDetector.start(system);
      }

      @Override
      public CompletableFuture<Boolean> isListening(Address address) {
        return CompletableFuture.supplyAsync(() -> accepts(address), OwnActors.blocking(system));
      }
    };
  }

  private static boolean accepts(Address address) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(address.getHost().orElseThrow(), address.getPort().orElseThrow()),
          5_000);
      return true;
    } catch (IOException refusedOrSilent) {
      return false;
    }
  }
}
