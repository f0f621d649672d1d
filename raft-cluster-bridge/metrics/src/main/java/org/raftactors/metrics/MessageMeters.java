package org.raftactors.metrics;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.commands.post.Forwarding;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.recording.Suspension;

/** The messages between keys and the scheduled commands, in the partitions that a node leads. */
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
        "Time for which the oldest waiting message between keys has waited",
        () -> posts.backlog().ageMillis(System.currentTimeMillis()) / 1000.0);
    meters.gauge(
        "raft.messages.stalled.pairs",
        "Pairs of keys whose messages wait for an operator, in the partitions that this node leads",
        () -> posts.backlog().stalledPairs());
    meters.gauge(
        "raft.commands.suspended.keys",
        "Keys that are suspended after a slow command, in the partitions that this node leads",
        () -> posts.suspensions().values().stream().mapToLong(Suspension.Summary::keys).sum());
    meters.gauge(
        "raft.messages.differing.pairs",
        "Pairs of keys whose numbers do not fit, as the audit of this node has found",
        () -> posts.misfitPairs().get());
    meters.gauge(
        "raft.messages.cycling.pairs",
        "Pairs of keys whose messages or scheduled commands go round in a cycle within this node",
        () -> Forwarding.inCycles(posts.forwarding().busy()).size());
    meters.gauge(
        "raft.scheduled.delay.seconds",
        "Longest wait of a due scheduled command in the partitions that this node leads",
        () -> posts.scheduledDelayMillis(System.currentTimeMillis()) / 1000.0);
  }
}
