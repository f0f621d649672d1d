package org.raftactors.internal.support.monitoring;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * The latest reports of the projections that run in an actor system. On a node, it also has the
 * reports that clients without a replica send. Thread-safe, and nothing is durable.
 */
public final class ProjectionDelays implements Extension {
  private static final class Id extends ExtensionId<ProjectionDelays> {
    @Override
    public ProjectionDelays createExtension(ActorSystem<?> system) {
      return new ProjectionDelays(ProcessEnvironment.of(system));
    }
  }

  /**
   * What a runner says about itself. It travels as CBOR, and may name a key, so it must not be
   * logged.
   *
   * @param process the address of the runner's actor system
   * @param millis the time by which the projection is behind
   * @param reason the cause of the delay, as a clause of a sentence
   * @param ended true if the runner has ended with a failure, so that its delay keeps growing
   * @param feedsItself true if the runner keeps handling what its own commits have written; always
   *     false from release 0.6.0
   */
  public record Report(
      String name, String process, long millis, String reason, boolean ended, boolean feedsItself) {

    /** Makes the report of a runner that does not feed itself. */
    public Report(String name, String process, long millis, String reason, boolean ended) {
      this(name, process, millis, reason, ended, false);
    }

    private Report orWorse(Report other) {
      Report worse = millis > other.millis ? this : other;
      boolean feeds = feedsItself || other.feedsItself;
      return new Report(name, worse.process, worse.millis, worse.reason, worse.ended, feeds);
    }
  }

  private record Noted(Report report, long nanos, long lifeNanos) {
    Report at(long now) {
      long millis = report.millis + (report.ended ? (now - nanos) / 1_000_000 : 0);
      return new Report(
          report.name, report.process, millis, report.reason, report.ended, report.feedsItself);
    }
  }

  private static final Id ID = new Id();
  private static final int MOST_REPORTS = 4_096;

  /** A client repeats its reports with each round of probes, at least twice in this time. */
  private static final long REMEMBERED = Duration.ofSeconds(25).toNanos();

  /** Supervisors restart a failed projection within this time, unless it has moved elsewhere. */
  private static final long RESTARTED_WITHIN = Duration.ofMinutes(3).toNanos();

  private final ProcessEnvironment process;

  /** A running runner is its own key, and a runner that has ended is kept under its name. */
  private final Map<Object, Noted> reports = new LinkedHashMap<>();

  private ProjectionDelays(ProcessEnvironment process) {
    this.process = process;
  }

  public static ProjectionDelays get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Keeps the report of a client's runner for a short time. */
  public void heard(Report report) {
    put(List.of(report.name(), report.process()), report, REMEMBERED);
  }

  /** Keeps the report of a runner in this process, until that runner is forgotten. */
  public void note(Object runner, Report report) {
    put(runner, report, Long.MAX_VALUE);
  }

  /** Keeps the last report of a runner that has failed, for its successor. */
  public void ended(Report report, boolean isSupervised) {
    put(report.name(), report, isSupervised ? RESTARTED_WITHIN : Long.MAX_VALUE);
  }

  /** Returns the delay of a projection whose last runner in this process has failed. */
  public synchronized Optional<Long> inheritedMillis(String name) {
    return Optional.ofNullable(unexpired().get(name)).map(it -> it.at(process.nanoTime()).millis);
  }

  /** The delay of a consumer is the time between its first and last failure at one position. */
  synchronized void consumerFailed(String name, String node, long position, String reason) {
    Object key = List.of(name, position);
    Noted last = unexpired().get(key);
    long millis =
        last == null ? 0 : last.report.millis + (process.nanoTime() - last.nanos) / 1_000_000;
    if (last != null || reports.size() < MOST_REPORTS / 4) { // The rest is kept for runners.
      put(key, new Report("consumer of " + name, node, millis, reason, false), RESTARTED_WITHIN);
    }
  }

  private synchronized void put(Object key, Report report, long lifeNanos) {
    if (reports.containsKey(key) || unexpired().size() < MOST_REPORTS) {
      reports.put(key, new Noted(report, process.nanoTime(), lifeNanos));
    }
  }

  /** Drops the report of a runner, or that of the failed runner with a name. */
  public synchronized void forget(Object runnerOrName) {
    reports.remove(runnerOrName);
  }

  /** Returns one report for each projection. */
  public synchronized List<Report> all() {
    return worst(unexpired().values().stream().map(each -> each.at(process.nanoTime())));
  }

  private Map<Object, Noted> unexpired() {
    reports.values().removeIf(each -> process.nanoTime() - each.nanos > each.lifeNanos);
    return reports;
  }

  /** Chooses the longest delay of each name, because its runners may fill different databases. */
  public static List<Report> worst(Stream<Report> reports) {
    Map<String, Report> worst = new TreeMap<>();
    reports.forEach(each -> worst.merge(each.name, each, Report::orWorse));
    return List.copyOf(worst.values());
  }
}
