package org.raftactors.journal.nodesim;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.nodesim.faults.OldCopies;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.judges.Exits;
import org.raftactors.cluster.nodesim.judges.Maps;
import org.raftactors.cluster.nodesim.judges.Plans;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.Trace;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.HeavyRun;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.resources.SmallSteps;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.tour.Visit;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/** One run of the journal on real nodes: founding, storms and calms, and a final healing. */
final class JournalRun {

  /** The end of a run. The violation is null if the judges have found nothing. */
  record Outcome(@Nullable Violation violation, Trace trace, Map<String, Long> counters) {}

  private static final Duration WITHIN = Duration.ofSeconds(10);
  private static final int BUSY_WRITES = 200;

  /** Step bounds that only reads use, so that a running cluster can lower them. */
  private static final Map<String, Integer> SMALLEST_READS =
      new TreeMap<>(
          Map.of(
              "bytes in a batch of a query", 200,
              "bytes in a page of the journal", 512,
              "changes in a page of an index", 4,
              "events in a page of a replay", 8));

  private final World world;
  private final Schedule schedule;
  private final Site site;
  private final Hosts hosts;
  private final Entities entities;
  private final Projections projections;
  private final Probes probes;
  private final Contenders contenders;
  private final Erasures erasures;
  private final Imports imports;
  private final Chains chains;
  private final Points points;
  private final Disasters disasters;
  private Progress progress;

  private JournalRun(World world, Schedule schedule) {
    this.world = world;
    this.schedule = schedule;
    this.site = new Site(world, schedule.shape(), machine -> null); // No ledger gets a command.
    this.hosts = new Hosts(site);
    this.entities = new Entities(world, hosts);
    this.projections = new Projections(world, hosts, entities);
    this.probes = new Probes(world, hosts, entities);
    this.contenders = new Contenders(world, hosts, schedule);
    this.erasures = new Erasures(world, hosts, entities, Feature.ERASURE.isIn(site.shape()));
    this.imports = new Imports(world, hosts, entities, Feature.IMPORT.isIn(site.shape()));
    this.chains = new Chains(world, hosts, entities, site.shape().networkNanos());
    this.points = new Points(site, chains::aimAfter);
    this.disasters = new Disasters(site, hosts, entities, projections, points);
    judgeProgressAnew();
    var unusedExits = new Exits(site);
    var unusedMaps = new Maps(site);
    var unusedOldCopies = new OldCopies(site);
    var unusedCopies = new Copies(site, List.of());
  }

  static Outcome of(Schedule schedule) {
    return play(schedule, false);
  }

  /** Plays a schedule as the searches do, with a tour at its end. */
  static Outcome withWholeApi(Schedule schedule) {
    return play(schedule, true);
  }

  private static Outcome play(Schedule schedule, boolean usesWholeApi) {
    try (World world = new World(schedule.seed())) {
      Violation violation = null;
      try {
        if (HeavySchedules.has(schedule)) {
          HeavyRun.perform(world, schedule, Crowd::new);
        } else {
          new JournalRun(world, schedule).perform(usesWholeApi);
        }
      } catch (Violation found) {
        violation = found;
      } catch (RuntimeException | AssertionError e) {
        violation = world.unexpected(e);
      }
      world.counters().put("tasks", world.tasks());
      world.counters().put("virtual seconds", world.now() / 1_000_000_000);
      return new Outcome(violation, world.trace(), world.counters());
    }
  }

  private void perform(boolean usesWholeApi) {
    world.trace().add("schedule", schedule.shape().toString());
    site.addFounders();
    site.machines().forEach(Machine::start);
    if (!schedule.hitsTheFounding()) {
      demand("the nodes start", () -> site.serving().size() == site.machines().size());
    }
    Storm storm = new Storm(site, schedule);
    Losses losses = new Losses(site, storm);
    losses.rebuildBy(disasters::rebuild);
    for (int round = 0; round < schedule.rounds(); round++) {
      long begunAt = world.now();
      load(true);
      storm.rage(round);
      load(false);
      countReshapes();
      disasters.judgePoints(begunAt, world.now());
      if (losses.rebuildIfStruck()) {
        beginAgain();
      }
      progress.demand();
      projections.demandProgress(probes::usesAllPartitions);
      new Plans(site).demandTheirEnd();
      if (storm.hasHealed() && losses.hasLostNothing() && !site.hasLostData()) {
        demandAPoint();
      }
    }
    storm.heal();
    if (!losses.hasLostNothing()) {
      world.count("run with a lost disk");
    }
    if (losses.replaceTheLost()) {
      world.count("run that needs a recovery");
      beginAgain();
    }
    progress.demand();
    new Plans(site).demandTheirEnd();
    finish();
    long end = world.now();
    demandAPoint();
    disasters.judgePoints(end, world.now());
    if (usesWholeApi) {
      makeATour();
    }
    world.count("run with its final checks");
    world.runFor(Duration.ZERO);
  }

