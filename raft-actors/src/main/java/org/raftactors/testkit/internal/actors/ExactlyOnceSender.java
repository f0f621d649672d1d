package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.RejectReason;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Copy;
import org.raftactors.internal.core.once.client.Repeater;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * Carries the copies of one channel to the replicas until all its requests are answered. Copies and
 * answers get lost and come late, and the sender is impatient, so the log gets many twice.
 *
 * @param <T> the tag of a request
 */
final class ExactlyOnceSender<T> {
  private static final long MILLI = 1_000_000;

  private final String name;
  private final Cluster<?, ?, ?, ?> cluster;
  private final Endpoints endpoints;
  private final RandomGenerator random;
  private final Channel<T> channel;
  private final List<Delivery> unanswered = new ArrayList<>();
  private EventLoop.@Nullable Timer retry;
  private int preferred;
  private long lastId;

  ExactlyOnceSender(
      String name,
      Cluster<?, ?, ?, ?> cluster,
      Endpoints endpoints,
      RandomGenerator random,
      Channel<T> channel) {
    this.name = name;
    this.cluster = cluster;
    this.endpoints = endpoints;
    this.random = random;
    this.channel = channel;
  }

  /** Adds a request. Those of one moment leave in one message. */
  void submit(T tag, ExactlyOnceEntry entry) {
    channel.submit(tag, entry);
    cluster.system().loop().after(0, this::send);
  }

  /** A message that a live process has not answered in full, null if there is none. */
  @Nullable String unanswered() {
    for (Delivery delivery : unanswered) {
      if (delivery.node.process().equals(delivery.process)) {
        return delivery.toString();
      }
    }
    return null;
  }

  private void send() {
    List<Copy<T>> copies = new ArrayList<>();
    for (Copy<T> copy = channel.next(); copy != null; copy = channel.next()) {
      copies.add(copy);
    }
    if (!copies.isEmpty()) {
      Node<?, ?, ?, ?> node = cluster.nodes().get(preferred);
      cluster.carry(random, () -> new Delivery(node, copies).arrive());
      retryAfter(Randoms.skewed(random, 20 * MILLI, 3_000 * MILLI), anyNode());
    }
  }

  private int anyNode() {
    return random.nextInt(cluster.nodes().size());
  }

  private void retryAfter(long nanos, int node) {
    if (retry != null) {
      retry.cancel();
    }
    retry = cluster.system().loop().after(nanos, () -> sendAgain(node));
  }

  private void sendAgain(int node) {
    channel.rewind();
    if (channel.due() > 0) {
      preferred = node;
      send();
    }
  }

  private void hear(Copy<T> copy, ProposalResult<byte[]> result) {
    if (result instanceof ProposalResult.Committed<byte[]> committed) {
      Outcome outcome = Outcome.decode(committed.result());
      cluster.trace().add(name, copy.entry() + " <- " + outcome);
      channel.answered(copy, outcome);
      send();
      return;
    }
    cluster.trace().add(name, copy.entry() + " <- " + result);
    if (result instanceof ProposalResult.Rejected<byte[]> no) {
      channel.refused(copy, false);
      // A session learns the failure from its next copy. Any other copy would run the command
      // again.
      if (cluster.plan().records()
          && no.reason() == RejectReason.TOO_LARGE
          && channel instanceof Repeater) {
        channel.giveUp(copy.request());
      }
      no.leader()
          .ifPresent(leader -> retryAfter(random.nextLong(100 * MILLI), (int) leader.value() - 1));
    }
  }

  /** One message at one process, with one answer for each of its copies. */
  private final class Delivery {
    private final long id = ++lastId;
    private final Node<?, ?, ?, ?> node;
    private final Network.Sender process;
    private final List<Copy<T>> copies;
    private final BitSet open = new BitSet();

    Delivery(Node<?, ?, ?, ?> node, List<Copy<T>> copies) {
      this.node = node;
      this.process = node.process();
      this.copies = copies;
      open.set(0, copies.size());
    }

    void arrive() {
      ActorRef<RaftPartition.Command> target = node.parent();
      if (target != null) {
        boolean remote = random.nextBoolean();
        List<Payload> entries =
            copies.stream().map(copy -> Payload.of(copy.entry().encode())).toList();
        ProposeExactlyOnce request =
            new ProposeExactlyOnce(id, entries, endpoints.waiting(remote, this::onAnswer).narrow());
        unanswered.add(this);
        target.tell(remote ? (ProposeExactlyOnce) endpoints.throughBytes(request) : request);
      }
    }

    private void onAnswer(Object answer) {
      if (!(answer instanceof ExactlyOnceResult results)
          || results.batch() != id
          || open.nextClearBit(results.first()) < results.first() + results.results().size()) {
        cluster.findings().violated(Checks.ONE_ANSWER, this + " does not wait for " + answer);
        return;
      }
      int place = results.first();
      for (ProposalResult<byte[]> result : results.results()) {
        Copy<T> copy = copies.get(place);
        open.clear(place++);
        if (!cluster.network().isSilenced(process)) {
          cluster.carry(random, () -> hear(copy, result));
        }
      }
      if (open.isEmpty()) {
        unanswered.remove(this);
      }
    }

    @Override
    public String toString() {
      return open + " of " + copies.stream().map(Copy::entry).toList() + ", sent to r" + node.id();
    }
  }
}
