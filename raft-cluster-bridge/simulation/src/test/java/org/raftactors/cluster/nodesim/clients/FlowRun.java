package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.ProposalFailedException;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftFlow;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.clients.FlowQueue.Element;
import org.raftactors.cluster.nodesim.machine.Caller;

/**
 * One stream from a queue through a {@link RaftFlow}. It judges that the flow emits each outcome
 * once and in order, keeps its bound, and fails only for a reason that plain-actors.md gives.
 */
final class FlowRun {

  static final String JUDGE = "flows";

  /**
   * The choices of a run.
   *
   * @param longestPause the most milliseconds that the source and the consumer need for a command
   * @param outcomes the number of outcomes after which the consumer cancels
   */
  record Plan(int maxInFlight, Duration deadline, int longestPause, int outcomes) {}

  private final Calls calls;
  private final RandomGenerator random;
  private final Caller at;
  private final boolean hasIds;
  private final List<Element> elements;
  private final Plan plan;
  private final List<Long> takenAt = new ArrayList<>();
  private int emitted;
  private boolean hasEnded;
  private @Nullable Throwable failure;

  FlowRun(Calls calls, RandomGenerator random, Caller at, FlowQueue queue, Plan plan) {
    this.calls = calls;
    this.random = random;
    this.at = at;
    this.hasIds = queue.hasIds;
    this.elements = queue.open();
    this.plan = plan;
  }

  /** Starts the stream, in a task of its process. */
  void start(RaftClient<String, String, String> client) {
    RaftFlow<String, String> flow =
        RaftFlow.of(client).withMaxInFlight(plan.maxInFlight).withDeadline(plan.deadline);
    var proposing =
        hasIds
            ? flow.<Element>commandsWithIds((command, element) -> RequestId.of(element.entry, ""))
            : flow.<Element>commandsWithContext();
    var unused =
        Source.from(elements)
            .mapAsync(1, this::afterAPause)
            .map(this::take)
            .via(proposing.asFlow())
            .map(this::emit)
            .mapAsync(1, this::afterAPause)
            .take(plan.outcomes)
            .run(at.system())
            .whenCompleteAsync((done, thrown) -> ended(Calls.causeOf(thrown)), at.process());
  }

  private CompletionStage<Element> afterAPause(Element element) {
    return plan.longestPause == 0 || random.nextBoolean()
        ? CompletableFuture.completedFuture(element)
        : at.process()
            .timer(random.nextLong(plan.longestPause * 1_000_000L))
            .thenApply(any -> element);
  }

  private Pair<String, Element> take(Element element) {
    takenAt.add(now());
    if (takenAt.size() - emitted > plan.maxInFlight + 1) { // One more may wait at the flow's inlet.
      fail("holds " + (takenAt.size() - emitted) + " commands");
    }
    return Pair.create(element.take(), element);
  }

  /** A write with an id takes a leap of its clock for a suspension. See ApplyContext. */
  private long now() {
    return calls.world.now() + (hasIds ? at.process().leaptMillis() * 1_000_000 : 0);
  }

  private Element emit(Pair<ProposalResult.Committed<String>, Element> outcome) {
    Element element = outcome.second();
    calls.world.count("flow: outcome");
    if (emitted == elements.size() || !element.equals(elements.get(emitted))) {
      fail("emits " + element + " out of turn");
    } else if (outcome.first().result() == null) {
      calls.demandKeptResult(
          element.entry, new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
    } else {
      element.committed(outcome.first().result());
    }
    emitted++;
    return element;
  }

  private void ended(@Nullable Throwable thrown) {
    hasEnded = true;
    failure = thrown;
    calls.world.count("flow: " + (thrown == null ? "completes" : "fails"));
    if (thrown instanceof ProposalFailedException failed) {
      judge(failed.outcome());
    } else if (thrown == null && emitted < Math.min(plan.outcomes, elements.size())) {
      fail("completes without all its outcomes");
    } else if (thrown != null && !at.isStopping()) {
      fail("fails with " + thrown);
    }
  }

  private void judge(ProposalResult<?> outcome) {
    FlowQueue.failed(elements.subList(emitted, takenAt.size()), outcome);
    Duration tried = Duration.ofNanos(now() - takenAt.get(emitted));
    boolean isFinal;
    if (outcome instanceof ProposalResult.Rejected<?> rejected) {
      isFinal = !rejected.retryCanHelp();
      tried = tried.plus(rejected.retryAfter());
    } else {
      isFinal = outcome.equals(new ProposalResult.Unknown<>(UnknownReason.STOPPED));
    }
    if (!isFinal && tried.toMillis() < plan.deadline.toMillis() * 0.9) { // A clock may run fast.
      fail("fails with " + outcome + " before its deadline");
    }
  }

  private void fail(String problem) {
    calls.world.fail(JUDGE, this + " " + problem);
  }

  boolean isOver() {
    return hasEnded || !at.process().isAlive();
  }

  boolean hasSucceeded() {
    return hasEnded && failure == null;
  }

  @Nullable Throwable failure() {
    return failure;
  }

  int emitted() {
    return emitted;
  }

  @Override
  public String toString() {
    return "the flow %s ids through %s with %s, which has emitted %d of %s,"
        .formatted(hasIds ? "with" : "without", at.process(), plan, emitted, elements);
  }
}
