package org.raftactors.examples.released;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.journal.RaftLease;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.query.javadsl.RaftReadJournal;

/**
 * An application on the replicated journal, as users of release 0.3.0 have written it. It also runs
 * with the jars of the last release, so it must use nothing that is newer.
 */
public final class ReleasedShop implements SampleNode {

  /** The only cart that keeps all its events. The others delete what a snapshot covers. */
  public static final String AUDITED = "audited";

  private static final int EVENTS_PER_SNAPSHOT = 4;

  final ActorSystem system;

  /**
   * Starts a member with the settings of the manual.
   *
   * @param ports of the nodes n1, n2 and so on
   * @param number of this node, from 1
   */
  public ReleasedShop(List<Integer> ports, int number, Path directory, boolean bootstrap) {
    this(ports, number, directory, bootstrap, "");
  }

  /** Takes further settings below {@code raft-actors}. */
  ReleasedShop(List<Integer> ports, int number, Path directory, boolean bootstrap, String more) {
    StringBuilder settings =
        new StringBuilder(
            """
            include required(classpath("raft-persistence.conf"))
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            pekko.cluster.downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
            raft-actors.node { node-id = n%d, partitions = 2, bootstrap = %s }
            raft-actors.persistence.rocksdb.store.directory = "%s"
            raft-actors { %s }
            """
                .formatted(ports.get(number - 1), number, bootstrap, directory, more));
    if (number == 1) { // After a slow restart, it would otherwise form a second Pekko cluster.
      settings.append("pekko.cluster.seed-node-timeout = 5m\n");
    }
    for (int i = 0; i < ports.size(); i++) {
      settings.append(
          """
          raft-actors.node.initial-nodes += "n%d@127.0.0.1:%d"
          pekko.cluster.seed-nodes += "pekko://shop@127.0.0.1:%d"
          """
              .formatted(i + 1, ports.get(i), ports.get(i)));
    }
    system =
        ActorSystem.create(
            "shop", ConfigFactory.load(ConfigFactory.parseString(settings.toString())));
  }

  public NodeHealth health() {
    return get(RaftNode.get(Adapter.toTyped(system)).health());
  }

  /** Recovers a cart, adds an item, and returns all its items with a comma after each. */
  public String add(String cart, String item) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    system.actorOf(Props.create(Cart.class, () -> new Cart(cart, item, answer)));
    return get(answer);
  }

  /** Returns the items of a cart's remaining events in the same form, by a query for its tag. */
  public String tagged(String cart) {
    return get(
        PersistenceQuery.get(system)
            .getReadJournalFor(RaftReadJournal.class, RaftPersistence.READ_JOURNAL)
            .currentEventsByTag(cart, Offset.noOffset())
            .runFold("", (items, envelope) -> items + envelope.event() + ",", system));
  }

  /** Replaces a durable state, and returns its previous value and revision. */
  @SuppressWarnings("unchecked") // the registry takes a class without type arguments
  String exchangePrice(String price) {
    DurableStateUpdateStore<String> store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftPersistence.STATE_STORE);
    var before = get(store.getObject("Price|tea"));
    get(store.upsertObject("Price|tea", before.revision() + 1, price, "prices"));
    return before.value().orElse("none") + " at " + before.revision();
  }

  /** Acquires and releases a lease, and returns the number of the grant. */
  long takeLease() {
    var lease =
        (RaftLease) LeaseProvider.get(system).getLease("stock", "raft-actors.lease", "shop");
    get(lease.acquire());
    long number = lease.grantNumber().orElseThrow();
    get(lease.release());
    return number;
  }

  @Override
  public RaftCluster cluster() {
    return RaftNode.get(Adapter.toTyped(system)).cluster();
  }

  @Override
  public void close() {
    get(CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  /** Lives for one item, so that each item needs a recovery. */
  private static final class Cart extends AbstractPersistentActor {
    private final String name;
    private final String item;
    private final CompletableFuture<String> answer;
    private String items = "";
    private boolean isStored;

    Cart(String name, String item, CompletableFuture<String> answer) {
      this.name = name;
      this.item = item;
      this.answer = answer;
    }

    @Override
    public String persistenceId() {
      return "Cart|" + name;
    }

    @Override
    public Receive createReceiveRecover() {
      return receiveBuilder()
          .match(SnapshotOffer.class, offer -> items = (String) offer.snapshot())
          .match(String.class, event -> items += event + ",")
          .match(RecoveryCompleted.class, done -> getSelf().tell(item, getSelf()))
          .build();
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(String.class, event -> persist(new Tagged(event, Set.of(name)), any -> stored()))
          .match(SaveSnapshotSuccess.class, saved -> deleteMessages(lastSequenceNr()))
          .match(
              DeleteMessagesSuccess.class,
              deleted ->
                  deleteSnapshots(
                      SnapshotSelectionCriteria.create(lastSequenceNr() - 1, Long.MAX_VALUE)))
          .matchAny(last -> getContext().stop(getSelf()))
          .build();
    }

    private void stored() {
      isStored = true;
      items += item + ",";
      if (lastSequenceNr() % EVENTS_PER_SNAPSHOT == 0 && !name.equals(AUDITED)) {
        saveSnapshot(items);
      } else {
        getContext().stop(getSelf());
      }
    }

    @Override
    public void postStop() {
      if (isStored) {
        answer.complete(items);
      } else {
        answer.completeExceptionally(new IllegalStateException(item + " may not be stored"));
      }
    }
  }
}
