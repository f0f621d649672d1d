package com.example;

import static com.example.Main.await;
import static com.example.Main.expect;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.stream.javadsl.Sink;
import org.raftactors.cluster.RaftNode;

/** Uses each plugin of the replicated journal on three nodes, and stops a node in between. */
final class Journal {

  private static final String PLUGINS = "raft-actors.persistence.replicated.";

  record Add(int cents, ActorRef<Integer> replyTo) {}

  record Added(int cents) {}

  static final class Cart extends EventSourcedBehavior<Add, Added, Integer> {
    Cart() {
      super(PersistenceId.of("Cart", "alice"));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Add, Added, Integer> commandHandler() {
      return (total, add) ->
          Effect().persist(new Added(add.cents())).thenReply(add.replyTo(), now -> now);
    }

    @Override
    public EventHandler<Integer, Added> eventHandler() {
      return (total, added) -> total + added.cents();
    }

    @Override
    public Set<String> tagsFor(Added event) {
      return Set.of("carts");
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      return RetentionCriteria.snapshotEvery(2, 2);
    }
  }

  private Journal() {}

  static void run(Path data, int firstPort) throws Exception {
    List<ActorSystem<Void>> systems = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      systems.add(ActorSystem.create(Behaviors.empty(), "shop", config(node, data, firstPort)));
    }
    ActorSystem<Void> stays = systems.get(0);
    ActorSystem<Void> leaves = systems.get(2);
    for (ActorSystem<Void> system : systems) {
      Main.until(() -> await(RaftNode.get(system).health()).ready());
    }
    expect("the total", 6, add(leaves, 1, 2, 3));

    // Some classes of Pekko are first loaded when a replica stops.
    leaves.terminate();
    await(leaves.getWhenTerminated());

    expect("the total after a recovery", 10, add(stays, 4));
    query(stays);
    storeState(stays);
    var lease = LeaseProvider.get(stays).getLease("singleton", "raft-actors.lease", "n1");
    expect("the lease", true, await(lease.acquire()));
  }

  private static Config config(int node, Path data, int firstPort) {
    Map<String, Object> own =
        Map.of(
            "NODE",
            "n" + node,
            "DATA",
            data.resolve("n" + node).toString(),
            "PORT",
            firstPort + node - 1,
            "PORT_1",
            firstPort,
            "PORT_2",
            firstPort + 1,
            "PORT_3",
            firstPort + 2);
    return ConfigFactory.load(
        ConfigFactory.parseMap(own).withFallback(ConfigFactory.parseResources("journal.conf")));
  }

  private static int add(ActorSystem<Void> system, int... amounts) throws Exception {
    ActorRef<Add> cart = system.systemActorOf(new Cart(), "cart", Props.empty());
    int total = 0;
    for (int cents : amounts) {
      total =
          await(
              AskPattern.<Add, Integer>ask(
                  cart, to -> new Add(cents, to), Duration.ofMinutes(2), system.scheduler()));
    }
    return total;
  }

  private static void query(ActorSystem<Void> system) throws Exception {
    var all = List.of(new Added(1), new Added(2), new Added(3), new Added(4));
    var byTag =
        PersistenceQuery.get(system)
            .getReadJournalFor(CurrentEventsByTagQuery.class, PLUGINS + "query")
            .currentEventsByTag("carts", Offset.noOffset())
            .map(envelope -> envelope.event());
    expect("the events by tag", all, await(byTag.runWith(Sink.seq(), system)));
    var bySlices =
        PersistenceQuery.get(system)
            .getReadJournalFor(CurrentEventsBySliceQuery.class, PLUGINS + "query")
            .<Added>currentEventsBySlices("Cart", 0, 1023, Offset.noOffset())
            .map(envelope -> envelope.event());
    expect("the events by slices", all, await(bySlices.runWith(Sink.seq(), system)));
  }

  @SuppressWarnings("unchecked")
  private static void storeState(ActorSystem<Void> system) throws Exception {
    DurableStateUpdateStore<String> store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, PLUGINS + "state");
    await(store.upsertObject("Price|tea", 1, "ten", ""));
    expect("the durable state", "ten", await(store.getObject("Price|tea")).value().orElseThrow());
  }
}
