package org.raftactors.internal.actor;

import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.serialization.SerializationExtension;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.raftactors.ChangeMembers;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.Connect;
import org.raftactors.Describe;
import org.raftactors.LogStore;
import org.raftactors.MembersResult;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.util.KeptJournals;

/** Replicas of one partition in one actor system, connected by nothing but their references. */
public final class TestPartition {

  public static final Duration CEILING = Duration.ofSeconds(60);

  private static final AtomicLong PARTITIONS = new AtomicLong();

  static final String CONFIG =
      """
      pekko.persistence.journal.plugin = "test-journal"
      pekko.persistence.snapshot-store.plugin = "pekko.persistence.testkit.snapshotstore.pluginid"
      test-journal {
        class = "org.raftactors.internal.actor.TestJournal"
        plugin-dispatcher = "pekko.actor.default-dispatcher"
        write-response-global-order = off
        replay-filter.mode = off
        circuit-breaker { max-failures = 1000000, call-timeout = 1h, reset-timeout = 1s }
        recovery-event-timeout = 1h
      }
      pekko.persistence.testkit.snapshotstore.pluginid {
        snapshot-is-optional = false
        class = "org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin"
        plugin-dispatcher = "pekko.actor.default-dispatcher"
      }
      test-read-journal.class = "org.raftactors.internal.actor.TestJournal$Reads"
      raft-actors.partition {
        read-journal-plugin-id = "test-read-journal"
        snapshot-store = "org.raftactors.fixtures.InMemorySnapshots"
        restart-backoff-min = 50ms
        restart-backoff-max = 500ms
        heartbeat-interval = 100ms
        election-timeout-min = 1s
        election-timeout-max = 2s
        max-queue-time = 1m
      }
      raft-actors.starts.max-concurrent = 1000
      """;

  /**
   * For tests that an election would disturb. Only the second replica campaigns, or the only one,
   * and no timeout deposes it. Such a test must not need another leader.
   */
  public static final String FIXED_LEADER =
      """
      test-partition.fixed-leader = on
      raft-actors.partition {
        election-timeout-min = 1h
        election-timeout-max = 2h
        write-stall-timeout = 2h
        apply-stall-timeout = 2h
      }
      """;

  private final TestSystem kit;
  private final boolean hasFixedLeader;
  private final String clusterId = "test" + PARTITIONS.incrementAndGet();
  private volatile PartitionSettings settings;
  private final List<ReplicaId> ids;
  private final Function<ReplicaId, ? extends StateMachine<String, String, String>> machines;
  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> replicas =
      new ConcurrentHashMap<>();
  private final Map<ReplicaId, StateMachine<String, String, String>> current =
      new ConcurrentHashMap<>();
  private final Map<ReplicaId, Codec<String>> commandCodecs = new ConcurrentHashMap<>();
  private volatile Codec<String> resultCodec = PlainCodecs.TEXT;
  private final Set<ReplicaId> full = ConcurrentHashMap.newKeySet();
  private final Set<ReplicaId> brimful = ConcurrentHashMap.newKeySet();

  /** Replicas whose journal somebody else may have gone on with. */
  final Set<ReplicaId> doubtful = ConcurrentHashMap.newKeySet();

  /** Replicas before whose start the storage of state machines was emptied. */
  final List<ReplicaId> discards = new CopyOnWriteArrayList<>();

  volatile @Nullable Gate beforeDiscard;

  /** Answers whether an empty journal was deleted. */
  volatile Supplier<CompletionStage<Optional<Instant>>> deletedAt =
      () -> CompletableFuture.completedFuture(Optional.empty());

  private final Map<ReplicaId, String> damages = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Consumer<String>> damageWatches = new ConcurrentHashMap<>();
  private final Queue<Throwable> crashes = new ConcurrentLinkedQueue<>();
  final Map<ReplicaId, Long> statesDeletedTo = new ConcurrentHashMap<>();
  private final AtomicBoolean began = new AtomicBoolean();

  /** Replica that committed the last command: most often, it leads still. */
  private volatile ReplicaId committer;

  /**
   * A partition, not started yet.
   *
   * @param kit test kit of a system with {@link #CONFIG}
   * @param size number of replicas
   * @param overrides of the settings
   * @param machines makes state machines
   */
  public TestPartition(
      TestSystem kit,
      int size,
      String overrides,
      Supplier<? extends StateMachine<String, String, String>> machines) {
    this(kit, size, id -> machines.get(), overrides);
  }

