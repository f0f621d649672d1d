package org.raftactors.cluster.client;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.process.ProcessEnvironment;

/**
 * Outcomes that the clients of a node have given to the application, after all retries. Requests of
 * the node to the system partition are left out. For any thread; counting allocates nothing.
 */
public final class ClientCounters implements Extension {

  private static final class Id extends ExtensionId<ClientCounters> {
    @Override
    public ClientCounters createExtension(ActorSystem<?> system) {
      return new ClientCounters(ProcessEnvironment.of(system));
    }
  }

  private static final Id ID = new Id();

  private final LongAdder committed = new LongAdder();
  private final LongAdder answered = new LongAdder();
  private final Map<RejectReason, LongAdder> rejectedWrites = adders(RejectReason.class);
  private final Map<RejectReason, LongAdder> rejectedReads = adders(RejectReason.class);
  private final Map<UnknownReason, LongAdder> unknown = adders(UnknownReason.class);

  /** Requests under way, of each client. Held weakly: applications drop clients without a word. */
  private final Set<AtomicInteger> underWay;

  private ClientCounters(ProcessEnvironment process) {
    this.underWay = process.newWeakSet();
  }

  /** The counters of an actor system. */
  public static ClientCounters get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> reasons) {
    Map<E, LongAdder> adders = new EnumMap<>(reasons);
    for (E reason : reasons.getEnumConstants()) {
      adders.put(reason, new LongAdder());
    }
    return adders;
  }

  private static <E> LongAdder of(Map<E, LongAdder> adders, E reason) {
    return Objects.requireNonNull(adders.get(reason));
  }

  synchronized void watch(AtomicInteger requests) {
    underWay.add(requests);
  }

  void count(ProposalResult<?> result) {
    if (result instanceof ProposalResult.Rejected<?> rejected) {
      of(rejectedWrites, rejected.reason()).increment();
    } else if (result instanceof ProposalResult.Unknown<?> open) {
      of(unknown, open.reason()).increment();
    } else {
      committed.increment();
    }
  }

  /** A stage that fails counts as a rejection: its request was not applied. */
  void count(HostedEnd end) {
    if (end instanceof HostedEnd.Answered answer) {
      switch (answer.outcome().kind()) {
        case LOST -> of(unknown, UnknownReason.RESULT_LOST).increment();
        case MISMATCH -> count(Rejections.NO_ANSWER);
        default -> committed.increment();
      }
    } else {
      count(end instanceof HostedEnd.Unanswered other ? other.result() : Rejections.NO_ANSWER);
    }
  }

  void count(ReadResult<?> result) {
    if (result instanceof ReadResult.Rejected<?> rejected) {
      of(rejectedReads, rejected.reason()).increment();
    } else {
      answered.increment();
    }
  }

  /** Number of requests that have no outcome yet, the node's own among them. */
  public synchronized long inFlight() {
    return underWay.stream().mapToLong(AtomicInteger::get).sum();
  }

  public long committedWrites() {
    return committed.sum();
  }

  public long rejectedWrites(RejectReason reason) {
    return of(rejectedWrites, reason).sum();
  }

  public long unknownWrites(UnknownReason reason) {
    return of(unknown, reason).sum();
  }

  public long answeredReads() {
    return answered.sum();
  }

  public long rejectedReads(RejectReason reason) {
    return of(rejectedReads, reason).sum();
  }
}
