package org.raftactors.cluster.internal.runtime.explain;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.calls.attempts.KindStatus;
import org.raftactors.internal.support.monitoring.ShellWord;

/**
 * The calls of the partitions that a node leads. They travel as {@link NodeFacts} do.
 *
 * @param hasHandlers true if an application of the node can make calls
 * @param awaitsResume true if a restore or a recovery holds the calls of the cluster
 * @param kinds those that have a handler, have had calls or are paused; empty from release 0.7.0
 */
public record CallFacts(
    boolean hasHandlers, boolean awaitsResume, List<Backlog> backlogs, Optional<List<Kind>> kinds) {

  private static final int LONGEST_KEY = 128;

  /** The parts of a {@link KindStatus} that other nodes need. */
  public record Kind(String name, boolean paused, boolean onlyFails, int running) {

    public static Kind of(KindStatus it) {
      return new Kind(it.kind(), it.isPaused(), it.onlyFails(), it.running());
    }
  }

  /**
   * The pending calls that have the same kind and wait for the same cause.
   *
   * @param cause the name of a {@link KindStatus.Cause}, perhaps of a later release
   * @param exception the class of the last failure in the partition of the oldest call, if any
   * @param key the key of an affected call in that partition, as a word of a shell
   */
  public record Backlog(
      String kind,
      String cause,
      String exception,
      long count,
      long ageMillis,
      PartitionId partition,
      String key) {

    List<String> subject() {
      return List.of(kind, cause);
    }

    Backlog plus(Backlog other) {
      Backlog older = ageMillis >= other.ageMillis ? this : other;
      return new Backlog(
          kind,
          cause,
          older.exception,
          count + other.count,
          older.ageMillis,
          older.partition,
          older.key);
    }
  }

  /**
   * Sums up the state of a node's attempts.
   *
   * @param paused the paused kinds of a map that was read before the status
   * @param only leaves out the calls of all other partitions
   */
  public static CallFacts of(
      List<String> paused,
      List<KindStatus> kinds,
      boolean awaitsResume,
      Optional<PartitionId> only) {
    Map<List<String>, Backlog> backlogs = new LinkedHashMap<>();
    for (KindStatus kind : kinds) {
      // A handler may take as long as its timeout allows.
      boolean allRun =
          kind.waiting().stream().mapToLong(KindStatus.Waiting::count).sum() <= kind.running();
      for (KindStatus.Waiting each : kind.waiting()) {
        PartitionId partition = new PartitionId(each.partition());
        boolean isWell = allRun && each.cause() == KindStatus.Cause.NONE;
        if (!isWell && only.orElse(partition).equals(partition)) {
          Backlog backlog =
              new Backlog(
                  kind.kind(),
                  each.cause().name(),
                  each.exception(),
                  each.count(),
                  each.ageMillis(),
                  partition,
                  ShellWord.upTo(LONGEST_KEY, each.key()));
          backlogs.merge(backlog.subject(), backlog, Backlog::plus);
        }
      }
    }
    boolean hasHandlers = kinds.stream().anyMatch(KindStatus::hasHandler);
    Map<String, Kind> byName = new TreeMap<>();
    paused.forEach(name -> byName.put(name, new Kind(name, true, false, 0)));
    kinds.forEach(kind -> byName.put(kind.kind(), Kind.of(kind)));
    return new CallFacts(
        hasHandlers,
        awaitsResume,
        List.copyOf(backlogs.values()),
        Optional.of(List.copyOf(byName.values())));
  }
}
