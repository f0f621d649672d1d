package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeIdentity;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.Holdings;
import org.raftactors.cluster.internal.map.rollback.MemoryOutput;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.rollback.NotesActor;
import org.raftactors.cluster.internal.map.rollback.ReachedBatch;
import org.raftactors.cluster.internal.map.rollback.StoreMemory;
import org.raftactors.cluster.internal.map.rollback.StoreNews;
import org.raftactors.cluster.internal.map.rollback.StoreNews.OtherRun;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.backup.Restoration;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.environment.StoreCleanup;
import org.raftactors.cluster.internal.support.settings.NodePlugins;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.util.BackOff;

/**
 * The memory of stores within the node's actor: reads and writes its notes, and looks for the
 * journals of replicas. What it decides is for the node's actor to do.
 */
final class RollbackGuard {

  /** Each event of the notes holds all: older ones are deleted now and then. */
  private static final StepBound DELETE_EVERY = new StepBound("notes between two deletions", 64, 1);

  /** Intervals between two looks for journals that were not there yet. */
  private static final int LOOK_EVERY = 20;

  /** Remoting's first pause before it connects again. */
  private static final String RECONNECTING =
      "pekko.remote.artery.advanced.outbound-restart-backoff";

  /** Remoting's longest pause is five times the first one, and a little. */
  private static final int LONGEST = 6;

  private final ActorContext<NodeCommand> context;
  private final NodeSetup setup;
  private final StoreMemory memory;
  private final StoreCleanup cleanup;
  private ActorRef<NotesActor.Save> notes;
  private BackOff backOff = BackOff.of(Duration.ofMillis(200), Duration.ofSeconds(10));
  private long ticks;

  /** The nodes that are leaving according to the notes that were last given to the store. */
  private List<NodeId> leaving = List.of();

  /** The replicas that were here when all were last known to have begun. */
  private Map<PartitionId, NodeState.Replica> allBegun = Map.of();

  /** Standstills of the process that the others were asked about. */
  private long standstills;

  /** Begins to read the notes: the node's actor gets them. */
  RollbackGuard(
      ActorContext<NodeCommand> context,
      NodeSetup setup,
      NodeIdentity identity,
      long run,
      long presence) {
    this.context = context;
    this.setup = setup;
    this.memory =
        new StoreMemory(
            identity,
            new OtherRun(run, setup.addresses().own()),
            patience(context.getSystem(), setup.settings().helloInterval()).toNanos(),
            presence,
            new ReachedBatch(setup.store()::syncedBatch, setup.store()::mayLackItsEnd));
    String store =
        context.getSystem().settings().config().getString(NodePlugins.JOURNAL + ".store");
    this.cleanup =
        NodeEnvironment.of(context.getSystem()).stores().cleanup(context.getSystem(), store);
    this.notes = startNotes(context, setup, cleanup);
    Duration three = setup.settings().helloInterval().multipliedBy(3);
    setup.state().standstill().watch(three.compareTo(STANDSTILL) > 0 ? three : STANDSTILL);
  }

  /** Less than another process needs to take over and start. */
  private static final Duration STANDSTILL = Duration.ofSeconds(2);

  /** Time for each node that is up to be connected again, and to have said hello. */
  private static Duration patience(ActorSystem<?> system, Duration helloInterval) {
    Duration two = helloInterval.multipliedBy(2);
    Duration own = system.settings().config().getDuration(RECONNECTING);
    Duration connected = own.multipliedBy(LONGEST);
    return two.compareTo(connected) > 0 ? two : connected;
  }

  private static ActorRef<NotesActor.Save> startNotes(
      ActorContext<NodeCommand> context, NodeSetup setup, StoreCleanup cleanup) {
    ActorRef<NodeCommand> self = context.getSelf();
    ActorRef<NotesActor.Save> actor =
        context.spawn(
            NotesActor.create(
                setup.journal(),
                setup.snapshots(),
                found -> self.tell(new NodeCommand.NotesLoaded(found)),
                sequenceNr -> {
                  self.tell(new NodeCommand.NotesWritten());
                  if (sequenceNr % DELETE_EVERY.get() == 0) {
                    // If it fails, the next one deletes these, too.
                    var unused = cleanup.deleteEventsTo(NotesActor.PERSISTENCE_ID, sequenceNr - 1);
                  }
                }),
            "notes",
            OwnActors.CHILD);
    context.watch(actor);
    return actor;
  }

