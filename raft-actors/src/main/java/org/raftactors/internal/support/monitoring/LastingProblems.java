package org.raftactors.internal.support.monitoring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionId;
import org.raftactors.internal.support.process.Stages;
import org.slf4j.Logger;

/**
 * The problems of an actor system that {@code explain} reports for as long as they last. A line in
 * the log tells only that a state has begun, so code that warns of a lasting state also shows it
 * here, and ends it together with its cause. Thread-safe; nothing is durable.
 */
public final class LastingProblems implements Extension {

  /** Each kind has the name of a code of {@code explain}. */
  public enum Kind {
    WAITING_COMMANDS_UNREADABLE,
    WAITING_COMMANDS_UNCHECKED,
    LOG_TIME_AHEAD,
    IDS_OUTGROW_DISK,
    CLEANUP_FAILS,
    FORGETTING_BEHIND,
    WORKER_STUCK,
    SNAPSHOTS_FAIL,
    HOST_UNRESOLVED,
    LINK_BLOCKED,
    PEKKO_MEMBER_STUCK,
    SECOND_JOURNAL,
    CLUSTER_HELD,
    SETTING_DOUBTFUL
  }

  /**
   * A problem in the words of its finding. It travels between releases as CBOR, so it grows by
   * primitives and {@code Optional} only.
   *
   * @param kind the name of a {@link Kind}, perhaps of a later release
   * @param text continues a sentence that begins with the id of the node
   * @param cause follows the text unless it is empty. Problems of several partitions make one
   *     finding if they have the same kind, cause and remedy
   */
  public record Problem(
      String kind,
      Optional<PartitionId> partition,
      String text,
      String cause,
      String remedy,
      Map<String, Long> figures) {

    /** Makes a problem of the whole node. */
    public static Problem of(Kind kind, String text, String remedy) {
      return new Problem(kind.name(), Optional.empty(), text, "", remedy, Map.of());
    }

    /** Makes the problem of data that the node no longer needs, and has failed to delete. */
    public static Problem ofCleanup(String data, Throwable failure, String retry) {
      return of(
              Kind.CLEANUP_FAILS,
              "has failed to delete " + data,
              "Remove that cause, such as missing permissions, before the room runs out. The node"
                  + " tries again "
                  + retry
                  + ".")
          .because(String.valueOf(Stages.cause(failure)));
    }

    /** Ties the problem to the replica of a partition, with which it ends at the latest. */
    public Problem in(PartitionId id) {
      return new Problem(kind, Optional.of(id), text, cause, remedy, figures);
    }

    public Problem because(String reason) {
      String cut =
          reason.length() > LONGEST_CAUSE ? reason.substring(0, LONGEST_CAUSE) + "..." : reason;
      return new Problem(kind, partition, text, cut, remedy, figures);
    }

    public Problem withFigure(String name, long value) {
      return new Problem(kind, partition, text, cause, remedy, Map.of(name, value));
    }
  }

  private static final int LONGEST_CAUSE = 1_000;

  // These bound each kind in a list. Problems without a partition make one finding each.
  private static final int MOST_OF_PARTITIONS = 1_000;
  private static final int MOST_OF_THE_NODE = 8;

  private static final Comparator<Problem> ORDER =
      Comparator.comparing(Problem::kind)
          .thenComparingLong(each -> each.partition().map(PartitionId::value).orElse(-1L))
          .thenComparing(Problem::text)
          .thenComparing(Problem::cause);

  private static final ExtensionId<LastingProblems> ID =
      new ExtensionId<>() {
        @Override
        public LastingProblems createExtension(ActorSystem<?> system) {
          return new LastingProblems(id -> Monitor.get(system).replica(id).isPresent());
        }
      };

  private final Map<Object, Supplier<List<Problem>>> sources = new ConcurrentHashMap<>();
  private final Predicate<PartitionId> hasReplica;

  public LastingProblems(Predicate<PartitionId> hasReplica) {
    this.hasReplica = hasReplica;
  }

  public static LastingProblems get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Shows a problem until {@link #end} is called, in place of the subject's earlier problem.
   *
   * @param subject any value that stands for the state; compared by {@code equals}
   */
  public void show(Object subject, Problem problem) {
    watch(subject, () -> List.of(problem));
  }

  /** Asks for the problems of a subject at each look, on any thread. The source must not block. */
  public void watch(Object subject, Supplier<List<Problem>> source) {
    sources.put(subject, source);
  }

  /** Logs and shows a doubt about the settings, which lasts as long as the actor system. */
  public void doubtSetting(Logger log, String doubt) {
    log.warn("{}", doubt);
    show(
        doubt,
        Problem.of(
            Kind.SETTING_DOUBTFUL,
            "has a doubtful setting: " + doubt,
            "Unless you mean it, correct the setting and restart the node."));
  }

  public void end(Object subject) {
    sources.remove(subject);
  }

  /**
   * Lists the present problems.
   *
   * @param only leaves out the problems of all other partitions
   */
  public List<Problem> list(Optional<PartitionId> only) {
    List<Problem> all = new ArrayList<>();
    sources.values().forEach(source -> all.addAll(source.get()));
    all.removeIf(
        each ->
            each.partition()
                .filter(id -> !only.orElse(id).equals(id) || !hasReplica.test(id))
                .isPresent());
    all.sort(ORDER);
    Map<List<?>, Integer> counts = new HashMap<>();
    List<Problem> first = new ArrayList<>();
    for (Problem each : all) {
      boolean ofPartition = each.partition().isPresent();
      int count = counts.merge(List.of(each.kind(), ofPartition), 1, Integer::sum);
      if (count <= (ofPartition ? MOST_OF_PARTITIONS : MOST_OF_THE_NODE)) {
        first.add(each);
      }
    }
    return first;
  }
}