  /** Calls the parts of the API that the entities and projections leave out. */
  private void makeATour() {
    Visit visit = new Visit(site);
    if (visit.inOneOf(2)) {
      SMALLEST_READS.forEach(site.part(SmallSteps.class)::set);
    }
    EventStops events = new EventStops(visit);
    StateStops states = new StateStops(visit);
    LeaseStops leases = new LeaseStops(visit);
    visit.stopAt("current queries", events::currentQueries);
    visit.stopAt("live queries", events::liveQueries);
    visit.stopAt("recoveries", events::recoveries);
    visit.stopAt("revisions", states::revisions);
    visit.stopAt("live changes", states::liveChanges);
    visit.stopAt("hand-over of a lease", leases::handOver);
    if (visit.inOneOf(3)) {
      visit.stopAt("loss of a lease", leases::loss);
    }
    visit.stopAt("model of events", () -> new EventModel(visit).perform());
    visit.stopAt("model of snapshots", () -> new SnapshotModel(visit).perform());
    visit.stopAt("races of live queries", () -> new LiveRaces(visit).perform());
    RaceStops races = new RaceStops(visit);
    ValueStops values = new ValueStops(visit);
    MoveStops moves = new MoveStops(visit);
    visit.stopAt("overtaken recovery", races::recovery);
    visit.stopAt("overtaken save", races::save);
    // These stops hardly depend on the seed, so a third of the tours is enough.
    Map<String, Runnable> fixed = new TreeMap<>();
    fixed.put("order of batches", races::batches);
    fixed.put("adapters", values::adapters);
    fixed.put("limits", values::limits);
    fixed.put("damaged values", values::damagedValues);
    fixed.put("arguments", values::arguments);
    fixed.put("metrics", values::metrics);
    fixed.put("typed entities", values::typedEntities);
    fixed.put("erased state", states::erasure);
    fixed.put("moved events", moves::events);
    fixed.put("moved states", moves::states);
    fixed.put("late commands of a lease", leases::lateCommands);
    fixed.keySet().removeIf(any -> !visit.inOneOf(3));
    fixed.forEach(visit::stopAt);
  }

  /** The judge remembers the partitions of one cluster, and knows them only if they are ranges. */
  private void judgeProgressAnew() {
    List<String> keys = JournalSchedules.isAlone(site.shape()) ? Probes.KEYS : List.of();
    progress = new Progress(site, keys, probes::ofKey);
  }

  private void beginAgain() {
    judgeProgressAnew();
    demand(
        "the new cluster can be read",
        () -> steadyNode() != null && disasters.beginAgain(steadyNode()));
  }

  private void demandAPoint() {
    if (Feature.ARCHIVE.isIn(site.shape()) && Quorums.areWorking(site)) {
      points.demandANewPoint();
    }
  }

  private void load(boolean on) {
    hosts.storm(on);
    entities.load(on);
    projections.load(on);
    contenders.load(on);
    erasures.load(on);
    imports.load(on);
    chains.load(on);
  }

  private void countReshapes() {
    for (Machine machine : site.serving()) {
      boolean isReshaped =
          machine.process().partitions().stream()
              .anyMatch(it -> it.range().isPresent() && it.generation() > 1);
      if (isReshaped && JournalSchedules.isAlone(site.shape())) {
        world.count("storm with a split or merged journal");
        return;
      }
    }
  }

  /** The last recoveries and queries show to the judges whatever has been lost. */
  private void finish() {
    entities.stop();
    demand(
        "a node uses all partitions",
        () -> steadyNode() != null && probes.usesAllPartitions(steadyNode()));
    for (History history : imports.histories()) {
      demand(
          history.id + " is imported",
          () -> steadyNode() != null && succeeds(imports.run(steadyNode(), history)));
      demand(history.id + " recovers and writes", () -> recoversAndWrites(history));
    }
    for (History history : entities.working()) {
      demand(history.id + " recovers and writes", () -> recoversAndWrites(history));
    }
    projections.demandProgress(probes::usesAllPartitions);
    demand("a node serves", () -> steadyNode() != null);
    projections.finish(steadyNode());
    demand("the ids are listed", this::listsTheIds);
    demand("the lease is acquired", this::acquiresTheLease);
    demand("a live query emits a state that is updated without a pause", this::followsABusyState);
    demand("a process leaves a deletion and a save unfinished", this::leavesRows);
    demand("no hidden row and no unfinished save is left", this::hasNoLeftovers);
  }