  /** The same with state machines that know whose they are. */
  public TestPartition(
      TestSystem kit,
      int size,
      Function<ReplicaId, ? extends StateMachine<String, String, String>> machines,
      String overrides) {
    this.kit = kit;
    Config config =
        ConfigFactory.parseString(overrides).withFallback(kit.system().settings().config());
    this.settings = PartitionSettings.of(config);
    this.hasFixedLeader = config.hasPath("test-partition.fixed-leader");
    this.ids = LongStream.rangeClosed(1, size).mapToObj(ReplicaId::new).toList();
    this.machines = machines;
    this.committer = ids.get(0);
  }

  public static TestPartition started(TestSystem kit, int size) {
    return started(kit, size, "");
  }

  public static TestPartition started(TestSystem kit, int size, String overrides) {
    TestPartition partition = new TestPartition(kit, size, overrides, Ledger::new);
    partition.ids.forEach(partition::start);
    return partition;
  }

  public List<ReplicaId> ids() {
    return ids;
  }

  /** Failures of crashed replicas, as their parents were told, whether they came back or not. */
  public List<Throwable> crashes() {
    return List.copyOf(crashes);
  }

  /** From now on the disk of a replica has no room, or has some again. */
  void full(ReplicaId id, boolean isFull) {
    if (isFull) {
      full.add(id);
    } else {
      full.remove(id);
    }
  }

  /** So full that not even what is under way has room. */
  void brimful(ReplicaId id, boolean isFull) {
    full(id, isFull);
    if (isFull) {
      brimful.add(id);
    } else {
      brimful.remove(id);
    }
  }

  /** The storage of a replica finds damage in what it holds, and remembers it. */
  void damage(ReplicaId id, String what) {
    damages.put(id, what);
    Objects.requireNonNull(damageWatches.get(id)).accept(what);
  }

  /** True if the running replica would be told of damage. */
  boolean isDamageWatched(ReplicaId id) {
    return damageWatches.containsKey(id);
  }

  /** From its next start, each replica writes results with another codec. */
  void resultCodec(Codec<String> codec) {
    resultCodec = codec;
  }

  /** From its next start, a replica reads commands with another codec. */
  void commandCodec(ReplicaId id, Codec<String> codec) {
    commandCodecs.put(id, codec);
  }

  public ReplicaSpec spec(ReplicaId id) {
    return new ReplicaSpec(clusterId, new PartitionId(1), id, ids);
  }

  /** Replaces the overrides of the settings, for replicas that are started from now on. */
  void reconfigure(String overrides) {
    settings =
        PartitionSettings.of(
            ConfigFactory.parseString(overrides).withFallback(kit.system().settings().config()));
  }

  PartitionSettings settings() {
    return settings;
  }

  public TestStore store(ReplicaId id) {
    return TestStore.of(spec(id).persistenceId());
  }

  public ActorRef<RaftPartition.Command> ref(ReplicaId id) {
    ActorRef<RaftPartition.Command> ref = replicas.get(id);
    if (ref == null) {
      throw new IllegalStateException(id + " is not started");
    }
    return ref;
  }

  public ActorRef<RaftPartition.Command> start(ReplicaId id) {
    return start(id, ids);
  }

  ActorRef<RaftPartition.Command> start(ReplicaId id, List<ReplicaId> initialVoters) {
    return start(new ReplicaSpec(clusterId, new PartitionId(1), id, initialVoters));
  }

  ActorRef<RaftPartition.Command> start(ReplicaSpec spec) {
    ReplicaId id = spec.self();
    ActorRef<RaftPartition.Command> ref =
        kit.spawn(PartitionParent.create(blueprint(spec), Map.copyOf(replicas)));
    replicas.forEach((other, otherRef) -> otherRef.tell(new Connect(id, ref)));
    replicas.put(id, ref);
    return ref;
  }

  /** Starts a replica that is to become a member; the others find it by their lookup. */
  void startJoining(ReplicaId id) {
    replicas.put(id, kit.spawn(PartitionParent.create(blueprint(spec(id).joining()), Map.of())));
  }

  /** Asks the leader for other members until they are there. */
  void changeMembers(List<ReplicaId> voters, List<ReplicaId> learners) {
    await(() -> askForMembers(awaitLeader(), voters, learners) instanceof MembersResult.Done);
  }

