package org.raftactors.examples.benchmark;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.raftactors.persistence.rocksdb.RocksDbStores;

/**
 * A process without Raft, with a plain persistent actor in the place of each partition. The actors
 * have the partitions' dispatcher, journal and store, so only replication is missing.
 */
final class PlainServer {

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Write(byte[] event, long number, ActorRef<Object> replyTo) {}

  /** Persists each command as one event, and counts the events. */
  private static final class Entity extends EventSourcedBehavior<Write, byte[], Long> {

    private final CountDownLatch recovered;

    Entity(String name, CountDownLatch recovered) {
      super(PersistenceId.ofUniqueId(name));
      this.recovered = recovered;
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.instance(), count -> recovered.countDown())
          .build();
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Write, byte[], Long> commandHandler() {
      return (count, write) ->
          Effect()
              .persist(write.event())
              .thenRun(() -> write.replyTo().tell(new Target.Done(write.number())));
    }

    @Override
    public EventHandler<Long, byte[]> eventHandler() {
      return (count, event) -> count + 1;
    }

    @Override
    public String journalPluginId() {
      return "raft-actors.node.journal";
    }

    @Override
    public String snapshotPluginId() {
      return "raft-actors.node.snapshot";
    }
  }

  /** The actors, in turn. */
  private record Entities(List<ActorRef<Write>> all, ActorRef<Object> generator) implements Target {

    @Override
    public void write(Sample sample) {
      long number = sample.number();
      all.get((int) (number % all.size())).tell(new Write(sample.toArray(), number, generator));
    }

    @Override
    public void read(long number) {
      generator.tell(Failed.INSTANCE);
    }
  }

  private PlainServer() {}

  /**
   * Runs one process.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if it cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    Config config =
        ConfigFactory.parseString("pekko.actor.provider = local")
            .withFallback(BenchmarkServer.configuration(arguments));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "benchmark", config);
    DispatcherSelector dispatcher = DispatcherSelector.fromConfig(BenchmarkServer.DISPATCHER);
    int count = Integer.parseInt(arguments[3]);
    CountDownLatch recovered = new CountDownLatch(count);
    List<ActorRef<Write>> entities =
        IntStream.range(0, count)
            .mapToObj(i -> "plain" + i)
            .map(name -> system.systemActorOf(new Entity(name, recovered), name, dispatcher))
            .toList();
    LoadRunner runner = new LoadRunner(system, dispatcher, sayings);
    Target.Factory target = (generator, reads) -> new Entities(entities, generator);
    if (!recovered.await(4, TimeUnit.MINUTES)) {
      sayings.say("failed " + recovered.getCount() + " actors have not recovered");
    }
    sayings.say("ready 0 0");
    sayings.obey(
        words -> {
          switch (words.get(0)) {
            case "load" ->
                sayings.inBackground(line -> runner.run(Load.parse(line), target), words);
            case "figures" ->
                sayings.say(Figures.of(RocksDbStores.get(system).open().counters()).line());
            default -> throw Sayings.unknown(words);
          }
        });
  }
}
