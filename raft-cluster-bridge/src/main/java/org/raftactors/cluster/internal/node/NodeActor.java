package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.japi.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.bootstrap.BootstrapOutput;
import org.raftactors.cluster.internal.map.bootstrap.BootstrapProtocol;
import org.raftactors.cluster.internal.map.bootstrap.ClusterEntry;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.bootstrap.RecordActor;
import org.raftactors.cluster.internal.map.bootstrap.RecordEvent;
import org.raftactors.cluster.internal.map.bootstrap.RecoveryFence;
import org.raftactors.cluster.internal.map.rollback.MemoryOutput;
import org.raftactors.cluster.internal.map.rollback.NodeNotes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.internal.operations.status.ClusterReports;
import org.raftactors.cluster.internal.runtime.hosting.Hosting;
import org.raftactors.cluster.internal.runtime.hosting.Sleepers;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.LoggerFactory;

/**
 * The node as an actor, at a fixed path: says hello to the others, runs the bootstrap, and is
 * parent to the replicas, which it starts when the cluster is active and stops together with
 * itself. It is in nobody's way: neither requests nor messages between replicas pass through it.
 *
 * <p>It holds nothing of its own that is durable: the record is kept by {@link RecordActor}, and
 * what a crash leaves is described at {@link BootstrapProtocol}.
 */
public final class NodeActor extends AbstractBehavior<NodeCommand> {

  /**
   * Every so many intervals a node says hello to the others while it sees all of them in its Pekko
   * cluster: often enough not to count as absent if one is lost. Nodes that are in none get an
   * answer to each of theirs, so they find it as fast as ever.
   */
  private static final int HELLOS_AT_REST = 3;

  /** Hello intervals until the first reminder of what the bootstrap waits for, and between two. */
  private static final int REMIND_FIRST = 4;

  private static final int REMIND_EVERY = 20;

  /** Time that a stop waits for the last notes. */
  private static final Duration LAST_WORDS = Duration.ofSeconds(1);

  private final ProcessEnvironment process;
  private final ThrottledLog repeated = new ThrottledLog(LoggerFactory.getLogger(NodeActor.class));
  private final NodeSetup setup;
  private final NodeSettings settings;
  private final Entering entering;
  private final Admissions admissions;
  private final RollbackGuard rollbackGuard;
  private final Hellos hellos;
  private final ClusterJoiner joiner;
  private final Hosting hosting;
  private final Launch launch;
  private final UpgradeWait upgrade;
  private final Upkeep upkeep;
  private final OwnCondition condition;
  private final ClusterReports reports;
  private @Nullable List<RecordEvent> recordEvents;
  private @Nullable NodeNotes notes;
  private long ticks;
  private boolean loaded;
  private boolean stopping;
  private String forgotten = "";

  private NodeActor(
      ActorContext<NodeCommand> context,
      TimerScheduler<NodeCommand> timers,
      NodeSetup setup,
      UpgradeWait upgrade) {
    super(context);
    this.upgrade = upgrade;
    setup.state().runsIn(context.getSelf());
    this.process = ProcessEnvironment.of(context.getSystem());
    this.setup = setup;
    this.settings = setup.settings();
    Sleepers sleepers = new Sleepers(settings.self(), settings.sleep(), setup.state()::map);
    this.hosting =
        new Hosting(
            context,
            settings,
            setup.spawner(),
            setup.systemSpawner(),
            setup.ending(),
            setup.merges(),
            new ReplicaRefs(settings.self(), setup.addresses(), setup.state()),
            sleepers,
            setup.state());
    long presence = settings.helloInterval().multipliedBy(Presence.MISSED_HELLOS).toNanos();
    this.entering = new Entering(context, setup, presence);
    this.admissions = new Admissions(context, setup);
    this.upkeep = new Upkeep(context, setup, sleepers);
    this.condition = new OwnCondition(context.getSystem(), setup.state(), setup.store());
    this.reports = new ClusterReports(context.getSystem(), setup.state(), setup.addresses());
    long run = process.random().nextLong();
    this.rollbackGuard = new RollbackGuard(context, setup, entering.identity(), run, presence);
    this.launch = new Launch(setup, rollbackGuard, hosting);
    this.hellos =
        new Hellos(
            context.getLog(),
            settings,
            setup.addresses(),
            setup.state(),
            sleepers,
            ClientLinks.get(context.getSystem()),
            run,
            (to, address, answered) -> rollbackGuard.news(to, address, answered, now()));
    this.joiner = new ClusterJoiner(context, setup, presence, now());
    ActorRef<NodeCommand> self = context.getSelf();
    setup.state().listen(Runnable::run, (old, map) -> self.tell(new NodeCommand.MapChanged()));
    timers.startTimerWithFixedDelay(new NodeCommand.Tick(), settings.helloInterval());
  }