  /** Other judges excuse a revision that was overwritten, so the writer must not stop here. */
  private boolean followsABusyState() {
    Caller at = steadyNode();
    if (at == null) {
      return false;
    }
    History history = entities.historyOf(Entities.DURABLE + "|busy");
    Instance writer = Entities.newInstance(at, history);
    if (!succeeds(writer.recover())) {
      return false;
    }
    var emitted =
        Hosts.in(
            at,
            () ->
                DistantCluster.statesAt(at)
                    .byTag(StateInstance.TAG, Offset.noOffset(), true)
                    .filter(change -> change.persistenceId().equals(history.id))
                    .runWith(Sink.head(), at.system()));
    for (int left = BUSY_WRITES; left > 0 && succeeds(writer.write()); left--) {
      if (world.runUntil(emitted::isDone, DistantCluster.DELAY.dividedBy(5))) {
        return !emitted.isCompletedExceptionally();
      }
    }
    return false;
  }

  /** Sends only the first commands of both calls, as a process does that is then killed. */
  private boolean leavesRows() {
    History history = entities.working().get(0);
    history.mayRemoveUpTo(history.highest());
    var hide = new Command.HideEvents(history.id, history.highest());
    var part = new Command.SavePart(history.id, new UUID(0, 1), 0, ByteString.fromString("part"));
    return holds(it -> it.requests().write(hide).thenApply(Answer.Plain.DONE::equals))
        && holds(it -> it.requests().write(part).thenApply(Answer.Plain.DONE::equals));
  }

  private boolean hasNoLeftovers() {
    var none = new Answer.Leftovers(List.of(), List.of());
    return holds(
        it ->
            it.cluster().owners().stream()
                .map(owner -> new Query.FindLeftovers(owner.slices()))
                .map(query -> it.cluster().read(query, ReadLevel.LINEARIZABLE, WITHIN))
                .map(read -> read.thenApply(result -> result.resultOrThrow().equals(none)))
                .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
                .orElse(CompletableFuture.completedStage(false)));
  }

  private boolean holds(Function<Connection, CompletionStage<Boolean>> request) {
    Caller at = steadyNode();
    return at != null
        && succeeds(
            Hosts.in(at, () -> request.apply(Connection.of(at.system())))
                .exceptionally(failure -> false));
  }

  private boolean acquiresTheLease() {
    contenders.releaseAll();
    world.runFor(Duration.ofSeconds(1));
    return steadyNode() != null && succeeds(contenders.acquire(steadyNode()));
  }

  /** Returns a serving node, if possible one that the operator has never asked to leave. */
  private @Nullable Caller steadyNode() {
    return site.serving().stream()
        .min(Comparator.comparing(each -> site.marks(each).contains(Mark.DISMISSED)))
        .map(Machine::process)
        .orElse(null);
  }

  private boolean recoversAndWrites(History history) {
    Caller at = steadyNode();
    if (at == null) {
      return false;
    }
    Instance instance = Entities.newInstance(at, history);
    boolean done = succeeds(instance.recover()) && succeeds(instance.write());
    instance.stop();
    return done;
  }

  private boolean succeeds(CompletableFuture<Boolean> call) {
    return world.runUntil(call::isDone, Duration.ofSeconds(30)) && call.join();
  }

  private boolean listsTheIds() {
    Caller at = steadyNode();
    if (at == null) {
      return false;
    }
    List<String> known =
        entities.histories().values().stream()
            .filter(each -> each.highest() > 0 && !each.isOfAState())
            .map(each -> each.id)
            .toList();
    var query =
        Hosts.in(
            at,
            () ->
                hosts
                    .readsOf(at)
                    .events()
                    .currentPersistenceIds()
                    .runWith(Sink.seq(), at.system()));
    if (!succeeds(query.handle((ids, failure) -> failure == null))) {
      return false;
    }
    List<String> ids = query.join();
    if (!ids.containsAll(known) || ids.stream().distinct().count() < ids.size()) {
      world.fail("queries", "the ids are listed as " + ids + " instead of " + known);
    }
    return true;
  }

  private void demand(String what, BooleanSupplier attempt) {
    long end = world.now() + Progress.PATIENCE.toNanos();
    while (!attempt.getAsBoolean()) {
      if (world.now() > end) {
        world.fail("progress", "without any fault, it does not come true that " + what);
      }
      world.runFor(Duration.ofMillis(500));
    }
  }
}
