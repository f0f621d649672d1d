package org.raftactors.cluster.internal.operations.calls;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes;
import org.raftactors.cluster.internal.operations.status.ClusterReports;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer;
import org.raftactors.cluster.internal.runtime.explain.Survey;
import org.raftactors.cluster.internal.runtime.post.CallWalk;
import org.raftactors.cluster.internal.runtime.post.CallWalk.Action;
import org.raftactors.cluster.internal.runtime.post.CallWalk.Page;
import org.raftactors.cluster.internal.runtime.post.NodePost;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of operators about calls, which any node takes. Each may be repeated. A stage fails
 * with an {@link IllegalArgumentException} if its request is wrong and has changed nothing. After
 * any other failure, the change may have been made. Thread-safe.
 */
public record CallControl(
    ProcessEnvironment process,
    NodeState state,
    NodePost post,
    ClusterReports reports,
    Supplier<Optional<MapChanges>> changes) {

  private static final Logger LOG = LoggerFactory.getLogger(CallControl.class);

  private static final Duration TO_CONFIRM = Duration.ofSeconds(5);
  private static final Duration BETWEEN_SURVEYS = Duration.ofMillis(200);

  /** Lists a page of calls, as {@link CallWalk#all} describes. */
  public CompletionStage<Page> list(
      Optional<String> kind, Optional<Duration> age, String page, int limit) {
    return (kind.isPresent() && page.isEmpty() ? check(kind.get()) : completedStage(kind))
        .thenCompose(known -> mapped())
        .thenCompose(map -> walk(Action.LIST).all(kind.orElse(""), age, page, limit));
  }

  /** Cancels one call. Its key gets the command of its deadline, unless an outcome comes first. */
  public CompletionStage<Page> cancel(
      String key, String id, Optional<PartitionId> in, boolean silently) {
    return mapped()
        .thenCompose(map -> canceller(silently).one(key, id, in))
        .whenComplete((done, failure) -> log(done, "the id " + LogText.key(id)));
  }

  /** Cancels the old calls of a kind for some seconds. Go on with the {@link Page#next}. */
  public CompletionStage<Page> cancelAll(String kind, Duration age, String page, boolean silently) {
    return (page.isEmpty() || kind.isEmpty() ? check(kind) : completedStage(kind))
        .thenCompose(known -> mapped())
        .thenCompose(
            map -> canceller(silently).all(kind, Optional.of(age), page, Integer.MAX_VALUE))
        .whenComplete((done, failure) -> log(done, "the kind " + LogText.key(kind)));
  }

  /** A starting node has no map or an old one, by which the cluster would seem to have no calls. */
  private CompletionStage<?> mapped() {
    return changes
        .get()
        .<CompletionStage<?>>map(MapChanges::awaitRoutingMap)
        .orElseGet(() -> failedStage(new IllegalStateException(ChangeOutcomes.NOT_STARTED)));
  }

  private CallWalk canceller(boolean silently) {
    return walk(silently ? Action.CANCEL_SILENTLY : Action.CANCEL);
  }

  private CallWalk walk(Action action) {
    return new CallWalk(post, state, process, action);
  }

  private static void log(@Nullable Page done, String subject) {
    if (done != null && done.cancelled() > 0) {
      LOG.info("an operator has cancelled calls with {}: {}", subject, done.cancelled());
    }
  }

  /**
   * Pauses a kind.
   *
   * @return {@link ClusterChange.Accepted} once all nodes have confirmed that they start no more
   *     attempts. If some have not, the pause stays stored, and the outcome is unknown
   */
  public CompletionStage<ClusterChange> pause(String kind) {
    return store(kind, true)
        .thenCompose(
            stored ->
                stored instanceof ClusterChange.Accepted
                    ? confirm(kind, process.nanoTime() + TO_CONFIRM.toNanos())
                    : completedStage(stored));
  }

  /** Ends the pause of a kind. It does not end the hold after a restore. */
  public CompletionStage<ClusterChange> unpause(String kind) {
    return store(kind, false);
  }

  private CompletionStage<ClusterChange> store(String kind, boolean paused) {
    String key = ClusterMap.PAUSED_CALLS + kind;
    String value = paused ? "paused" : "";
    return check(kind)
        .thenCompose(
            known ->
                ChangeOutcomes.of(
                    changes.get(),
                    started ->
                        started.change(
                            map ->
                                map.pausesCalls(kind) == paused
                                    ? Optional.empty()
                                    : Optional.of(
                                        new SystemCommand.PutSetting(map.version(), key, value)),
                            ChangeOutcomes.PATIENCE)));
  }

  private CompletionStage<ClusterChange> confirm(String kind, long end) {
    return survey()
        .thenCompose(
            survey -> {
              List<String> missing = new ArrayList<>();
              survey
                  .answers()
                  .forEach((node, it) -> doubt(it, kind).ifPresent(why -> missing.add(node + why)));
              if (missing.isEmpty()) {
                return completedStage(new ClusterChange.Accepted());
              } else if (process.nanoTime() - end < 0) {
                return completedStage(kind)
                    .thenComposeAsync(same -> confirm(kind, end), process.delayed(BETWEEN_SURVEYS));
              }
              return completedStage(
                  new ClusterChange.Unknown(
                      ("the pause of %s is stored, but %s. Such a node may still attempt calls, so"
                              + " stop or upgrade it, or run the command again. A node of this"
                              + " release that is down obeys the pause when it starts")
                          .formatted(LogText.key(kind), String.join(", and ", missing))));
            });
  }

  private static Optional<String> doubt(NodeAnswer answer, String kind) {
    Optional<List<CallFacts.Kind>> kinds = answer.facts().calls().flatMap(CallFacts::kinds);
    if (kinds.isEmpty()) {
      boolean isOld = answer.kind() == NodeAnswer.Kind.TOLD;
      return Optional.of(isOld ? " runs a release that ignores pauses" : " does not answer");
    }
    return kinds.get().stream().anyMatch(each -> each.paused() && each.name().equals(kind))
        ? Optional.empty()
        : Optional.of(" has not heard of it");
  }

  /** A kind exists while some node has a handler for it, has had its calls, or knows its pause. */
  private CompletionStage<?> check(String kind) {
    return survey()
        .thenAccept(
            survey -> {
              Set<String> known = new TreeSet<>();
              survey.answers().values().stream()
                  .flatMap(answer -> answer.facts().calls().flatMap(CallFacts::kinds).stream())
                  .forEach(kinds -> kinds.forEach(each -> known.add(each.name())));
              if (!known.contains(kind)) {
                throw new IllegalArgumentException(
                    "no node that answers knows the kind %s. The known kinds are %s"
                        .formatted(LogText.key(kind), known.stream().map(LogText::key).toList()));
              }
            });
  }

  private CompletionStage<Survey> survey() {
    return reports.survey(Optional.of(ClusterMap.SYSTEM));
  }
}
