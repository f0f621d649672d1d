package org.raftactors.cluster.nodesim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.archive.Archives;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.clients.ClusterTexts;
import org.raftactors.cluster.nodesim.faults.DataLoss;
import org.raftactors.cluster.nodesim.faults.Deployments;
import org.raftactors.cluster.nodesim.faults.DiskFault;
import org.raftactors.cluster.nodesim.faults.HeldCopies;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.OldCopies;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.faults.SpaceFault;
import org.raftactors.cluster.nodesim.faults.Timings;
import org.raftactors.cluster.nodesim.judges.Applications;
import org.raftactors.cluster.nodesim.judges.AutomaticPlans;
import org.raftactors.cluster.nodesim.judges.Bystanders;
import org.raftactors.cluster.nodesim.judges.Convergence;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.judges.Exits;
import org.raftactors.cluster.nodesim.judges.Expiries;
import org.raftactors.cluster.nodesim.judges.Explanations;
import org.raftactors.cluster.nodesim.judges.Healing;
import org.raftactors.cluster.nodesim.judges.Maps;
import org.raftactors.cluster.nodesim.judges.Plans;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.judges.Promptness;
import org.raftactors.cluster.nodesim.judges.Raises;
import org.raftactors.cluster.nodesim.judges.VoterChanges;
import org.raftactors.cluster.nodesim.levels.LowLevel;
import org.raftactors.cluster.nodesim.losses.AddressFault;
import org.raftactors.cluster.nodesim.losses.Aftermath;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.losses.LossFault;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.operator.LostAnswer;
import org.raftactors.cluster.nodesim.operator.Operator;
import org.raftactors.cluster.nodesim.process.Trace;
import org.raftactors.cluster.nodesim.process.Violation;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.HeavyRun;
import org.raftactors.cluster.nodesim.resources.HeavySchedules;
import org.raftactors.cluster.nodesim.resources.Shippers;
import org.raftactors.cluster.nodesim.rush.Rush;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Guests;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Storm;
import org.raftactors.cluster.nodesim.schedule.Volleys;
import org.raftactors.cluster.nodesim.state.LeftRows;
import org.raftactors.cluster.nodesim.state.Packets;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.cluster.nodesim.state.Switch;
import org.raftactors.cluster.nodesim.tour.Excursion;
import org.raftactors.cluster.nodesim.tour.Tour;

/** One run of real nodes through a schedule: founding, storms and calms, and a final healing. */
final class Run {

  /** All that a schedule can do. */
  static final List<Action> ACTIONS =
      Stream.<Action[]>of(
              ProcessFault.values(),
              NetworkFault.values(),
              DiskFault.values(),
              SpaceFault.values(),
              DataLoss.values(),
              AddressFault.values(),
              LossFault.first(),
              BackupAction.values())
          .flatMap(Stream::of)
          .toList();

  /** Takes the place of the judge if a run was ended early. */
  static final String STOPPED = "stopped";

  /** The end of a run. The violation is null if the judges have found nothing. */
  record Outcome(@Nullable Violation violation, Trace trace, Map<String, Long> counters) {}

  private final World world;
  private final Schedule schedule;
  private final Site site;
  private final Clusters clusters = new Clusters();
  private final Applications applications;
  private final AutomaticPlans automaticPlans;
  private final HeldCopies heldCopies;
  private Progress progress;

  private Run(World world, Schedule schedule) {
    this.world = world;
    this.schedule = schedule;
    this.site = new Site(world, schedule.shape(), clusters::observer);
    clusters.begin(site);
    Archives.addTo(site);
    Switch.addTo(site);
    Packets.countIn(site);
    judgeProgressAnew();
    Timings.applyTo(site);
    this.applications = new Applications(site);
    this.automaticPlans = new AutomaticPlans(site);
    this.heldCopies = new HeldCopies(site, Recording.lifeOfIds(schedule.shape().settings()));
    var unused = new Exits(site);
    var unusedMaps = new Maps(site);
    var unusedChanges = new VoterChanges(site);
    var unusedOldCopies = new OldCopies(site);
    var unusedCopies = new Copies(site, Clients.KEYS);
  }

  /** Draws the schedule of a seed, with its faults and with the calls of the operator. */
  static Schedule draw(long seed) {
    Schedule ordinary = Aftermath.addTo(Operator.addTo(Schedule.draw(seed, ACTIONS)));
    Schedule hosted = Guests.addTo(Rush.sometimesInsteadOf(Volleys.addTo(ordinary, ACTIONS)));
    return LostAnswer.addTo(WithOutbox.addTo(Deployments.addTo(hosted)));
  }

  static Outcome of(Schedule schedule) {
    return until(schedule, counters -> false);
  }

