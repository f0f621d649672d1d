package org.raftactors.testkit.internal.actors;

import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.internal.core.log.Payload;

/**
 * Reads under a lease at every replica once a new leader has committed a command. An old leader
 * that trusts its lease too long is wrong for a short time only, which clients rarely hit.
 */
final class LeaseProbe {
  private static final long PERIOD_NANOS = 20_000_000;

  private final Cluster<?, ?, ?, ?> cluster;
  private final Endpoints endpoints;
  private final Payload query;
  private long probedTerm;

  LeaseProbe(Cluster<?, ?, ?, ?> cluster, Endpoints endpoints, byte[] query) {
    this.cluster = cluster;
    this.endpoints = endpoints;
    this.query = Payload.of(query);
  }

  void watch() {
    AppliedLog.Entry last = cluster.log().last();
    if (last != null && last.term() > probedTerm) {
      probedTerm = last.term();
      cluster.nodes().forEach(node -> ask(node, last.index()));
    }
    cluster.system().loop().after(PERIOD_NANOS, this::watch);
  }

  private void ask(Node<?, ?, ?, ?> node, long index) {
    ActorRef<RaftPartition.Command> target = node.parent();
    if (target != null) {
      ActorRef<Object> replyTo = endpoints.waiting(false, answer -> check(node, index, answer));
      target.tell(new Read(query, ReadLevel.LEASE, true, replyTo));
    }
  }

  private void check(Node<?, ?, ?, ?> node, long index, Object answer) {
    if (answer instanceof ReadResult.Answered<?> read && read.token().index() < index) {
      cluster
          .findings()
          .violated(
              Checks.LINEARIZABLE,
              "r%d answers a lease read from index %d, which was sent after index %d was applied"
                  .formatted(node.id(), read.token().index(), index));
    }
  }
}
