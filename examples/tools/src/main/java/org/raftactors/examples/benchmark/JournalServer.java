package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.RaftNode;

/** A process with persistent actors, on the replicated journal or on Pekko's JDBC journal. */
final class JournalServer {

  /** With this property, the process uses the JDBC journal. */
  static final String JDBC_URL = "benchmark.jdbc-url";

  private static final String JDBC =
      """
      pekko.persistence.journal.plugin = jdbc-journal
      jdbc-journal.use-shared-db = slick
      pekko-persistence-jdbc.shared-databases.slick {
        profile = "slick.jdbc.PostgresProfile$"
        db { driver = org.postgresql.Driver, url = ${benchmark.jdbc-url} }
      }
      """;

  private static final int EVENT_BYTES = 256;
  private static final int EVENTS_AT_ONCE = 100;

  /** Stores so many events, and is answered with the number of all events of the entity. */
  private record Store(int events, CompletableFuture<Long> answer) {}

  /** It stops after a command without events, and answers that when it has stopped. */
  private static final class Entity extends EventSourcedBehavior<Store, byte[], Long> {
    private @Nullable Store last;

    Entity(String id) {
      super(PersistenceId.of("Account", id));
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Set<String> tagsFor(byte[] event) {
      return Set.of("accounts");
    }

    @Override
    public EventHandler<Long, byte[]> eventHandler() {
      return (count, _) -> count + 1;
    }

    @Override
    public CommandHandler<Store, byte[], Long> commandHandler() {
      return (_, store) -> {
        last = store;
        List<byte[]> events =
            Stream.generate(() -> Work.noise(EVENT_BYTES)).limit(store.events).toList();
        return events.isEmpty()
            ? Effect().stop()
            : Effect().persist(events).thenRun(store.answer::complete);
      };
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder().onSignal(PostStop.instance(), this::stopped).build();
    }

    private void stopped(Long count) {
      if (last != null && last.events == 0) {
        last.answer.complete(count);
      } else if (last != null) {
        last.answer.completeExceptionally(
            new Callers.WrongAnswer("a write has stopped its entity"));
      }
    }
  }

  private final ActorSystem<Void> system;
  private final AtomicLong actors = new AtomicLong();
  private final Queue<ActorRef<Store>> idle = new ConcurrentLinkedQueue<>();

  private JournalServer(Config config) {
    system = ActorSystem.create(Behaviors.empty(), "journal", ConfigFactory.load(config));
  }

  /**
   * Runs one process.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if it cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    boolean isReplicated = System.getProperty(JDBC_URL) == null;
    JournalServer server =
        new JournalServer(
            isReplicated
                ? WalletServer.place(arguments)
                    .withFallback(ConfigFactory.parseResources("raft-persistence.conf"))
                : ConfigFactory.parseString(JDBC));
    if (isReplicated) {
      RaftNode node = RaftNode.get(server.system);
      while (!node.ready().toCompletableFuture().join()) {
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
    sayings.say("ready");
    sayings.obey(
        words ->
            sayings.inBackground(
                same -> sayings.say("done " + server.obey(Work.parse(same))), words));
  }

  /** The application of a load is the prefix of its entities' ids, and its size their events. */
  private ObjectNode obey(Work work) throws IOException {
    return switch (work.what()) {
      case "write" -> write(work);
      case "fill" -> work.run(i -> () -> fill(spawn(work.application() + i), work.size()));
      case "recover" -> work.run(i -> () -> recover(work.application() + i, work.size()));
      default -> throw Sayings.unknown(List.of(work.what()));
    };
  }

  /** At least twelve entities take turns, because their partitions have different leaders. */
  private ObjectNode write(Work work) {
    List<CompletableFuture<Long>> starts = new ArrayList<>();
    while (idle.size() < Math.max(12, work.window())) {
      ActorRef<Store> entity = spawn(UUID.randomUUID().toString());
      idle.add(entity);
      starts.add(store(entity, 1));
    }
    starts.forEach(CompletableFuture::join);
    return work.run(
        _ ->
            () -> {
              ActorRef<Store> entity = idle.remove();
              return store(entity, 1).thenApply(_ -> idle.add(entity)).thenApply(_ -> 0L);
            });
  }

  private CompletionStage<Long> fill(ActorRef<Store> entity, long events) {
    int next = (int) Math.min(EVENTS_AT_ONCE, events);
    return events == 0
        ? store(entity, 0).thenApply(_ -> 0L)
        : store(entity, next).thenCompose(_ -> fill(entity, events - next));
  }

  private CompletionStage<Long> recover(String id, long events) {
    return store(spawn(id), 0)
        .thenApply(
            count -> {
              if (count != events) {
                throw new Callers.WrongAnswer(
                    id + " has recovered " + count + " events instead of " + events);
              }
              return 0L;
            });
  }

  private ActorRef<Store> spawn(String id) {
    return system.systemActorOf(new Entity(id), "e" + actors.incrementAndGet(), Props.empty());
  }

  private static CompletableFuture<Long> store(ActorRef<Store> entity, int events) {
    Store store = new Store(events, new CompletableFuture<>());
    entity.tell(store);
    return store.answer;
  }
}