  /** Tells whether an actor is the one that keeps the notes. */
  boolean keeps(ActorRef<?> actor) {
    return actor.equals(notes);
  }

  /** Reads the notes again after their actor has stopped: the node's actor gets them. */
  void readNotes() {
    notes = startNotes(context, setup, cleanup);
  }

  /** Has the node's actor do something again after a pause, which grows until the store works. */
  void repeat(NodeCommand command) {
    context.scheduleOnce(backOff.duration(), context.getSelf(), command);
    backOff = backOff.doubled();
  }

  List<MemoryOutput> loaded(NodeNotes found, long now) {
    setup.state().notedAsLeaving().addAll(leavingIn(found));
    return memory.start(found, now);
  }

  void write(NodeNotes all) {
    // These notes may replace the older notes at any moment from now on.
    leaving = leavingIn(all);
    setup.state().notedAsLeaving().retainAll(leaving);
    notes.tell(new NotesActor.Save(all));
  }

  private static List<NodeId> leavingIn(NodeNotes notes) {
    return notes.whereabouts().stream()
        .flatMap(known -> known.nodes().stream())
        .filter(node -> node.standing() == NodeStanding.LEAVING)
        .map(MappedNode::id)
        .toList();
  }

  /** The notes are there again, but nobody knows whether the last ones are among them. */
  List<MemoryOutput> notWritten() {
    return memory.notWritten();
  }

  List<MemoryOutput> written(long now) {
    backOff = backOff.reset();
    setup.state().notedAsLeaving().addAll(leaving);
    return memory.written(now);
  }

  /** Takes in a hello of a node that comes with its own store. */
  List<MemoryOutput> heard(NodeCommand.Hello hello, long now) {
    memory.allowForPresence(
        TimeUnit.MILLISECONDS.toNanos(hello.intervalMillis() * Presence.MISSED_HELLOS));
    List<MemoryOutput> outputs = new ArrayList<>(doubt(now));
    outputs.addAll(
        memory.heard(
            hello.greeting().from(), hello.greeting().store(), hello.run(), hello.stores(), now));
    return outputs;
  }

  boolean objectsTo(String node, String address, long now) {
    return memory.objectsTo(node, address, now);
  }

  List<MemoryOutput> tick(Optional<NodeRecord> cluster, long now) {
    if (++ticks % LOOK_EVERY == 0 && isCurious()) {
      cluster.ifPresent(this::lookForJournals);
    }
    List<MemoryOutput> outputs = new ArrayList<>(doubt(now));
    outputs.addAll(memory.tick(now));
    return outputs;
  }

  /** Has the others asked after each standstill, before anything that came meanwhile counts. */
  private List<MemoryOutput> doubt(long now) {
    long noticed = setup.state().standstill().count();
    if (noticed == standstills) {
      return List.of();
    }
    standstills = noticed;
    return memory.doubt(now);
  }

  /** The replicas may promise things again, unless the process has stood still once more. */
  void goOn() {
    setup.state().standstill().goOn(standstills);
  }

  /** Has the notes written at the next tick, even if they have not changed. */
  void rewriteNotes() {
    memory.rewrite();
  }

  boolean asks() {
    return memory.asks();
  }

  String waitsFor() {
    return memory.waitsFor();
  }

  StoreNews news(String to, String address, long answered, long now) {
    return memory.news(to, address, answered, now);
  }

  List<MemoryOutput> stop() {
    return memory.stop();
  }

  boolean isWriting() {
    return memory.isWriting();
  }

  /** Memory about the replicas of this node, and about where the others are. */
  Holdings holdings() {
    return memory.holdings();
  }

