package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.archive.LogEnd;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * What a node knows about the log archive, and its three alarms. Each node measures by its own
 * clock how old the newest restore point is, so a dead archiver is noticed too. Thread-safe;
 * nothing is durable.
 */
public final class ArchiveWatch implements Extension {

  /** The age from which the newest restore point is a cause for alarm. */
  public static final Duration BEHIND = Duration.ofMinutes(5);

  private static final Duration SILENT = Duration.ofMinutes(1);

  private static final ExtensionId<ArchiveWatch> ID =
      new ExtensionId<>() {
        @Override
        public ArchiveWatch createExtension(ActorSystem<?> system) {
          return new ArchiveWatch(ProcessEnvironment.of(system));
        }
      };

  private final ProcessEnvironment process;
  private @Nullable Surroundings node;
  private List<LogEnd> endsAtPause = List.of();
  private List<LogEnd> endsAtPoint = List.of();
  private ArchiveMessage.@Nullable News news;
  private long newsAt;
  private long pointMillis;

  /** The instant of the newest point, or the start of this node until it has heard of a point. */
  private long pointAt;

  private String obstacle = "";
  private String unreadable = "";

  private ArchiveWatch(ProcessEnvironment process) {
    this.process = process;
  }

  public static ArchiveWatch get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void switchOn(Surroundings of) {
    node = of;
    pointAt = process.nanoTime();
  }

  /** Returns this node, if it runs and has an archive, and its cluster is not held. */
  synchronized Optional<Surroundings> node() {
    return Optional.ofNullable(node)
        .filter(it -> it.state().started().isDone() && !it.state().stopped().isDone())
        .filter(it -> !it.state().isHeld());
  }

  synchronized void paused(List<LogEnd> ends) {
    endsAtPause = ends;
  }

  /** Returns where this node's logs ended at the newest point, as far as that is known. */
  synchronized List<LogEnd> endsAtPoint() {
    return endsAtPoint;
  }

  synchronized void heard(ArchiveMessage.News latest) {
    if (news != null && latest.term() < news.term()) {
      return;
    }
    news = latest;
    newsAt = process.nanoTime();
    if (latest.pointMillis() != 0 && latest.pointMillis() != pointMillis) {
      pointMillis = latest.pointMillis();
      endsAtPoint = latest.obstacle().isEmpty() ? endsAtPause : endsAtPoint;
      pointAt = newsAt - TimeUnit.MILLISECONDS.toNanos(latest.pointAgeMillis());
    }
  }

  /** Notes the reason why no archiver can run; empty if there is none. */
  synchronized void waitsFor(String reason) {
    obstacle = reason;
  }

  /** Notes the reason why this node cannot read the archive; empty if it can. */
  synchronized void checked(String problem) {
    unreadable = problem;
  }

  synchronized Optional<SegmentName> newestSegment() {
    return Optional.ofNullable(news).flatMap(latest -> SegmentName.parse(latest.segment()));
  }

  synchronized boolean hasHeardOfAnObstacle() {
    return news != null && !news.obstacle().isEmpty();
  }

  /** Returns the time of the newest restore point that this node has heard of. */
  public synchronized Optional<Instant> newestPoint() {
    return pointMillis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(pointMillis));
  }

  /** Returns nothing if this node neither has an archive nor hears of one. */
  public synchronized Optional<NodeFacts.Archive> facts() {
    long now = process.nanoTime();
    ArchiveMessage.News latest = news;
    boolean isOn = node != null;
    if (!isOn && (latest == null || now - newsAt > BEHIND.toNanos())) {
      return Optional.empty();
    }
    String behind = latest == null ? "" : latest.overdue();
    if (isOn && now - pointAt > BEHIND.toNanos()) {
      behind = "there was no restore point for five minutes, because " + cause(now);
    }
    return Optional.of(
        new NodeFacts.Archive(
            isOn || pointMillis != 0 ? TimeUnit.NANOSECONDS.toMillis(now - pointAt) : 0,
            behind,
            latest == null ? "" : latest.gap(),
            isOn ? unreadable : ArchiveSettings.PATH + " names neither a directory nor a store"));
  }

  /** Describes the lack of restore points, if the newest point is older than the given time. */
  synchronized Optional<String> lackOfPoints(Duration time) {
    long now = process.nanoTime();
    if (now - pointAt <= time.toNanos()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s, because %s"
            .formatted(
                newestPoint()
                    .map(point -> "the log archive has stored no restore point since " + point)
                    .orElse("this node has heard of no restore point since its start"),
                cause(now)));
  }

  private String cause(long now) {
    if (!obstacle.isEmpty()) {
      return obstacle;
    } else if (news == null || now - newsAt > SILENT.toNanos()) {
      return "no archiver is heard: the system partition p0 has no leader, or its leader has no"
          + " settings for the archive, waits for the store, or is still copying logs";
    }
    return news.obstacle().isEmpty()
        ? "the archiver copies slower than the logs grow"
        : news.obstacle();
  }
}