  MembersResult askForMembers(ReplicaId at, List<ReplicaId> voters, List<ReplicaId> learners) {
    long index = describe(at).membersIndex();
    return done(
        AskPattern.<RaftPartition.Command, MembersResult>ask(
            ref(at),
            replyTo -> new ChangeMembers(index, voters, learners, replyTo),
            CEILING,
            kit.scheduler()));
  }

  private ReplicaBlueprint<String, String, String> blueprint(ReplicaSpec spec) {
    ReplicaId id = spec.self();
    ReplicaEnvironment environment =
        RealEnvironments.of(
            ClockWithoutPauses.INSTANCE,
            () -> electionRandom(id),
            cause -> crashes.add(Objects.requireNonNull(cause)),
            SnapshotLimits::get,
            system -> ReplicaLinks.NONE);
    return new ReplicaBlueprint<>(
        settings,
        spec,
        new Codecs<>(
            commandCodecs.getOrDefault(id, PlainCodecs.TEXT), PlainCodecs.TEXT, resultCodec),
        new StateMachineFactory<>() {
          @Override
          public StateMachine<String, String, String> create(PartitionId partition) {
            StateMachine<String, String, String> machine = machines.apply(id);
            current.put(id, machine);
            return machine;
          }

          @Override
          public void discard(PartitionId partition) {
            Gate.pass(beforeDiscard);
            discards.add(id);
          }
        },
        logStore(id),
        environment.with(other -> Optional.ofNullable(replicas.get(other))));
  }

  private LogStore logStore(ReplicaId id) {
    return new KeptJournals() {
      @Override
      public CompletionStage<Done> delete(
          ActorSystem<?> system,
          PartitionSettings settings,
          String persistenceId,
          long eventsTo,
          long snapshotsTo) {
        return KeptJournals.super
            .delete(system, settings, persistenceId, eventsTo, snapshotsTo)
            .whenComplete(
                (done, failure) -> statesDeletedTo.put(id, failure == null ? snapshotsTo : 0));
      }

      @Override
      public boolean isDamage(Throwable failure) {
        return failure instanceof TestStore.BadRecord;
      }

      @Override
      public Runnable watchDamage(
          ActorSystem<?> system, String persistenceId, Consumer<String> listener) {
        damageWatches.put(id, listener);
        String known = damages.get(id);
        if (known != null) {
          listener.accept(known);
        }
        return () -> damageWatches.remove(id, listener);
      }

      @Override
      public CompletionStage<Optional<Instant>> deletedAt(
          ActorSystem<?> system, String persistenceId) {
        return deletedAt.get();
      }

      @Override
      public boolean mayPromise(ActorSystem<?> system) {
        return !doubtful.contains(id);
      }

      @Override
      public boolean hasRoom(ActorSystem<?> system) {
        return !full.contains(id);
      }

      @Override
      public boolean hasRoomToFinish(ActorSystem<?> system) {
        return !brimful.contains(id);
      }
    };
  }

  /**
   * The only replica leads soon after each start. Of several, the second one does after its first:
   * a majority is there by then, and a later start must not disturb whoever leads.
   */
  private RandomGenerator electionRandom(ReplicaId id) {
    RandomGenerator random = new SplittableRandom(id.value() * 7919 + System.nanoTime());
    if (hasFixedLeader) {
      return ids.size() == 1 || id.equals(ids.get(1)) ? new AlwaysSoon(random) : random;
    }
    boolean first = ids.size() == 1 || (id.equals(ids.get(1)) && began.compareAndSet(false, true));
    return first ? new SoonFirst(random) : random;
  }

  public void stop(ReplicaId id) {
    ActorRef<RaftPartition.Command> ref = ref(id);
    replicas.remove(id);
    kit.stop(ref, CEILING);
  }

  public void stopAll() {
    List.copyOf(replicas.keySet()).forEach(this::stop);
  }

  public Ledger ledger(ReplicaId id) {
    StateMachine<String, String, String> machine = current.get(id);
    if (machine instanceof Ledger ledger) {
      return ledger;
    }
    throw new IllegalStateException(id + " has " + machine);
  }

  public PartitionStatus describe(ReplicaId id) {
    return done(
        AskPattern.<RaftPartition.Command, PartitionStatus>ask(
            ref(id), Describe::new, CEILING, kit.scheduler()));
  }

  /** Waits until one of the running replicas leads and has begun to serve. */
  public ReplicaId awaitLeader() {
    return awaiting()
        .until(
            () ->
                List.copyOf(replicas.keySet()).stream()
                    .filter(id -> leads(describe(id)))
                    .findFirst()
                    .orElse(ids.get(0)),
            id -> replicas.containsKey(id) && leads(describe(id)));
  }

