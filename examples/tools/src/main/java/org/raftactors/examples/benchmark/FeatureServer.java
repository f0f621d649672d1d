package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.Term;

/** A process of the scenario {@code features}, which also makes its share of each load. */
final class FeatureServer {

  /** The property that names a {@link Kind}. */
  static final String KIND = "benchmark.kind";

  /** The property with the nodes of a remote client. */
  static final String NODES = "benchmark.nodes";

  /** The main application. All others are named applications, which share its compiled code. */
  static final String MAIN = "main";

  static final String WALLET_4 = "wallet-4";
  static final String LEDGER = "ledger";
  static final String LEDGER_4 = "ledger-4";
  static final String BOOKS = "books";
  static final String PROJECTED = "projected";
  static final String VALUES = "values";
  static final String SLOW = "slow";

  enum Kind {
    /** A node of the wallet, with all named applications. */
    WALLET,

    /** A node of the wallet with a view of its balances. */
    VIEWED,
    /** A node that has only a ledger. */
    LEDGER,

    /** A replica of a {@code RaftGroup} of the wallet. */
    GROUP,

    /** A client of the wallet without a replica. */
    REMOTE
  }

  private static final String SYSTEM = "wallet";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ActorSystem<Void> system;
  private final Map<String, WalletLoads> wallets = new HashMap<>();
  private final Map<String, LedgerLoads> ledgers = new HashMap<>();
  private final Map<String, NamedApplication<?, ?, ?>> named = new LinkedHashMap<>();
  private final Map<String, DataSource> databases = new HashMap<>();
  private @Nullable ActorRef<RaftPartition.Command> replica;

  private FeatureServer(Config config) {
    system = ActorSystem.create(Behaviors.empty(), SYSTEM, ConfigFactory.load(config));
  }

  /**
   * Runs one process.
   *
   * @param arguments as of {@link BenchmarkServer#configuration}
   * @throws Exception if it cannot start; the launcher sees the end of the output
   */
  public static void main(String[] arguments) throws Exception {
    Sayings sayings = new Sayings();
    FeatureServer server =
        switch (Kind.valueOf(System.getProperty(KIND))) {
          case WALLET -> new FeatureServer(WalletServer.configuration(arguments)).startWallet();
          case LEDGER -> new FeatureServer(WalletServer.configuration(arguments)).startLedger();
          case VIEWED -> new FeatureServer(WalletServer.configuration(arguments)).startViewed();
          case GROUP -> new FeatureServer(ofGroup(arguments)).startGroup(arguments[0]);
          case REMOTE ->
              new FeatureServer(RemoteLoader.configuration(System.getProperty(NODES)))
                  .startRemoteClient();
        };
    sayings.say("ready");
    sayings.obey(
        words -> sayings.inBackground(same -> sayings.say("done " + server.obey(same)), words));
  }

  private static Config ofGroup(String[] arguments) {
    List<String> seeds =
        Stream.of(arguments[1].split(",", -1))
            .map(seed -> "pekko://" + SYSTEM + seed.substring(seed.indexOf('@')))
            .toList();
    return ConfigFactory.parseMap(
            Map.of("pekko.actor.provider", "cluster", "pekko.cluster.seed-nodes", seeds))
        .withFallback(WalletServer.place(arguments).withoutPath("raft-actors.node"));
  }

  private FeatureServer startWallet() {
    var wallet = Deliveries.wallet(system);
    var four = NamedApplication.of(WALLET_4, 4, Deliveries.wallet(system));
    var further =
        List.of(
            NamedApplication.of(LEDGER, 1, Ledger.withCalls(system)),
            NamedApplication.of(LEDGER_4, 4, Ledger.application(system)),
            NamedApplication.of(BOOKS, 1, Ledger.application(system)),
            NamedApplication.of(PROJECTED, 1, Ledger.application(system)),
            NamedApplication.of(VALUES, 1, Ledger.application(system)),
            NamedApplication.of(SLOW, 1, Ledger.application(system)));
    named.put(WALLET_4, four);
    further.forEach(each -> named.put(each.name(), each));
    node().start(wallet, List.copyOf(named.values())).toCompletableFuture().join();
    wallets.put(MAIN, new WalletLoads(system, node().client(wallet)));
    wallets.put(WALLET_4, new WalletLoads(system, node().client(four)));
    further.forEach(each -> ledgers.put(each.name(), new LedgerLoads(system, node().client(each))));
    return this;
  }

