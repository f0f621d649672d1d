package org.raftactors.testkit.simulation.world;

import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRejected;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.ReadIndexResponse;
import org.raftactors.internal.core.message.SleepResponse;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.testkit.internal.actors.EventQueue;
import org.raftactors.testkit.simulation.plan.Parameters;
import org.raftactors.testkit.simulation.plan.Seeds;

/** The links between all replicas. What is cut loses what is sent, not what is under way. */
final class Network {

  private final EventQueue<Event> queue;
  private final Link[][] links;
  private long sent;
  private long timeoutNowHeldUntil;

  Network(Parameters parameters, int size, Seeds seeds, EventQueue<Event> queue) {
    this.queue = queue;
    links = new Link[size][size];
    for (int from = 0; from < size; from++) {
      for (int to = 0; to < size; to++) {
        links[from][to] = new Link(parameters.network(), seeds.link(from, to));
      }
    }
  }

  Link link(int from, int to) {
    return links[from][to];
  }

  /** Returns the number of messages sent so far, lost ones included. */
  long sent() {
    return sent;
  }

  /** Sends a message about a snapshot. */
  void post(int from, int to, SnapshotPost post, long now) {
    boolean isAnswer = !(post instanceof SnapshotPost.Offer);
    send(from, to, Event.Kind.POST, post, isAnswer, now);
  }

  /** Lets all other messages overtake the word to campaign, which has a way of its own. */
  void holdTimeoutNow(long until) {
    timeoutNowHeldUntil = until;
  }

  /** Sends a message; returns whether it will arrive. */
  boolean send(int from, int to, RaftMessage message, long now) {
    return send(from, to, Event.Kind.MESSAGE, message, isAnswer(message), now);
  }

  private boolean send(
      int from, int to, Event.Kind kind, Object message, boolean isAnswer, long now) {
    sent++;
    Link link = links[from][to];
    if (link.isCut() || link.loses()) {
      return false;
    }
    if (message instanceof TimeoutNow && now < timeoutNowHeldUntil) {
      queue.add(timeoutNowHeldUntil, new Event(kind, to, from, 0, message));
      return true;
    }
    queue.add(link.arrival(now, isAnswer), new Event(kind, to, from, 0, message));
    long again = link.secondArrival(now);
    if (again >= 0) {
      queue.add(again, new Event(kind, to, from, 1, message));
    }
    return true;
  }

  /** The word to campaign counts as one: it answers an acknowledgement. */
  private static boolean isAnswer(RaftMessage message) {
    return message instanceof AppendAccepted
        || message instanceof AppendRejected
        || message instanceof HeartbeatAck
        || message instanceof VoteResponse
        || message instanceof PreVoteResponse
        || message instanceof ReadIndexResponse
        || message instanceof SleepResponse
        || message instanceof TimeoutNow;
  }
}
