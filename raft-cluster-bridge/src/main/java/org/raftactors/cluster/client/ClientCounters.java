package org.raftactors.cluster.client;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.client.once.HostedEnd;
import org.raftactors.cluster.client.routing.Rejections;
import org.raftactors.monitoring.Distribution;
import org.raftactors.monitoring.Histogram.Bucket;
import org.raftactors.monitoring.Monitor;
import org.raftactors.process.ProcessEnvironment;

/**
 * Outcomes that the clients of a node have given to the application, after all retries. Requests of
 * the node to the system partition are left out. For any thread; counting allocates nothing.
 */
public final class ClientCounters implements Extension {

  private static final class Id extends ExtensionId<ClientCounters> {
    @Override
    public ClientCounters createExtension(ActorSystem<?> system) {
      return new ClientCounters(ProcessEnvironment.of(system), Monitor.get(system));
    }
  }

  private static final Id ID = new Id();

  /** Stands for the duration of a request that was refused at once, which no histogram counts. */
  static final long AT_ONCE = -1;

  private final Monitor monitor;
  private final Map<RejectReason, LongAdder> rejectedWrites = adders(RejectReason.class);
  private final Map<RejectReason, LongAdder> rejectedReads = adders(RejectReason.class);
  private final Map<UnknownReason, LongAdder> unknown = adders(UnknownReason.class);

  /** Requests under way, of each client. Held weakly: applications drop clients without a word. */
  private final Set<AtomicInteger> underWay;

  private ClientCounters(ProcessEnvironment process, Monitor monitor) {
    this.monitor = monitor;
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

  void count(ProposalResult<?> result, long nanos) {
    if (result instanceof ProposalResult.Rejected<?> rejected) {
      of(rejectedWrites, rejected.reason()).increment();
      record(Distribution.REJECTED_WRITE, nanos);
    } else if (result instanceof ProposalResult.Unknown<?> open) {
      countUnknown(open.reason(), nanos);
    } else {
      record(Distribution.COMMITTED_WRITE, nanos);
    }
  }

  /** A stage that fails counts as a rejection: its request was not applied. */
  void count(HostedEnd end, long nanos) {
    if (end instanceof HostedEnd.Answered answer) {
      switch (answer.outcome().kind()) {
        case LOST -> countUnknown(UnknownReason.RESULT_LOST, nanos);
        case MISMATCH -> count(Rejections.NO_ANSWER, nanos);
        default -> record(Distribution.COMMITTED_WRITE, nanos);
      }
    } else {
      count(end instanceof HostedEnd.Unanswered no ? no.result() : Rejections.NO_ANSWER, nanos);
    }
  }

  void count(ReadResult<?> result, long nanos) {
    if (result instanceof ReadResult.Rejected<?> rejected) {
      of(rejectedReads, rejected.reason()).increment();
      record(Distribution.REJECTED_READ, nanos);
    } else {
      record(Distribution.ANSWERED_READ, nanos);
    }
  }

  private void countUnknown(UnknownReason reason, long nanos) {
    of(unknown, reason).increment();
    record(Distribution.UNKNOWN_WRITE, nanos);
  }

  private void record(Distribution outcome, long nanos) {
    if (nanos != AT_ONCE) {
      monitor.histogram(outcome).record(nanos);
    }
  }

  private long total(Distribution outcome) {
    return monitor.histogram(outcome).buckets().stream().mapToLong(Bucket::count).sum();
  }

  /** Returns the durations of all outcomes as one histogram. */
  public List<Bucket> durations() {
    Map<Long, Bucket> all = new TreeMap<>();
    for (var outcome : EnumSet.range(Distribution.COMMITTED_WRITE, Distribution.REJECTED_READ)) {
      for (Bucket each : monitor.histogram(outcome).buckets()) {
        long top = each.upperBound();
        all.merge(top, each, (a, b) -> new Bucket(top, a.count() + b.count(), a.sum() + b.sum()));
      }
    }
    return List.copyOf(all.values());
  }

  /** Returns the number of requests that were rejected, or whose outcome is unknown. */
  public long failures() {
    return Stream.of(rejectedWrites.values(), rejectedReads.values(), unknown.values())
        .flatMapToLong(reasons -> reasons.stream().mapToLong(LongAdder::sum))
        .sum();
  }

  /** Number of requests that have no outcome yet, the node's own among them. */
  public synchronized long inFlight() {
    return underWay.stream().mapToLong(AtomicInteger::get).sum();
  }

  public long committedWrites() {
    return total(Distribution.COMMITTED_WRITE);
  }

  public long rejectedWrites(RejectReason reason) {
    return of(rejectedWrites, reason).sum();
  }

  public long unknownWrites(UnknownReason reason) {
    return of(unknown, reason).sum();
  }

  public long answeredReads() {
    return total(Distribution.ANSWERED_READ);
  }

  public long rejectedReads(RejectReason reason) {
    return of(rejectedReads, reason).sum();
  }
}
