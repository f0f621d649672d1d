package org.raftactors.testkit.simulation.world;

import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.Wake;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.testkit.simulation.check.Property;
import org.raftactors.testkit.simulation.check.Violation;

/**
 * Judges the questions of empty replicas. A question is an append of term 0, in which nobody leads,
 * so the checks of a leader's messages do not apply to it.
 */
final class Questions {

  /** What a question must leave as it is. */
  private record Receiver(
      HardState hardState, Role role, @Nullable ReplicaId leader, LogPosition last, long commit) {
    Receiver(Node node) {
      this(
          node.core().hardState(),
          node.core().role(),
          node.core().leader(),
          node.log().last(),
          node.core().commitIndex());
    }
  }

  private Questions() {}

  /** Tells whether a replica waits for answers, and so takes part in nothing else. */
  static boolean asks(RaftCore core) {
    return core.doubts().mayHaveForgotten() && core.hardState().term() == 0;
  }

  /** Tells whether a message is a question, or the wake that precedes one. */
  static boolean isQuestion(World world, RaftMessage message) {
    return world.plan().losesDisks()
        && message.term() == 0
        && (message instanceof AppendRequest || message instanceof Wake);
  }

  /** Returns false for a wake that belongs to no question, and needs the usual checks. */
  static boolean leaves(Node sender, RaftMessage question) {
    boolean asks = asks(sender.core());
    if (question instanceof AppendRequest append && (!asks || !append.entries().isEmpty())) {
      throw new Violation(
          Property.TERMS_RESPECTED,
          sender.id() + " sends " + append + ", which is no question of an empty replica");
    }
    return asks;
  }

  /** Delivers a question, which must not change its receiver. */
  static void deliver(Node from, Node to, RaftMessage question) {
    Receiver before = new Receiver(to);
    to.core().receive(from.id(), question, to.localNow());
    Receiver after = new Receiver(to);
    if (!after.equals(before)) {
      throw new Violation(
          Property.TERMS_RESPECTED,
          question + " has changed " + to.id() + " from " + before + " to " + after);
    }
  }
}
