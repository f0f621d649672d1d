package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.LogCompactedException;
import org.raftactors.LogStreamException;
import org.raftactors.RaftPartition;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.commands.stream.FollowedEntry;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.LogCursor;
import org.raftactors.internal.commands.stream.LogFeed;
import org.raftactors.testkit.Fault;

/**
 * Follows the log with the cursor of the real streams. It must get exactly the commands that were
 * applied, in their order, and be told of every gap.
 */
final class LogFollower {
  private static final long MILLI = 1_000_000;

  private final String name;
  private final Cluster<?, ?, ?, ?> cluster;
  private final EventLoop loop;
  private final RandomGenerator random;
  private final Endpoints endpoints;
  private Token reached = LogFeed.start(States.PARTITION);
  private int subscriptions;

  LogFollower(
      String name, Cluster<?, ?, ?, ?> cluster, Endpoints endpoints, RandomGenerator random) {
    this.name = name;
    this.cluster = cluster;
    this.loop = cluster.system().loop();
    this.random = random;
    this.endpoints = endpoints;
  }

  /** Begins a stream behind the last entry that was taken. */
  void start() {
    new Subscription().consume();
  }

  boolean hasAll() {
    return cluster.log().after(reached.index()) == null;
  }

  private void take(FollowedEntry entry) {
    cluster.trace().add(name, "gets index " + entry.index());
    AppliedLog.Entry next = cluster.log().after(reached.index());
    if (next == null || next.index() != entry.index()) {
      violated(
          "gets index " + entry.index() + " instead of " + (next == null ? "none" : next.index()));
    } else if (next.term() != entry.term()
        || next.timestampMillis() != entry.millis()
        || !Arrays.deepEquals(
            cluster.log().allAt(entry.index()).stream().map(AppliedLog.Entry::command).toArray(),
            entry.commands().toArray())) {
      violated("gets another entry than was applied at index " + entry.index());
    }
    reached = States.token(entry.term(), entry.index());
  }

  private void skipTo(Token earliest) {
    cluster.trace().add(name, "finds the log compacted up to index " + earliest.index());
    if (earliest.index() <= reached.index() || cluster.system().disks().written() == 0) {
      violated("is told of a gap up to index " + earliest.index() + ", where there is none");
    }
    reached = earliest;
  }

  private void violated(String what) {
    cluster.findings().violated(Checks.STREAMS, this + " " + what);
  }

  @Override
  public String toString() {
    return name + " behind index " + reached.index();
  }

  /** One stream, which prefers some replica. */
  private final class Subscription implements LogCursor.Transport<Node<?, ?, ?, ?>> {
    private final String reader = name + "." + ++subscriptions;
    private final List<Node<?, ?, ?, ?>> nodes = new ArrayList<>(cluster.nodes());
    private final LogCursor<Node<?, ?, ?, ?>> cursor =
        new LogCursor<>(States.PARTITION, Optional.of(reached), this, loop.now());
    private boolean closed;

    Subscription() {
      Collections.rotate(nodes, random.nextInt(nodes.size()));
    }

    void consume() {
      try {
        for (FollowedEntry e = cursor.poll(loop.now()); e != null; e = cursor.poll(loop.now())) {
          take(e);
          if (cluster.strikes(Fault.STOPS, random)) {
            resumeLater();
            return;
          }
        }
        cursor.advance(loop.now());
        loop.after(Randoms.skewed(random, MILLI, 400 * MILLI), this::consume);
      } catch (LogCompactedException e) {
        skipTo(e.earliest());
        resumeLater();
      } catch (LogStreamException e) {
        violated("fails: " + e.getMessage());
      }
    }

    private void resumeLater() {
      closed = true;
      cursor.close();
      loop.after(Randoms.skewed(random, MILLI, 5_000 * MILLI), LogFollower.this::start);
    }

    @Override
    public List<Node<?, ?, ?, ?>> replicas() {
      return nodes;
    }

    @Override
    public void send(
        Node<?, ?, ?, ?> node, long number, FollowLog.Kind kind, Optional<Token> after) {
      cluster.carry(
          random,
          () -> {
            ActorRef<RaftPartition.Command> target = node.parent();
            if (target != null) {
              Network.Sender process = node.process();
              ActorRef<Object> replyTo = endpoints.waiting(true, page -> onAnswer(process, page));
              target.tell(new FollowLog(reader, number, kind, after, replyTo.narrow(), false, 0));
            }
          });
    }

    private void onAnswer(Network.Sender process, Object page) {
      if (!cluster.network().isSilenced(process)) {
        cluster.carry(random, () -> hear((FollowedPage) page));
      }
    }

    private void hear(FollowedPage page) {
      try {
        if (!closed) {
          cursor.answered(page, loop.now());
        }
      } catch (LogStreamException e) {
        violated("fails: " + e.getMessage());
      }
    }
  }
}