  /**
   * Plays a schedule as the searches do: also with the cluster's data, with a {@link Tour}, and
   * with the {@link Excursion} of its seed.
   */
  static Outcome withWholeApi(Schedule schedule) {
    Outcome main = play(schedule, counters -> false, true);
    Excursion excursion = Excursion.after(schedule.seed()).orElse(null);
    if (main.violation() != null || excursion == null) {
      return main;
    }
    Outcome further = of(excursion, Excursion.variantAfter(schedule.seed()));
    further.counters().forEach((event, count) -> main.counters().merge(event, count, Long::sum));
    return further.violation() == null
        ? main
        : new Outcome(further.violation(), further.trace(), main.counters());
  }

  static Outcome of(Excursion excursion, int variant) {
    try (World world = new World(variant)) {
      return outcomeOf(world, () -> excursion.make(world, variant));
    }
  }

  /** Ends a run early, as if a judge had failed, when its counters show enough. */
  static Outcome until(Schedule schedule, Predicate<Map<String, Long>> isEnough) {
    return play(schedule, isEnough, false);
  }

  private static Outcome play(
      Schedule schedule, Predicate<Map<String, Long>> isEnough, boolean usesWholeApi) {
    try (World world = new World(schedule.seed())) {
      world.every(
          Duration.ofMillis(250),
          () -> {
            if (isEnough.test(world.counters())) {
              world.fail(STOPPED, "the run has reached what it was to reach");
            }
          });
      return outcomeOf(
          world,
          () -> {
            if (HeavySchedules.has(schedule)) {
              HeavyRun.perform(world, schedule, Shippers::new);
            } else {
              new Run(world, schedule).performWhileWritable(usesWholeApi);
            }
          });
    }
  }

  private static Outcome outcomeOf(World world, Runnable run) {
    Violation violation = null;
    try {
      run.run();
    } catch (Violation found) {
      violation = found;
    } catch (RuntimeException | AssertionError e) {
      violation = world.unexpected(e);
    }
    world.counters().put("tasks", world.tasks());
    world.counters().put("virtual seconds", world.now() / 1_000_000_000);
    return new Outcome(violation, world.trace(), world.counters());
  }

  /** The remaining judges need writes, so only the history is checked after such an end. */
  private void performWhileWritable(boolean usesWholeApi) {
    try {
      perform(usesWholeApi);
    } catch (Progress.NeedsARestore e) {
      world.count("excused: no majority agrees on the writes");
      world.trace().add("progress", "no majority agrees on the writes, so the run ends");
      clusters.checkLinearizability();
      world.runFor(Duration.ZERO);
    }
  }

  private void perform(boolean usesWholeApi) {
    world.trace().add("schedule", schedule.shape().toString());
    if (Recording.isIn(schedule.shape().settings())) {
      world.count("recording: schedules");
    }
    startFounders();
    Storm storm = new Storm(site, schedule);
    Losses losses = new Losses(site, storm);
    ClusterTexts texts = new ClusterTexts(site);
    for (int round = 0; round < schedule.rounds(); round++) {
      clusters.load(true);
      texts.load(usesWholeApi);
      rage(storm, round);
      texts.load(false);
      clusters.load(false);
      Raises.demand(site);
      progress.demandTimers(clusters.clients()::keysWithTimers);
      progress.demandAlsoAfterARestart(round);
      new Plans(site).demandTheirEnd();
      if (storm.hasHealed() && losses.hasLostNothing() && !site.hasLostData()) {
        clusters.clients().demandArrivals();
      }
      new Bystanders(site, clusters.clients()).demand();
      new Expiries(site).demandSometimes(round);
      new Promptness(site, clusters.clients()).demand(round);
      new Explanations(site, progress, round).demandTheTruth();
      Archives.of(site).ifPresent(Archives::judgeACalm);
      if (losses.rebuildIfStruck()) {
        judgeProgressAnew();
      }
    }
    storm.heal();
    if (losses.replaceTheLost()) {
      judgeProgressAnew();
    }
    awaitStarts();
    Raises.demand(site);
    progress.demand();
    new Plans(site).demandTheirEnd();
    endureOutages();
    new Convergence(site).demand();
    var unusedCount = heldCopies.releaseLate();
    clusters.clients().finish();
    applications.demandHealing(clusters.clients());
    automaticPlans.demand(clusters.clients());
    Archives.of(site).ifPresent(Archives::finish);
    losses.finish();
    readEverything();
    LeftRows.demandNone(site);
    clusters.checkLinearizability();
    texts.check();
    if (usesWholeApi) {
      site.part(Maps.class).awaitAnswers();
      Tour.make(site, clusters.current().chronicle());
    }
    world.runFor(Duration.ZERO);
  }

