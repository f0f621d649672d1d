package org.raftactors.monitoring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.process.ProcessEnvironment;

/**
 * The latest reports of the projections that run in an actor system. On a node, it also has the
 * reports that clients without a replica send. Thread-safe, and nothing is durable.
 */
@InternalApi
public final class ProjectionDelays implements Extension {
  private static final class Id extends ExtensionId<ProjectionDelays> {
    @Override
    public ProjectionDelays createExtension(ActorSystem<?> system) {
      return new ProjectionDelays(ProcessEnvironment.of(system));
    }
  }

  /**
   * What a runner says about itself. It travels as CBOR, and has none of the application's data.
   *
   * @param process the address of the runner's actor system
   * @param millis the time by which the projection is behind
   * @param reason the cause of the delay, as a clause of a sentence
   * @param ended true if the runner has ended with a failure, so that its delay keeps growing
   */
  public record Report(String name, String process, long millis, String reason, boolean ended) {}

  private record Noted(Report report, long nanos, boolean isOwn) {
    Report at(long now) {
      long millis = report.millis + (report.ended ? (now - nanos) / 1_000_000 : 0);
      return new Report(report.name, report.process, millis, report.reason, report.ended);
    }
  }

  private static final Id ID = new Id();
  private static final int MOST_REPORTS = 4_096;

  /** A client repeats its reports with each round of probes, at least twice in this time. */
  private static final long REMEMBERED = Duration.ofSeconds(25).toNanos();

  private final ProcessEnvironment process;
  private final Map<String, Noted> reports = new TreeMap<>();

  private ProjectionDelays(ProcessEnvironment process) {
    this.process = process;
  }

  public static ProjectionDelays get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Keeps the report of a runner in this process, or of a client's runner. */
  public synchronized void note(Report report, boolean isOwn) {
    String key = isOwn ? report.name() : report.name() + " " + report.process();
    if (reports.containsKey(key) || unexpired().size() < MOST_REPORTS) {
      reports.put(key, new Noted(report, process.nanoTime(), isOwn));
    }
  }

  /** Drops the report of a runner in this process that was stopped on purpose. */
  public synchronized void forget(String name) {
    reports.remove(name);
  }

  /** Returns one report for each projection. */
  public synchronized List<Report> all() {
    return best(unexpired().values().stream().map(each -> each.at(process.nanoTime())));
  }

  private Map<String, Noted> unexpired() {
    reports.values().removeIf(each -> !each.isOwn && process.nanoTime() - each.nanos > REMEMBERED);
    return reports;
  }

  /** Chooses the least delay of each projection, because one working runner is enough. */
  public static List<Report> best(Stream<Report> reports) {
    Map<String, Report> best = new TreeMap<>();
    reports.forEach(each -> best.merge(each.name, each, (a, b) -> a.millis <= b.millis ? a : b));
    return List.copyOf(best.values());
  }
}