  private static boolean leads(PartitionStatus status) {
    return status.state() == PartitionStatus.State.RUNNING
        && status.role() == Role.LEADER
        && status.leaderPublished();
  }

  public void awaitState(ReplicaId id, PartitionStatus.State state) {
    await(() -> describe(id).state() == state);
  }

  private static ConditionFactory awaiting() {
    return Awaitility.await()
        .atMost(CEILING)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10));
  }

  public static void await(Callable<Boolean> condition) {
    awaiting().until(condition);
  }

  public ReplicaId other(ReplicaId not) {
    return ids.stream()
        .filter(id -> !id.equals(not) && replicas.containsKey(id))
        .findFirst()
        .orElseThrow();
  }

  CompletionStage<ProposalResult<String>> propose(ReplicaId at, String command) {
    return AskPattern.ask(
        ref(at),
        replyTo -> Propose.of(PlainCodecs.TEXT, command, replyTo),
        CEILING,
        kit.scheduler());
  }

  public ProposalResult<String> proposed(ReplicaId at, String command) {
    return done(propose(at, command));
  }

  /**
   * Proposes at whoever leads until it is committed; only for commands that may appear twice.
   *
   * @return the result of the last time
   */
  public ProposalResult.Committed<String> commit(String command) {
    if (replicas.containsKey(committer)
        && proposed(committer, command) instanceof ProposalResult.Committed<String> committed) {
      return committed;
    }
    return Retry.commit(unusedId -> proposeAtLeader(command));
  }

  /**
   * Commits a unique command exactly once. A plain proposal has no id, so its text serves as one.
   */
  public void commitOnce(String command) {
    await(() -> tookEffect(command, done(proposeAtLeader(command))));
  }

  CompletionStage<ProposalResult<String>> proposeAtLeader(String command) {
    ReplicaId leader = awaitLeader();
    committer = leader;
    return propose(leader, command);
  }

  /**
   * Tells whether a unique command is in the {@link Ledger}. If an election has left its outcome
   * unknown, a read at the next leader decides.
   */
  boolean tookEffect(String command, ProposalResult<String> outcome) {
    if (!(outcome instanceof ProposalResult.Unknown)) {
      return outcome instanceof ProposalResult.Committed;
    }
    return isApplied(command);
  }

  /** Fails if a unique command was applied, although its only proposal was rejected. */
  void assertNoEffectIfRejected(String command, Object outcome) {
    if (outcome instanceof ProposalResult.Rejected && isApplied(command)) {
      throw new AssertionError(command + " was applied in spite of " + outcome);
    }
  }

  private boolean isApplied(String command) {
    ReadResult<String> all = Retry.read(() -> ask(awaitLeader(), "all", ReadLevel.LINEARIZABLE));
    return List.of(all.resultOrThrow().split(",", -1)).contains(command);
  }

  public ReadResult<String> read(ReplicaId at, ReadLevel level) {
    return read(at, "all", level);
  }

  ReadResult<String> read(ReplicaId at, String query, ReadLevel level) {
    return done(ask(at, query, level));
  }

  /** Returns the first answer of a replica, which rejects reads during an election. */
  public String answer(ReplicaId at, ReadLevel level) {
    return Retry.read(() -> ask(at, "all", level)).result();
  }

  CompletionStage<ReadResult<String>> ask(ReplicaId at, String query, ReadLevel level) {
    return AskPattern.ask(
        ref(at),
        replyTo -> Read.of(PlainCodecs.TEXT, query, level, replyTo),
        CEILING,
        kit.scheduler());
  }

  List<Written> events(ReplicaId id) {
    var serialization = SerializationExtension.get(Adapter.toClassic(kit.system()));
    return store(id).events().stream()
        .map(stored -> (Written) stored.payload(serialization))
        .toList();
  }

  /** Waits until all running replicas have applied the same, and gives it. */
  public List<String> awaitConverged() {
    await(
        () -> {
          if (!current.keySet().containsAll(replicas.keySet())) {
            return false; // one was started just now, and has no state machine yet
          }
          List<String> first = ledger(replicas.keySet().iterator().next()).applied();
          return replicas.keySet().stream().allMatch(id -> ledger(id).applied().equals(first))
              && replicas.keySet().stream()
                      .map(id -> describe(id).appliedIndex())
                      .distinct()
                      .count()
                  == 1;
        });
    return ledger(replicas.keySet().iterator().next()).applied();
  }
}
