package org.raftactors.cluster.internal.client.projection;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.LogEvent;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.raftactors.internal.commands.stream.LogSource;
import org.raftactors.internal.support.pekko.OwnStreams;
import org.raftactors.internal.support.process.Stages;

/**
 * Runs one stream for each partition of an offset, and fills the {@link Backlog} with
 * back-pressure. Owned by the runner's actor.
 */
final class Feeds {

  private final class Feed {
    final PartitionId partition;
    final SharedKillSwitch end = KillSwitches.shared("projection");

    final LogSource<FollowedCommand> source;

    Feed(Token after) {
      this.partition = after.partition();
      this.source = eventsAfter(after);
    }

    boolean isCurrent() {
      return equals(feeds.get(partition));
    }
  }

  /** A stream that delivers its next element when {@code demand} is completed. */
  private record Paused(Feed feed, CompletableFuture<Done> demand) {}

  private final ActorSystem<?> system;
  private final ProjectedLogs logs;
  private final Backlog backlog;
  private final Executor actor;
  private final boolean outcomes;
  private final SortedMap<PartitionId, Feed> feeds = new TreeMap<>();
  private final SortedMap<PartitionId, Throwable> failures = new TreeMap<>();
  private final Queue<Paused> paused = new ArrayDeque<>();

  Feeds(
      ActorSystem<?> system,
      ProjectedLogs logs,
      Backlog backlog,
      Executor actor,
      boolean outcomes) {
    this.system = system;
    this.logs = logs;
    this.backlog = backlog;
    this.actor = actor;
    this.outcomes = outcomes;
  }

  /** Opens and closes streams to fit an offset, and resumes those that have room again. */
  void follow(Offset offset) {
    List.copyOf(feeds.keySet()).stream()
        .filter(partition -> !offset.tokens().containsKey(partition))
        .forEach(this::close);
    offset.tokens().forEach((id, after) -> feeds.computeIfAbsent(id, any -> open(after)));
    for (int left = paused.size(); left > 0; left--) {
      resume(paused.remove());
    }
  }

  private Feed open(Token after) {
    Feed feed = new Feed(after);
    var unused =
        Stages.plain(
                Source.fromGraph(feed.source)
                    .mapAsync(1, event -> deliver(feed, event))
                    .via(feed.end.flow())
                    .toMat(Sink.ignore(), Keep.right())
                    .run(OwnStreams.of(system)),
                actor)
            .whenCompleteAsync((done, failure) -> ended(feed, Stages.cause(failure)), actor);
    return feed;
  }

  /**
   * The offset must also pass entries without commands. Otherwise a quiet partition whose replicas
   * have moved would seem to have a gap, because a new replica's log begins after those entries.
   */
  private LogSource<FollowedCommand> eventsAfter(Token after) {
    return new LogSource<>(
        after.partition(),
        Optional.of(after),
        () -> logs.replicas(after.partition()),
        command -> command,
        outcomes,
        LogSource.Emits.POSITIONS);
  }

  /** Runs on the stream's thread. */
  private CompletableFuture<Done> deliver(Feed feed, LogEvent<FollowedCommand> event) {
    Paused stream = new Paused(feed, new CompletableFuture<>());
    actor.execute(
        () -> {
          if (feed.isCurrent()) {
            backlog.add(event);
            resume(stream);
          }
        });
    return stream.demand();
  }

  private void resume(Paused stream) {
    if (!stream.feed().isCurrent()) {
      return;
    }
    if (backlog.hasRoomFor(stream.feed().partition)) {
      stream.demand().complete(Done.getInstance());
    } else {
      paused.add(stream);
    }
  }

  private void ended(Feed feed, @Nullable Throwable failure) {
    if (feed.isCurrent() && failure != null) {
      failures.put(feed.partition, failure);
    }
  }

  /** Returns the failures of the streams whose elements have all been committed. */
  List<Map.Entry<PartitionId, Throwable>> failures() {
    return failures.entrySet().stream()
        .filter(each -> !backlog.has(each.getKey()))
        .map(each -> Map.entry(each.getKey(), each.getValue()))
        .toList();
  }

  /** Returns a partition whose stream finds no replica, if there is one. */
  Optional<PartitionId> unreachable() {
    return feeds.values().stream()
        .filter(feed -> feed.source.lacksReplica())
        .map(feed -> feed.partition)
        .findFirst();
  }

  /** Accepts the failure of a stream as its proper end, so that it is not opened again. */
  void finished(PartitionId partition) {
    failures.remove(partition);
  }

  /** Closes a stream that has no element in the backlog. {@link #follow} may open it again. */
  void close(PartitionId partition) {
    failures.remove(partition);
    Feed feed = feeds.remove(partition);
    if (feed != null) {
      feed.end.shutdown();
    }
  }

  /** Closes all streams, and drops their elements. */
  void clear() {
    List.copyOf(feeds.keySet()).forEach(this::close);
    paused.clear();
    backlog.clear();
  }
}