  /** The cluster of this node may have other nodes than before. */
  void follow(Whereabouts newest) {
    memory.follow(newest);
  }

  /** Writes urgent news without waiting for a tick. */
  List<MemoryOutput> flush() {
    return memory.flush();
  }

  /** Asks the store, beside the actor, which replicas have a journal in it. */
  void lookForJournals(NodeRecord cluster) {
    Set<StoredReplica> expected = setup.state().isUnused() ? Set.of() : mapped();
    context.pipeToSelf(
        CompletableFuture.supplyAsync(
                () -> journals(cluster), SnapshotLimits.get(context.getSystem()).blocking())
            .thenCompose(found -> withForgotten(cluster, expected, found)),
        (seen, failure) ->
            seen != null ? seen : new NodeCommand.JournalsUnknown(Restoration.reason(failure)));
  }

  /** A damaged one counts: its replica finds that out, and the others on this node go on. */
  private Set<StoredReplica> journals(NodeRecord cluster) {
    Set<StoredReplica> found = new TreeSet<>();
    for (String id : setup.store().journals(cluster.clusterId() + "|")) {
      StoredReplica.of(cluster.clusterId(), id).ifPresent(found::add);
    }
    return found;
  }

  private CompletionStage<NodeCommand> withForgotten(
      NodeRecord cluster, Set<StoredReplica> expected, Set<StoredReplica> found) {
    Set<StoredReplica> forgotten = ConcurrentHashMap.newKeySet();
    List<CompletableFuture<Void>> asked = new ArrayList<>();
    for (StoredReplica replica : expected) {
      if (!found.contains(replica)) {
        asked.add(
            cleanup
                .forgotten(replica.persistenceId(cluster.clusterId()))
                .thenAccept(when -> when.ifPresent(any -> forgotten.add(replica)))
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(done -> new NodeCommand.JournalsSeen(found, forgotten));
  }

  /** Takes in which replicas have a journal; those that have lost theirs will not take part. */
  void journalsSeen(NodeRecord cluster, NodeCommand.JournalsSeen seen) {
    memory.foundedBy(List.copyOf(cluster.stores().keySet()));
    Set<StoredReplica> lost = new TreeSet<>(memory.holdings().journals(seen.found()));
    lost.addAll(seen.forgotten());
    for (StoredReplica replica : lost) {
      setup
          .state()
          .lose(
              replica.persistenceId(cluster.clusterId()),
              "it is empty, but node %s knows that partition %d has begun here, in the store %s"
                  .formatted(setup.settings().self(), replica.partition(), setup.storePlace()));
    }
  }

  /** The replicas that the map gives to this node, without those deferred since the first look. */
  private Set<StoredReplica> mapped() {
    ClusterMap map = setup.state().map();
    Set<StoredReplica> mapped = new TreeSet<>();
    Stream.concat(map.partitions().all().stream(), Stream.of(map.system()))
        .forEach(
            partition -> {
              MappedReplica mine = partition.replicaOn(setup.settings().self());
              if (mine != null && !setup.state().deferred().isWaiting(partition.id())) {
                mapped.add(new StoredReplica(partition.id().value(), mine.id().value()));
              }
            });
    return mapped;
  }

  /**
   * Tells whether a look at the journals could tell something new. A replica that waits for its
   * start writes nothing.
   */
  @SuppressWarnings("ReferenceEquality") // each change makes a new one
  private boolean isCurious() {
    Map<PartitionId, NodeState.Replica> here = setup.state().replicas();
    if (here == allBegun) {
      return false;
    }
    List<PartitionId> unknown = new ArrayList<>();
    here.forEach(
        (id, replica) -> {
          if (!memory.holdings().hasBegun(new StoredReplica(id.value(), replica.id().value()))) {
            unknown.add(id);
          }
        });
    if (unknown.isEmpty()) {
      allBegun = here;
    }
    return !unknown.stream().allMatch(setup.state().deferred()::isWaiting);
  }

  List<MemoryOutput> begin(long now) {
    return memory.begin(now);
  }
}
