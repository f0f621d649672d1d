package org.raftactors.cluster.internal.client;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.Histogram.Bucket;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Outcomes that the clients of a node have given to the application, after all retries. The
 * library's own requests are counted apart, so that they neither hide nor cause a rate of failures.
 * Thread-safe.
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
  private final Map<RejectCause, LongAdder> rejectedWrites = adders(RejectCause.known());
  private final Map<RejectCause, LongAdder> rejectedReads = adders(RejectCause.known());
  private final Map<UnknownReason, LongAdder> unknown = adders(List.of(UnknownReason.values()));
  private final LongAdder internalSuccesses = new LongAdder();
  private final LongAdder internalFailures = new LongAdder();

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

  private static <E> Map<E, LongAdder> adders(List<E> reasons) {
    return reasons.stream().collect(Collectors.toMap(reason -> reason, any -> new LongAdder()));
  }

  private static <E> LongAdder of(Map<E, LongAdder> adders, E reason) {
    return Objects.requireNonNull(adders.get(reason));
  }

  synchronized void watch(AtomicInteger requests) {
    underWay.add(requests);
  }

  /** Counts a {@link ProposalResult}, a {@link ReadResult} or an {@link ExactlyOnceEnd}. */
  void count(Object outcome, long nanos, boolean isInternal) {
    Object result = outcome instanceof ExactlyOnceEnd end ? resultOf(end) : outcome;
    if (isInternal) {
      boolean hasFailed = result instanceof Rejection || result instanceof ProposalResult.Unknown;
      (hasFailed ? internalFailures : internalSuccesses).increment();
    } else if (result instanceof ProposalResult.Rejected<?> rejected) {
      of(rejectedWrites, knownCause(rejected)).increment();
      record(Distribution.REJECTED_WRITE, nanos);
    } else if (result instanceof ReadResult.Rejected<?> rejected) {
      of(rejectedReads, knownCause(rejected)).increment();
      record(Distribution.REJECTED_READ, nanos);
    } else if (result instanceof ProposalResult.Unknown<?> open) {
      of(unknown, open.reason()).increment();
      record(Distribution.UNKNOWN_WRITE, nanos);
    } else {
      boolean isRead = result instanceof ReadResult.Answered;
      record(isRead ? Distribution.ANSWERED_READ : Distribution.COMMITTED_WRITE, nanos);
    }
  }

  /** Counts and returns the rejection of a request that has not reached an engine. */
  public <T> T refused(T rejection) {
    count(rejection, AT_ONCE, false);
    return rejection;
  }

  /** Returns what an outcome counts as if decoding it throws. A {@code tell} answers the same. */
  static Object unreadable(Object outcome) {
    Object result = outcome instanceof ExactlyOnceEnd end ? resultOf(end) : outcome;
    if (result instanceof ReadResult.Answered) {
      return Rejections.of(RejectCause.ANSWER_UNREADABLE).asReadResult();
    }
    return result instanceof Rejection
        ? result
        : new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
  }

  /** A stage that fails counts as a rejection, because its request was not applied. */
  private static Object resultOf(ExactlyOnceEnd end) {
    if (end instanceof ExactlyOnceEnd.Answered answer) {
      return switch (answer.outcome().kind()) {
        case LOST -> new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST);
        case MISMATCH -> Rejections.of(RejectCause.REQUEST_ID_REUSED);
        default -> answer;
      };
    } else if (end instanceof ExactlyOnceEnd.Unanswered none) {
      return none.result();
    }
    return Rejections.of(RejectCause.KEY_NOT_OWNED);
  }

  /** A cause of a later release counts as the general cause of its reason. */
  private RejectCause knownCause(Rejection no) {
    return rejectedWrites.containsKey(no.cause()) ? no.cause() : RejectCause.of(no.reason());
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

  public long rejectedWrites(RejectCause cause) {
    return of(rejectedWrites, cause).sum();
  }

  public long unknownWrites(UnknownReason reason) {
    return of(unknown, reason).sum();
  }

  public long answeredReads() {
    return total(Distribution.ANSWERED_READ);
  }

  public long rejectedReads(RejectCause cause) {
    return of(rejectedReads, cause).sum();
  }

  /** Returns the number of writes and reads that were rejected for a reason. */
  public long rejections(RejectReason reason) {
    return RejectCause.known().stream()
        .filter(cause -> cause.reason() == reason)
        .mapToLong(cause -> rejectedWrites(cause) + rejectedReads(cause))
        .sum();
  }

  /** Returns the number of the library's own requests that have succeeded, or that have not. */
  public long internalRequests(boolean succeeded) {
    return (succeeded ? internalSuccesses : internalFailures).sum();
  }
}
