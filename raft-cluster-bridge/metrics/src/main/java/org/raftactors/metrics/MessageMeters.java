package org.raftactors.metrics;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.post.Posts;

/** The messages between keys, in the partitions that a node leads. */
final class MessageMeters {
  private MessageMeters() {}

  static void register(Meters meters, ActorSystem<?> system) {
    Posts posts = Posts.get(system);
    meters.gauge(
        "raft.messages.waiting",
        "Messages between keys that wait in the partitions that this node leads",
        () -> posts.backlog().messages());
    meters.gauge(
        "raft.messages.oldest.seconds",
        "Time for which the oldest of these messages has waited",
        () -> posts.backlog().ageMillis(System.currentTimeMillis()) / 1000.0);
    meters.gauge(
        "raft.messages.stalled.pairs",
        "Pairs of keys whose messages these partitions hold back for an operator",
        () -> posts.backlog().stalledPairs());
    meters.gauge(
        "raft.messages.differing.pairs",
        "Pairs of keys whose numbers do not fit, as the audit of this node has found",
        () -> posts.misfitPairs().get());
  }
}
