package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.persistence.Persistence;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.nodesim.clients.Remotes;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.journal.RaftLease;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.connection.ConnectionParts;
import org.raftactors.journal.internal.connection.JournalSetup;
import org.raftactors.journal.internal.connection.QuerySettings;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.streams.EventQueries;
import org.raftactors.journal.internal.streams.Queries;
import org.raftactors.journal.internal.streams.StateQueries;
import org.raftactors.journal.query.javadsl.RaftReadJournal;

/** The processes of the application: the nodes, and the processes in the mode client. */
final class Hosts {

  /** The queries of one process. */
  record Reads(RaftReadJournal events, StateQueries<String> states) {}

  /** Less than the setting allows, so that small events fill pages and exceed their share. */
  private static final List<Integer> BUFFER_BYTES = List.of(1 << 10, 8 << 10, 64 << 10, 32 << 20);

  /** Mostly so small that deletions hide their rows, and need several sweeps. */
  private static final List<Integer> DELETION_STEPS = List.of(1, 1, 3, 1000);

  private static final Duration LONGEST_SAVE = Duration.ofSeconds(5);

  private final Site site;
  private final Remotes remotes;
  private final Map<SimulatedProcess, Reads> reads = new HashMap<>();
  private final Map<SimulatedProcess, Pace> paces = new HashMap<>();

  /** Installs the journal on each machine that is added from now on. */
  Hosts(Site site) {
    this.site = site;
    this.remotes = new Remotes(site, "a", site::serving);
    site.world().prepareProcesses(Hosts::prepare);
    int step = site.world().random("deletion step").nextInt(DELETION_STEPS.size());
    site.part(SmallSteps.class).set(Command.Sweep.STEP.name(), DELETION_STEPS.get(step));
    site.onNewMachine(
        machine -> {
          machine.settings().put(JournalSchedules.MODE, JournalSchedules.modeOf(site.shape()));
          machine.install(this::start);
        });
  }

  private static void prepare(SimulatedProcess process) {
    RandomGenerator random = process.random();
    process.install(
        new JournalSetup(
            process::nanoTime,
            process::currentTimeMillis,
            () -> new UUID(random.nextLong(), random.nextLong()),
            LONGEST_SAVE));
    process.install(
        new ExtensionSetup<Connection>(
            Connection.id(),
            system -> ConnectionParts.connect(system, cluster -> new Tap(process, cluster))) {});
  }

  private CompletionStage<Started> start(NodeProcess process) {
    if (!JournalSchedules.isAlone(site.shape())) {
      var named = List.of(RaftPersistence.application(process.system()), RaftLease.application());
      return process.node().start(process.application(), named);
    }
    var unused = Connection.of(process.system());
    return process
        .state()
        .started()
        .thenApply(id -> new Started(process.node().id(), id, List.of()));
  }

  /** Starts or stops the faults of the processes in the mode client. */
  void storm(boolean on) {
    remotes.storm(on);
  }

  void killClients() {
    remotes.killAll();
  }

  /** Returns the processes that run, even if their nodes have not started yet. */
  List<Caller> up() {
    List<Caller> up = new ArrayList<>(remotes.up());
    for (Machine machine : site.machines()) {
      if (machine.isUp() && machine.process().hasNode()) {
        up.add(machine.process());
      }
    }
    return up;
  }

  Optional<Caller> any(RandomGenerator random) {
    List<Caller> up = up();
    return up.isEmpty() ? Optional.empty() : Optional.of(up.get(random.nextInt(up.size())));
  }

  Pace paceOf(Caller at) {
    return paces.computeIfAbsent(at.process(), process -> new Pace());
  }

  /** Returns the queries of a process. Call this only in a task of that process. */
  Reads readsOf(Caller at) {
    return reads.computeIfAbsent(at.process(), process -> newReads(at));
  }

  private static Reads newReads(Caller at) {
    QuerySettings usual = QuerySettings.read(at.system().settings().config());
    int bytes = BUFFER_BYTES.get(at.process().random().nextInt(BUFFER_BYTES.size()));
    var settings =
        new QuerySettings(
            usual.pollInterval(), usual.idlePollInterval(), bytes, usual.skipsDeleted());
    Queries queries = new Queries(Connection.of(at.system()), settings);
    Persistence persistence = Persistence.get(at.system());
    var events = new EventQueries(queries, persistence.adaptersFor(RaftPersistence.JOURNAL));
    return new Reads(new RaftReadJournal(events, persistence), new StateQueries<>(queries));
  }

  /** Makes a request in a process. The result stays open if that process is stopping or ends. */
  static <T> CompletableFuture<T> in(Caller at, Supplier<CompletionStage<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    at.process()
        .execute(
            () -> {
              if (!at.isStopping()) {
                // The executor is named because a future from Scala would choose the common pool.
                var unused =
                    request
                        .get()
                        .handleAsync(
                            (value, failure) ->
                                failure == null
                                    ? result.complete(value)
                                    : result.completeExceptionally(failure),
                            Runnable::run);
              }
            });
    return result;
  }

  /** Fails the run if a stage of the judges fails, since nobody else would see that exception. */
  static <T> CompletableFuture<T> watched(World world, CompletableFuture<T> stage) {
    return stage.whenComplete(
        (value, failure) -> {
          if (failure != null) {
            var unused = world.unexpected(failure);
          }
        });
  }
}
