package org.raftactors.cluster.internal.node;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.inspect.NodeFiles;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.cluster.internal.support.storage.StorageSettings;
import org.raftactors.cluster.internal.support.storage.StoreOpening;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from opening its store for writing until it has passed the {@link UpgradeCheck}.
 * Until then, no file changes, so the release that wrote the data can still run on it.
 *
 * <p>While the node waits, this class is the behavior of the node's actor, which later becomes the
 * {@link NodeActor}. A member that has passed, and a node that enters a cluster, leave the empty
 * file {@link NodeDirectory#levelMark}. Their next starts then neither read the store twice nor
 * wait for nodes that are down. If a crash loses that file, the check is repeated.
 */
public final class UpgradeWait {

  private static final Logger LOG = LoggerFactory.getLogger(UpgradeWait.class);

  /** Intervals between two attempts to connect to the other nodes anew. */
  private static final int RECONNECT_EVERY = 4;

  /** Between two attempts to read a store that the process before this one is still closing. */
  private static final Duration LOCK_PAUSE = Duration.ofSeconds(1);

  private final ThrottledLog repeated = new ThrottledLog(LOG);
  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private final NodeSettings settings;
  private final Addresses addresses;
  private final NodeState state;
  private final CompletableFuture<Done> passed = new CompletableFuture<>();

  /** The actor that waits, until it has become the actor of the node. */
  private volatile @Nullable ActorRef<NodeCommand> actor;

  private volatile boolean isCheckedMember;

  /** The reason why a store without the mark could not be read, with the remedy. */
  private volatile String unread = "";

  private long intervals;

  /** A stopped node's check, with the id of its store. */
  private record Stopped(UpgradeCheck check, String store) {}

  /** Does nothing yet. */
  public UpgradeWait(
      ActorSystem<?> system, NodeSettings settings, Addresses addresses, NodeState state) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.settings = settings;
    this.addresses = addresses;
    this.state = state;
  }

  /**
   * Blocks until the store in a directory may be opened for writing.
   *
   * @throws NodeStartException with the steps to take, if a node runs an earlier release
   */
  public void await(Path directory, BooleanSupplier stopping) {
    Optional<Stopped> member = Optional.empty();
    if (!Files.exists(new NodeDirectory(directory).levelMark())
        && Files.exists(directory.resolve("CURRENT"))) {
      member = readOnceClosed(directory, stopping);
    }
    isCheckedMember = member.isPresent();
    Optional<Stopped> waiting = member.filter(node -> !node.check().hasPassed());
    if (waiting.isEmpty()) {
      return;
    }
    waiting.get().check().known().ifPresent(state::follow);
    ActorRef<NodeCommand> waiter =
        system.systemActorOf(waiting(waiting.get(), stopping), Addresses.NODE, OwnActors.PROPS);
    actor = waiter;
    var unused = state.stopped().thenRun(() -> stopUnlessSpawned(waiter));
    try {
      process.join(passed);
    } catch (CompletionException e) {
      throw e.getCause() instanceof NodeStartException refusal ? refusal : e;
    }
  }

  /** A start can fail after the wait. The node's own actor stops by itself. */
  private void stopUnlessSpawned(ActorRef<NodeCommand> waiter) {
    if (actor != null) {
      waiter.tell(new NodeCommand.Become(Behaviors.stopped()));
    }
  }

  /** Returns nothing for a store that belongs to no cluster, or cannot be read. */
  private Optional<Stopped> readOnceClosed(Path directory, BooleanSupplier stopping) {
    Config config = system.settings().config();
    if (NodeEnvironment.of(system).stores().isUsed(system, StorageSettings.storePath(config))) {
      unread = "a persistent actor had opened the store. Start the node before such actors";
      return Optional.empty();
    }
    Optional<Path> mark = StorageSettings.markDirectory(config).map(process::path);
    return new StoreOpening<>(
            process,
            () -> process.call(() -> read(directory, mark)),
            stopping,
            LOCK_PAUSE.toMillis(),
            StorageSettings.closeTimeout(config))
        .await();
  }

  private Optional<Stopped> read(Path directory, Optional<Path> mark) {
    try (NodeFiles files = NodeFiles.open(directory, Optional.empty(), mark)) {
      if (!isMember(files.events())) {
        return Optional.empty();
      }
      var check = new UpgradeCheck(settings.self(), files.record(), files.notes().whereabouts());
      return Optional.of(new Stopped(check, files.store().storeId().toString()));
    } catch (IOException e) {
      if (e.getCause() instanceof RocksDbStoreException cause && cause.reason() == Reason.LOCKED) {
        throw cause;
      }
      // The opening for writing repairs such a store, or refuses it with the remedy.
      unread = "the store was unreadable: %s. Start the node again".formatted(e.getMessage());
      return Optional.empty();
    }
  }

  private static boolean isMember(List<RecordEvent> all) {
    List<RecordEvent> events = RecordEvent.sinceRecovery(all);
    return !events.isEmpty()
        && events.stream()
            .noneMatch(it -> it instanceof RecordEvent.Left || it instanceof RecordEvent.Fenced);
  }

  /**
   * Finishes the check with what the node's actor has read from the open store.
   *
   * @return the reason for a refusal, if the check was needed and could not be made
   */
  Optional<String> loaded(Path directory, List<RecordEvent> events, NodeNotes notes) {
    boolean hasLevel = notes.whereabouts().map(Whereabouts::level).orElse(0) >= FormatLevel.BASE;
    if (isCheckedMember || hasLevel) {
      mark(directory);
    } else if (!unread.isEmpty() && isMember(events)) {
      return Optional.of(
          "its cluster is not known to have format level %s, and it could not check that all nodes run this release, because %s"
              .formatted(FormatLevel.BASE, unread));
    }
    return Optional.empty();
  }

  /** Notes that the store belongs to a cluster whose nodes all read the level. */
  void mark(Path directory) {
    try {
      new NodeDirectory(directory).markLevel();
    } catch (IOException e) {
      // A full disk must not stop the start, and the only effect is a check at the next start.
      LOG.info("the format level of {} cannot be noted: {}", directory, NodeDirectory.describe(e));
    }
  }

  /** Spawns the node's actor, or lets the actor that has waited become it. */
  public ActorRef<NodeCommand> spawn(NodeSetup setup) {
    Behavior<NodeCommand> node = NodeActor.create(setup, this);
    ActorRef<NodeCommand> waiter = actor;
    if (waiter == null) {
      return system.systemActorOf(node, Addresses.NODE, OwnActors.PROPS);
    }
    actor = null;
    waiter.tell(new NodeCommand.Become(node));
    return waiter;
  }

  private Behavior<NodeCommand> waiting(Stopped node, BooleanSupplier stopping) {
    UpgradeCheck check = node.check();
    Behavior<NodeCommand> listening =
        Behaviors.receive(NodeCommand.class)
            .onMessage(NodeCommand.Become.class, NodeCommand.Become::behavior)
            .onAnyMessage(
                message -> {
                  take(message, node);
                  conclude(check, stopping);
                  return Behaviors.same();
                })
            .onSignal(
                PostStop.class,
                signal -> {
                  conclude(check, () -> true);
                  return Behaviors.same();
                })
            .build();
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.getSelf().tell(new NodeCommand.Tick());
                  timers.startTimerWithFixedDelay(new NodeCommand.Tick(), settings.helloInterval());
                  return listening;
                }));
  }

  private void take(NodeCommand message, Stopped node) {
    UpgradeCheck check = node.check();
    switch (message) {
      case NodeCommand.Tick _ -> greetAll(check);
      case NodeCommand.Upgrading other -> {
        boolean isNews = check.isNews(other);
        check.heard(other);
        if (isNews || (check.hasPassed() && !other.passed())) {
          addresses.actorAt(other.address()).ifPresent(it -> it.tell(statement(check)));
        }
      }
      case NodeCommand.Hello hello -> {
        Optional<ActorRef<NodeCommand>> sender =
            hello.stores().flatMap(news -> addresses.actorAt(news.address()));
        if (check.heard(hello)) {
          sender.ifPresent(it -> it.tell(question(node)));
        } else if (hello.raisesLevel() && !check.hasPassed()) {
          sender.ifPresent(it -> it.tell(statement(check)));
        }
      }
      case NodeCommand.JoinAnswer answer -> check.heard(answer);
      case NodeCommand.JoinRequest request -> check.heard(request);
      default -> {}
    }
  }

  private NodeCommand statement(UpgradeCheck check) {
    return check.statement(addresses.own());
  }

  /** A member that asks to join is told where the nodes are, and the cluster's level. */
  private NodeCommand question(Stopped node) {
    RosterNode own = addresses.self(settings.self());
    return new NodeCommand.JoinRequest(
        NodeCommand.VERSION,
        settings.self().value(),
        node.store(),
        own.host(),
        own.port(),
        FormatLevel.NEWEST,
        "",
        Optional.of(node.check().cluster().clusterId()),
        Optional.empty());
  }

  /** As for hellos, an address in the settings counts for more than the address in the notes. */
  private void greetAll(UpgradeCheck check) {
    Set<RosterNode> others = new LinkedHashSet<>(settings.roster().nodes());
    for (MappedNode node : check.known().map(Whereabouts::nodes).orElse(List.of())) {
      if (node.standing() != NodeStanding.GONE && node.hasAddress()) {
        others.add(addresses.locate(node));
      }
    }
    others.removeIf(node -> node.id().equals(settings.self()) || check.hasPassed());
    boolean reconnects = ++intervals % RECONNECT_EVERY == 0;
    for (RosterNode other : others) {
      ActorRef<NodeCommand> there = addresses.actor(other);
      if (reconnects) {
        addresses.reconnect(there);
      }
      addresses.watchConnections(there);
      there.tell(statement(check));
    }
    if (reconnects && !check.hasPassed()) {
      repeated.about(check.waitsFor()).info("node {}: {}", settings.self(), check.waitsFor());
    }
  }

  private void conclude(UpgradeCheck check, BooleanSupplier stopping) {
    if (passed.isDone()) {
      return;
    }
    state.waitFor(check.waitsFor());
    Optional<String> refusal =
        stopping.getAsBoolean() ? Optional.of("it was stopped") : check.refusal();
    if (refusal.isPresent()) {
      passed.completeExceptionally(
          new NodeStartException("node " + settings.self() + " did not start: " + refusal.get()));
    } else if (check.hasPassed()) {
      passed.complete(Done.getInstance());
    }
  }
}
