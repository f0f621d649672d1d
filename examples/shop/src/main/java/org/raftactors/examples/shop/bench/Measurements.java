package org.raftactors.examples.shop.bench;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.stream.ThrottleMode;
import org.apache.pekko.stream.javadsl.Source;

/** Takes the figures one after the other, and prints a line of JSON for each figure. */
final class Measurements {

  private static final int MANY = 256;

  /** Entities that take turns as the one entity, since its place in the cluster matters. */
  private static final int TURNS = 12;

  private static final int LIVE_EVENTS_A_SECOND = 100;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final ActorSystem<?> system;
  private final ClusterSharding sharding;
  private final EventsByTagQuery queries;
  private final Duration warm;
  private final Duration measure;
  private final int recovered;
  private final int eventsEach;

  /** Another journal may still hold the events of an earlier run. */
  private final String run = UUID.randomUUID().toString().substring(0, 8);

  Measurements(ActorSystem<?> system) {
    Config config = system.settings().config().getConfig("shop");
    this.system = system;
    this.sharding = ClusterSharding.get(system);
    this.queries =
        PersistenceQuery.get(system)
            .getReadJournalFor(EventsByTagQuery.class, config.getString("read-journal"));
    this.warm = Duration.ofSeconds(config.getInt("bench.warm"));
    this.measure = Duration.ofSeconds(config.getInt("bench.measure"));
    this.recovered = config.getInt("bench.recover-entities");
    this.eventsEach = config.getInt("bench.recover-events");
  }

  void run() {
    CompletableFuture<Boolean> isUp = new CompletableFuture<>();
    Cluster.get(system).registerOnMemberUp((Runnable) () -> isUp.complete(true));
    isUp.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();

    List<String> many = ids("many", MANY);
    List<String> single = ids("one", TURNS);
    awaitStart(many);
    awaitStart(single);
    write(List.of(many), warm);
    List<List<String>> inTurns = single.stream().map(List::of).toList();
    write(inTurns, warm.dividedBy(4));
    System.out.println(write(inTurns, measure));
    System.out.println(write(List.of(many), measure));
    System.out.println(recover());
    System.out.println(follow());
  }

  /** A recovery fails if the journal is not ready yet, and the question to the entity is lost. */
  private void awaitStart(List<String> ids) {
    Duration each = Duration.ofSeconds(5);
    forAll(
        ids,
        id ->
            Patterns.retry(
                () ->
                    sharding
                        .entityRefFor(Recorder.TYPE, id)
                        .<Long>ask(Recorder.Replayed::new, each),
                (int) PATIENCE.dividedBy(each),
                system.executionContext()));
  }

  /** Lets groups of entities write in turn, each entity with one command in flight. */
  private String write(List<List<String>> groups, Duration time) {
    Histogram latencies = new ConcurrentHistogram(3);
    long start = System.nanoTime();
    for (List<String> group : groups) {
      long end = System.nanoTime() + time.toNanos() / groups.size();
      forAll(group, id -> writeUntil(id, end, latencies, new CompletableFuture<>()));
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return line(
        "write",
        "\"entities\": %d, \"events_per_second\": %.0f, %s",
        groups.get(0).size(),
        latencies.getTotalCount() / seconds,
        percentiles(latencies));
  }

  private CompletionStage<Boolean> writeUntil(
      String id, long end, Histogram latencies, CompletableFuture<Boolean> done) {
    long sentAt = System.nanoTime();
    var unused =
        ask(id, replyTo -> new Recorder.Write(1, sentAt, replyTo))
            .whenComplete(
                (count, failure) -> {
                  long now = System.nanoTime();
                  latencies.recordValue(now - sentAt);
                  if (failure != null) {
                    done.completeExceptionally(failure);
                  } else if (now - end >= 0) {
                    done.complete(true);
                  } else {
                    writeUntil(id, end, latencies, done);
                  }
                });
    return done;
  }

  private String recover() {
    List<String> all = ids("recovered", recovered);
    forAll(all, id -> ask(id, replyTo -> new Recorder.Write(eventsEach, 0, replyTo)));
    secondsToRecover(all.subList(0, recovered / 10)); // warms up
    return line(
        "recover",
        "\"entities\": %d, \"events_each\": %d, \"seconds\": %.2f",
        recovered,
        eventsEach,
        secondsToRecover(all));
  }

  private double secondsToRecover(List<String> ids) {
    forAll(ids, id -> ask(id, Recorder.Unload::new));
    long start = System.nanoTime();
    forAll(ids, id -> ask(id, Recorder.Replayed::new).thenApply(count -> checked(id, count)));
    return (System.nanoTime() - start) / 1e9;
  }

  private long checked(String id, long replayed) {
    if (replayed != eventsEach) {
      throw new IllegalStateException(
          "the entity %s has replayed %d events instead of %d".formatted(id, replayed, eventsEach));
    }
    return replayed;
  }

  /** The writer and the query are in this process, so they read the same clock. */
  private String follow() {
    List<String> ids = ids("live", TURNS);
    awaitStart(ids);
    long uncounted = 1 + warm.toSeconds() * LIVE_EVENTS_A_SECOND / 4;
    long events = uncounted + measure.toSeconds() * LIVE_EVENTS_A_SECOND;
    Histogram delays = new ConcurrentHistogram(3);
    var arrivals =
        queries
            .eventsByTag(run + "-live", Offset.noOffset())
            .idleTimeout(PATIENCE)
            .take(events)
            .drop(uncounted)
            .runForeach(
                each ->
                    delays.recordValue(System.nanoTime() - Recorder.sentAt((byte[]) each.event())),
                system);
    join(
        Source.cycle(ids::iterator)
            .take(events)
            .throttle(LIVE_EVENTS_A_SECOND, Duration.ofSeconds(1), 2, ThrottleMode.shaping())
            .mapAsyncUnordered(
                TURNS, id -> ask(id, replyTo -> new Recorder.Write(1, System.nanoTime(), replyTo)))
            .run(system));
    join(arrivals);
    return line("query", "\"events\": %d, %s", delays.getTotalCount(), percentiles(delays));
  }

  private List<String> ids(String group, int count) {
    return IntStream.range(0, count).mapToObj(i -> run + "-" + group + "/" + i).toList();
  }

  private CompletionStage<Long> ask(String id, Function<ActorRef<Long>, Recorder.Command> command) {
    return sharding.entityRefFor(Recorder.TYPE, id).<Long>ask(command::apply, PATIENCE);
  }

  private <T> void forAll(List<String> ids, Function<String, CompletionStage<T>> work) {
    join(Source.from(ids).mapAsyncUnordered(MANY, work::apply).run(system));
  }

  private static void join(CompletionStage<?> stage) {
    stage.toCompletableFuture().join();
  }

  private static String percentiles(Histogram nanos) {
    return String.format(
        Locale.ROOT,
        "\"p50_ms\": %.2f, \"p99_ms\": %.2f",
        nanos.getValueAtPercentile(50) / 1e6,
        nanos.getValueAtPercentile(99) / 1e6);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private static String line(String kind, String format, Object... values) {
    return "{\"kind\": \"" + kind + "\", " + String.format(Locale.ROOT, format, values) + "}";
  }
}