  /** The behavior, to be spawned under the name {@code Addresses.NODE} below {@code /system}. */
  static Behavior<NodeCommand> create(NodeSetup setup, UpgradeWait upgrade) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new NodeActor(context, timers, setup, upgrade)));
  }

  @Override
  public Receive<NodeCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(NodeCommand.Hello.class, this::onHello)
        .onMessage(NodeCommand.Tick.class, tick -> onTick())
        .onMessage(NodeCommand.RecordLoaded.class, this::onRecordLoaded)
        .onMessage(NodeCommand.RecordWritten.class, written -> execute(entering.persisted(now())))
        .onMessage(NodeCommand.FoundingDue.class, due -> execute(entering.found(stopping, now())))
        .onMessage(NodeCommand.NotesLoaded.class, this::onNotesLoaded)
        .onMessage(NodeCommand.NotesWritten.class, written -> onNotesWritten())
        .onMessage(NodeCommand.JournalsSeen.class, this::onJournalsSeen)
        .onMessage(
            NodeCommand.JournalsUnknown.class, step(unknown -> launch.journalsUnknown(unknown)))
        .onMessage(NodeCommand.LookAgain.class, again -> onLookAgain())
        .onMessage(NodeCommand.ReadNotesAgain.class, step(again -> rollbackGuard.readNotes()))
        .onMessage(NodeCommand.TookOver.class, this::onTookOver)
        .onMessage(
            NodeCommand.FirstPartition.class,
            step(message -> joiner.firstPartition(message.status())))
        .onMessage(
            NodeCommand.FirstPartitionSilent.class,
            step(message -> joiner.firstPartitionIsSilent(message.failure())))
        .onMessage(NodeCommand.MemberChanged.class, step(this::memberChanged))
        .onMessage(
            NodeCommand.Quarantined.class, step(message -> joiner.quarantined(message, now())))
        .onMessage(
            NodeCommand.OtherQuarantined.class,
            step(other -> joiner.otherQuarantined(other, now())))
        .onMessage(NodeCommand.PartitionGone.class, this::onPartitionGone)
        .onMessage(NodeCommand.MapChanged.class, changed -> onMapChanged())
        .onMessage(NodeCommand.ParentAdvanced.class, step(any -> hosting.startChildren()))
        .onMessage(NodeCommand.ReplicaEnded.class, step(message -> hosting.deleted(message)))
        .onMessage(NodeCommand.Described.class, step(message -> upkeep.described(message.status())))
        .onMessage(NodeCommand.Silent.class, step(silent -> {}))
        .onMessage(NodeCommand.SleepCheck.class, step(upkeep.waker()::compare))
        .onMessage(NodeCommand.WakeMore.class, step(more -> upkeep.waker().pauseEnded()))
        .onMessage(NodeCommand.ReportRequest.class, step(reports::answer))
        .onMessage(NodeCommand.Upgrading.class, step(this::vouch))
        .onMessage(NodeCommand.JoinRequest.class, this::onJoinRequest)
        .onMessage(NodeCommand.Decided.class, step(message -> admissions.decided(message)))
        .onMessage(NodeCommand.JoinAnswer.class, this::onJoinAnswer)
        .onMessage(NodeCommand.StopBegun.class, step(begun -> announceStop()))
        .onMessage(NodeCommand.Stop.class, stop -> onStop())
        .onMessage(NodeCommand.StopNow.class, stop -> onStopNow())
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  /** Passes a message on to the part that it is for. */
  private <M> Function<M, Behavior<NodeCommand>> step(Consumer<M> part) {
    return message -> {
      part.accept(message);
      return this;
    };
  }

  private Behavior<NodeCommand> onRecordLoaded(NodeCommand.RecordLoaded message) {
    recordEvents = message.events();
    return beginOnceLoaded();
  }

  private Behavior<NodeCommand> onNotesLoaded(NodeCommand.NotesLoaded message) {
    notes = message.notes();
    return beginOnceLoaded();
  }

  private Behavior<NodeCommand> beginOnceLoaded() {
    List<RecordEvent> events = recordEvents;
    NodeNotes found = notes;
    if (events == null || found == null) {
      return this;
    }
    if (loaded) {
      return recall(rollbackGuard.notWritten());
    }
    Optional<String> unchecked = upgrade.loaded(setup.store().directory(), events, found);
    if (unchecked.isPresent()) {
      return refuse(new NodeRefusal(unchecked.get(), true));
    }
    loaded = true;
    Behavior<NodeCommand> next = recall(rollbackGuard.loaded(found, now()));
    rollbackGuard.holdings().whereabouts().ifPresent(setup.state()::follow);
    return next == this ? execute(entering.start(events)) : next;
  }

  private ClusterEntry entry() {
    return entering.entry();
  }

  private Behavior<NodeCommand> onNotesWritten() {
    Behavior<NodeCommand> next = recall(rollbackGuard.written(now()));
    return stopping && !rollbackGuard.isWriting() ? Behaviors.stopped() : next;
  }

  private Behavior<NodeCommand> onJournalsSeen(NodeCommand.JournalsSeen seen) {
    entry().greeting().record().ifPresent(cluster -> launch.journalsSeen(cluster, seen));
    return launch.isUnderWay() ? recall(rollbackGuard.begin(now())) : this;
  }

  private Behavior<NodeCommand> onLookAgain() {
    if (!stopping) {
      launch.lookAgain();
    }
    return this;
  }

  private void memberChanged(NodeCommand.MemberChanged message) {
    joiner.memberChanged(message.event());
    upkeep.waker().followAlarms();
  }

  /** A stop can end before the next hello or probe, and a write to a stopped node is in doubt. */
  private void announceStop() {
    if (hosting.isRunning() && !stopping) {
      if (condition.tick()) {
        hellos.sendAll(entry().greeting(), joiner.view());
      }
      upkeep.announceStop();
    }
  }

  /** The notes are written first, if they say more than before; but not for long. */
  private Behavior<NodeCommand> onStop() {
    if (!loaded || stopping) {
      return Behaviors.stopped();
    }
    stopping = true;
    Behavior<NodeCommand> next = recall(rollbackGuard.stop());
    if (!rollbackGuard.isWriting()) {
      return Behaviors.stopped();
    }
    hosting.stop();
    getContext().scheduleOnce(LAST_WORDS, getContext().getSelf(), new NodeCommand.StopNow());
    return next;
  }

  /** The disk hangs. */
  private Behavior<NodeCommand> onStopNow() {
    return forgotten.isEmpty() ? Behaviors.stopped() : refuse(forgotten);
  }

  private Behavior<NodeCommand> recall(List<MemoryOutput> outputs) {
    for (MemoryOutput output : outputs) {
      if (output instanceof MemoryOutput.Write write) {
        rollbackGuard.write(write.notes());
      } else if (output instanceof MemoryOutput.Begin) {
        begin();
      } else if (output instanceof MemoryOutput.GoOn) {
        rollbackGuard.goOn();
      } else if (output instanceof MemoryOutput.Halt halt) {
        getContext().getLog().error("the replicas stop for good: {}", halt.reason());
        forgotten = halt.reason();
        hosting.stop();
      } else if (output instanceof MemoryOutput.Warn warn) {
        hellos.warn(warn.node(), warn.text());
      } else if (output instanceof MemoryOutput.Refuse refuse) {
        return refuse(refuse.reason());
      }
    }
    return this;
  }

  private void begin() {
    if (!stopping && entering.fence().isOpen() && launch.begin()) {
      hellos.sendAll(entry().greeting(), joiner.view());
    }
  }

  private Behavior<NodeCommand> onTookOver(NodeCommand.TookOver message) {
    return execute(
        message.problem().isEmpty()
            ? entry().tookOver(message.positions())
            : entry().notTakenOver(message.problem()));
  }

  private Behavior<NodeCommand> onHello(NodeCommand.Hello hello) {
    if (!loaded || !entering.fence().isOpen()) {
      return this;
    } else if (RecoveryFence.isSuperseded(entry().greeting(), hello.greeting())) {
      hosting.stop();
      return execute(entering.fence().close(hello.greeting()));
    } else if (!hellos.screen(hello, entry().greeting())) {
      return execute(entering.heard(hello, now()));
    }
    String from = hello.greeting().from();
    boolean newRun = hellos.isNewRun(hello);
    if (admissions.dismisses(hello, hellos.addressOf(hello), entry().greeting().record())) {
      return this;
    } else if (launch.isBehind(hello, entry().greeting().record())) {
      setup.addresses().actorAt(hellos.addressOf(hello)).ifPresent(entering::ask);
    }
    if (!hellos.accepts(hello, entry().isInitial(from))) {
      return this;
    }
    if (hellos.knows(from)) {
      joiner.heard(from, hello.sight(), now());
    }
    upkeep.heard(hello, hellos.addressOf(hello));
    boolean needed = newRun || hellos.needsAnswer(hello, entry(), joiner.view());
    Behavior<NodeCommand> next = execute(entering.heard(hello, now()));
    if (next == this && entering.isOwnStoreOf(hello.greeting())) {
      next = recall(rollbackGuard.heard(hello, now()));
    }
    if (!hello.answer()
        && !entry().isSeeking() // without the cluster's record, the others take it for a stranger
        && (needed || rollbackGuard.objectsTo(from, hellos.addressOf(hello), now()))) {
      hellos.answer(hello, entry().greeting(), joiner.view());
    }
    return next;
  }

  /** This node has passed the {@link UpgradeCheck}, so another one need not wait for all nodes. */
  private void vouch(NodeCommand.Upgrading waiting) {
    Optional<String> cluster = entry().greeting().record().map(NodeRecord::clusterId);
    if (loaded && !waiting.passed() && cluster.equals(Optional.of(waiting.cluster()))) {
      Addresses addresses = setup.addresses();
      var answer =
          new NodeCommand.Upgrading(
              waiting.cluster(), settings.self().value(), addresses.own(), 0, true);
      addresses.actorAt(waiting.address()).ifPresent(actor -> actor.tell(answer));
    }
  }

  private Behavior<NodeCommand> onJoinRequest(NodeCommand.JoinRequest request) {
    boolean isInDoubt = !entering.fence().isOpen() || !forgotten.isEmpty();
    if (loaded && !stopping && !isInDoubt && Admissions.isWellFormed(request)) {
      admissions.asked(request, entry().greeting().record(), hosting.isRunning());
    }
    return this;
  }

  private Behavior<NodeCommand> onJoinAnswer(NodeCommand.JoinAnswer answer) {
    if (!loaded || stopping || !entering.isMeant(answer)) {
      return this;
    } else if (entering.isFinalRefusal(answer) || answer.left()) {
      if (answer.left()) {
        setup.state().markRemoved();
      }
      return entry().isSeeking() || (answer.left() && entry().greeting().record().isEmpty())
          ? refuse(entering.refused(answer))
          : answer.left() ? execute(entry().left()) : this;
    } else if (answer.cluster().isEmpty() || answer.whereabouts().isEmpty()) {
      entering.waitFor(answer);
      return this;
    } else if (!entry().isActive()) {
      return execute(entering.admitted(answer));
    } else if (!answer.cluster().equals(entry().greeting().record())) {
      return this;
    }
    rollbackGuard.follow(answer.whereabouts().get());
    setup.state().follow(answer.whereabouts().get());
    hosting.follow();
    Behavior<NodeCommand> next = refuseIf(launch.goOn());
    return next == this ? recall(rollbackGuard.flush()) : next;
  }

  private Behavior<NodeCommand> onTick() {
    joiner.runs(now());
    boolean hasNews = hellos.tick();
    if (!loaded || stopping) {
      return this;
    }
    Optional<NodeRefusal> tooLate = entering.ask(launch.isLost());
    if (tooLate.isPresent()) {
      return refuse(tooLate.get());
    }
    hasNews |= condition.tick();
    if (condition.needsWrite()) {
      rollbackGuard.rewriteNotes();
    }
    Behavior<NodeCommand> next =
        recall(
            rollbackGuard.tick(
                entry().greeting().record().filter(any -> hosting.isRunning()), now()));
    if (next != this) {
      return next;
    }
    if (hosting.isRunning()) {
      hosting.tick();
      joiner.tick(now());
      upkeep.tick().ifPresent(entering::ask);
    }
    if (++ticks % HELLOS_AT_REST != 0
        && !hasNews
        && entry().isActive()
        && !launch.isUnderWay()
        && !rollbackGuard.asks()
        && joiner.isComplete()) {
      return this;
    }
    if (!entry().isSeeking()) {
      hellos.sendAll(entry().greeting(), joiner.view());
    }
    String waitsFor = launch.isUnderWay() ? rollbackGuard.waitsFor() : entering.waitsFor(now());
    setup.state().waitFor(waitsFor);
    if ((ticks == REMIND_FIRST || ticks % REMIND_EVERY == 0) && !waitsFor.isEmpty()) {
      repeated
          .about(waitsFor)
          .info(
              "node {} of actor system {}: {}",
              settings.self(),
              getContext().getSystem().name(),
              waitsFor);
    }
    hosting.first().ifPresent(joiner::askFirstPartition);
    if (hosting.isRunning()) {
      joiner.act(now()).ifPresent(setup.giveWay());
    }
    return this;
  }

  private Behavior<NodeCommand> onMapChanged() {
    ClusterMap map = setup.state().map();
    hosting.follow();
    if (map.version() < 1) {
      return this;
    }
    rollbackGuard.follow(Whereabouts.of(map));
    upkeep.mapChanged();
    entry().greeting().record().ifPresent(launch::complete);
    MappedNode own = map.node(settings.self());
    boolean hasLeft =
        own != null
            && own.standing() == NodeStanding.GONE
            && own.store().equals(entering.identity().store());
    if (stopping) {
      return this;
    }
    // The next start waits for the nodes in the notes, so the notes must not lag.
    return hasLeft ? execute(entry().left()) : recall(rollbackGuard.flush());
  }

  /** A replica that crashes is started again below its actor, which itself should never stop. */
  private Behavior<NodeCommand> onPartitionGone(NodeCommand.PartitionGone gone) {
    if (!hosting.stopped(gone.partition())) {
      getContext()
          .getLog()
          .error(
              "the actor of partition {} on node {} has stopped: restart the node",
              gone.partition(),
              settings.self());
    }
    return this;
  }

  /**
   * The record and the notes are all that is watched without a message of its own. Notes that could
   * not be written are written again: until then nobody relies on them.
   */
  private Behavior<NodeCommand> onTerminated(Terminated terminated) {
    if (stopping) {
      return onStopNow();
    }
    if (loaded && rollbackGuard.keeps(terminated.getRef())) {
      repeated.warn(
          "the notes of node {} in {} could not be written, and are written again: the log says"
              + " why",
          settings.self(),
          setup.storePlace());
      rollbackGuard.repeat(new NodeCommand.ReadNotesAgain());
      return this;
    }
    String text =
        "the %3$s of node %1$s in %2$s could not be read or written: the log says why. Nothing was decided that is not durable; start the node again once the cause is gone. If its data is damaged, replace it by a node with a new id and an empty data directory"
            .formatted(settings.self(), setup.storePlace(), terminated.getRef().path().name());
    return refuse(new NodeRefusal(text, entering.mayPass()));
  }

  private Behavior<NodeCommand> execute(List<BootstrapOutput> outputs) {
    for (BootstrapOutput output : outputs) {
      if (output instanceof BootstrapOutput.Announce) {
        hellos.sendAll(entry().greeting(), joiner.view());
      } else if (output instanceof BootstrapOutput.Start start) {
        Behavior<NodeCommand> next = refuseIf(launch.prepare(start));
        if (next != this) {
          return next;
        }
      } else if (output instanceof BootstrapOutput.Warn warn) {
        hellos.warn(warn.node(), warn.text());
      } else if (output instanceof BootstrapOutput.Refuse refuse) {
        return refuse(refuse.reason());
      } else {
        if (output instanceof BootstrapOutput.Persist) {
          upgrade.mark(setup.store().directory());
        }
        entering.carryOut(output);
      }
    }
    return this;
  }

  private Behavior<NodeCommand> refuseIf(Optional<String> reason) {
    return reason.isPresent() ? refuse(reason.get()) : this;
  }

  private Behavior<NodeCommand> refuse(String reason) {
    return refuse(NodeRefusal.lasting(reason));
  }

  private Behavior<NodeCommand> refuse(NodeRefusal refusal) {
    setup.state().refused().complete(refusal);
    return Behaviors.stopped();
  }

  private Behavior<NodeCommand> onPostStop() {
    hosting.close();
    setup.state().stopped().complete(Done.getInstance());
    return this;
  }

  private long now() {
    return process.nanoTime() - setup.epoch();
  }
}