  private FeatureServer startViewed() {
    var wallet = Deliveries.wallet(system);
    var view = RaftView.of("by-balance", "balance", Long.class, cents -> List.of(Term.of(cents)));
    node().start(wallet, view).toCompletableFuture().join();
    var client = node().client(wallet);
    client.find(view, Search.all(), PATIENCE).toCompletableFuture().join().resultOrThrow();
    wallets.put(MAIN, new WalletLoads(system, client));
    return this;
  }

  private FeatureServer startLedger() {
    var ledger = Ledger.application(system);
    node().start(ledger).toCompletableFuture().join();
    ledgers.put(MAIN, new LedgerLoads(system, node().client(ledger)));
    return this;
  }

  private FeatureServer startGroup(String id) throws IOException {
    var group = RaftGroup.of(system, SYSTEM, 3, Deliveries.wallet(system));
    replica =
        system.systemActorOf(group.replica(Integer.parseInt(id.substring(1))), id, Props.empty());
    WalletLoads wallet = new WalletLoads(system, group.client());
    wallets.put(MAIN, wallet);
    wallet.run(new Work(MAIN, "read", 0, 1, 0, 0, 1)); // It waits until the replicas have met.
    return this;
  }

  private FeatureServer startRemoteClient() {
    RaftRemote remote = RemoteLoader.connect(system);
    wallets.put(MAIN, new WalletLoads(system, remote.mainClient(Wallet.CODECS)));

    return this;
  }

  private synchronized ObjectNode obey(List<String> words) throws Exception {
    return switch (words.get(0)) {
      case Work.WORD -> load(Work.parse(words));
      case "leads" -> Results.figures().put("leads", leads(words.get(1)));
      case "deliveries" -> Deliveries.read();
      case "reset" -> Deliveries.reset();
      case "slow-reads" ->
          new SlowReads(ledger(SLOW)).run(Duration.ofMillis(Long.parseLong(words.get(1))));
      case "project" -> project(words);
      case "backup" ->
          operations().backup(Path.of(String.join(" ", words.subList(1, words.size()))));
      case "split-or-merge" -> operations().splitOrMerge();
      default -> throw Sayings.unknown(words);
    };
  }

  private ObjectNode load(Work work) throws IOException {
    WalletLoads wallet = wallets.get(work.application());
    return wallet != null ? wallet.run(work) : ledger(work.application()).run(work);
  }

  /** The words are an application, a name, a prefix, a number of rows, and a JDBC URL. */
  private ObjectNode project(List<String> words) throws Exception {
    DataSource database = databases.get(words.get(5));
    if (database == null) {
      database = Copies.pool(words.get(5));
      databases.put(words.get(5), database);
    }
    return new Copies(database, words.get(2), words.get(3), Long.parseLong(words.get(4)))
        .run(system, ledger(words.get(1)).client());
  }

  private Operations operations() {
    WalletLoads wallet = wallets.get(MAIN);
    IntSupplier any =
        () -> ThreadLocalRandom.current().nextInt(Integer.getInteger(WalletServer.ACCOUNTS));
    return new Operations(
        node(),
        wallet != null
            ? () -> wallet.deposit(any.getAsInt())
            : () -> ledger(MAIN).write(new Ledger.Deposit(Work.account(any.getAsInt())), 0));
  }

  /** Tells whether this process leads the partition of an application's first account. */
  private boolean leads(String application) {
    if (replica != null) {
      CompletionStage<PartitionStatus> status =
          AskPattern.ask(replica, Describe::new, PATIENCE, system.scheduler());
      return status.toCompletableFuture().join().role() == Role.LEADER;
    }
    ClusterPartitions partitions = node().cluster().partitions();
    NamedApplication<?, ?, ?> other = named.get(application);
    Optional<PartitionId> owner =
        (other == null
                ? Optional.of(partitions.ownerOf(Work.account(0)))
                : partitions.ownerOf(other, Work.account(0)))
            .map(ClusterPartition::id);
    return node().partitions().toCompletableFuture().join().stream()
        .anyMatch(it -> it.role() == Role.LEADER && owner.equals(Optional.of(it.partition())));
  }

  private LedgerLoads ledger(String application) {
    return Objects.requireNonNull(ledgers.get(application), application);
  }

  private RaftNode node() {
    return RaftNode.get(system);
  }

  static <T> CompletableFuture<T> inThread(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, Thread.ofPlatform().daemon()::start);
  }
}