  private void rage(Storm storm, int round) {
    if (Recording.idsExpire(schedule.shape().settings())) {
      heldCopies.holdSome();
    }
    storm.rage(round);
    heldCopies.holdNoMore();
  }

  private void startFounders() {
    site.addFounders();
    if (LowLevel.isIn(schedule.shape().settings())) {
      LowLevel.begin(site);
      return;
    }
    site.machines().forEach(Machine::start);
    if (!schedule.hitsTheFounding()) {
      awaitStarts();
    }
  }

  private void endureOutages() {
    if (site.network().usesTcp()) {
      new Healing(site).demandAfterOutages(schedule, clusters.clients());
      awaitStarts();
      new Plans(site).demandTheirEnd();
    }
  }

  /** The judge remembers the partitions of one cluster, so each cluster gets its own judge. */
  private void judgeProgressAnew() {
    progress = new Progress(site, Clients.keys(site), clusters.clients()::writeAndRead);
  }

  private void awaitStarts() {
    for (Machine machine : site.machines()) {
      if (!world.runUntil(() -> !machine.isWanted() || isStarted(machine), Progress.PATIENCE)
          && !givesUpReplacing(machine)
          && !startsWithNewContacts(machine)
          && !learnsThatItHasLeft(machine)) {
        world.fail("progress", machine + " does not start, although there is no fault");
      }
    }
  }

  /** scaling.md: a node is not taken in while the node that it is to replace is heard. */
  private boolean givesUpReplacing(Machine joiner) {
    Object replaced = joiner.settings().get("raft-actors.node.replaces");
    if (site.logs().hasHadLogs(joiner)
        || site.serving().stream().noneMatch(each -> each.nodeId().equals(replaced))) {
      return false;
    }
    joiner.retire();
    return true;
  }

  /** scaling.md: a new node asks only the nodes in its list, and these may all be gone by now. */
  private boolean startsWithNewContacts(Machine joiner) {
    String setting = "raft-actors.node.initial-nodes";
    List<String> serving = site.serving().stream().map(Machine::rosterEntry).toList();
    if (!site.marks(joiner).contains(Site.Mark.JOINER)
        || site.logs().hasHadLogs(joiner)
        || ((List<?>) joiner.settings().get(setting)).stream().anyMatch(serving::contains)) {
      return false;
    }
    joiner.settings().put(setting, serving);
    joiner.kill();
    joiner.start();
    return world.runUntil(() -> isStarted(joiner), Progress.PATIENCE);
  }

  /**
   * known-limits.md: nobody contacts a node that has left, so it waits if it knows the address of
   * no other node. With these addresses it must end.
   */
  private boolean learnsThatItHasLeft(Machine machine) {
    List<Machine> serving = site.serving();
    if (!site.marks(machine).contains(Site.Mark.DISMISSED)
        || !machine.isUp()
        || !machine.process().hasNode()
        || serving.stream().anyMatch(each -> isMemberAt(each, machine))
        || serving.stream().anyMatch(each -> isMemberAt(machine, each) && knows(machine, each))) {
      return false;
    }
    String setting = "raft-actors.node.initial-nodes";
    Stream<?> listed = ((List<?>) machine.settings().get(setting)).stream();
    Stream<String> current = serving.stream().map(Machine::rosterEntry);
    machine.settings().put(setting, Stream.concat(listed, current).distinct().toList());
    machine.kill();
    machine.start();
    return world.runUntil(() -> site.marks(machine).contains(Site.Mark.GONE), Progress.PATIENCE);
  }

  private static boolean knows(Machine asked, Machine other) {
    MappedNode node = asked.process().state().map().node(new NodeId(other.nodeId()));
    return node != null && node.host().equals(other.host());
  }

  private static boolean isMemberAt(Machine asked, Machine other) {
    MappedNode node = asked.process().state().map().node(new NodeId(other.nodeId()));
    return node != null && node.standing() != NodeStanding.GONE;
  }

  private static boolean isStarted(Machine machine) {
    return machine.isUp() && machine.process().isStarted();
  }

  /** The last reads show to the judges whatever has been lost. */
  private void readEverything() {
    for (String key : Clients.keys(site)) {
      long end = world.now() + Progress.PATIENCE.toNanos();
      boolean answered = false;
      while (!answered && world.now() < end) {
        awaitStarts();
        var read =
            clusters.clients().read(site.serving().get(0).process(), key, ReadLevel.LINEARIZABLE);
        answered = world.runUntil(read::isDone, Duration.ofSeconds(10)) && read.join();
      }
      if (!answered) {
        world.fail("progress", key + " cannot be read, although everything has healed");
      }
    }
  }
}
