package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.archive.ArchiveAction;
import org.raftactors.cluster.nodesim.archive.StoreFault;
import org.raftactors.cluster.nodesim.clients.BackupAction;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.clients.PaymentAction;
import org.raftactors.cluster.nodesim.faults.FalseAlarm;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.Outage;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.network.Endpoint.Quarantine;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.operator.LeaderCall;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.PartitionCall;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.LineFault;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Schedule;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Storm;

/**
 * Demands that each partition with a connected majority serves within 10 s after the last fault of
 * the network, however long that fault has lasted. Guests and clients without a replica have 30 s,
 * because an early reset would lose messages of their application. The counters that begin with
 * {@code healing} show how often that was judged, and how long the service took to return.
 *
 * <p><b>After an outage.</b> One fault hits a cluster that has no other fault. Every node and every
 * client without a replica must then write and read every partition that it could use before. Only
 * a split brain resolver extends the time: if it has ended a node, the time counts from that node's
 * next start. If two sides have downed each other while they were still heard, the smaller side has
 * nine times {@code split-grace} to end, from its verdict or from the later end of the fault.
 *
 * <p><b>After a storm</b> with a fault of the network, the same limit applies to the demands of
 * {@link Progress}, also while cuts last and nodes stay down. The time counts from the end of the
 * storm, or from the last start of a node. A calm is not judged while messages are still lost at
 * random or delayed, while the system partition lacks a majority, or until 10 s after a fault of a
 * disk, an application or an address.
 */
public final class Healing {

  static final String JUDGE = "healing";

  private static final long WITHIN = Network.HEALS_WITHIN.toNanos();

  /** Starts of nodes extend the time only up to this, which is within the patience for progress. */
  private static final long LONGEST = Progress.PATIENCE.minusSeconds(1).toNanos();

  private static final long SPLIT_GRACE = Duration.ofSeconds(15).toNanos();

  /** A downed process that runs on is noticed after eight times {@code split-grace}. */
  private static final long DOWNED_ENDS_WITHIN = 9 * SPLIT_GRACE;

  private static final Duration RETRY = Duration.ofMillis(500);

  /** The kinds of actions that are no reason for a later service. */
  private static final Set<Class<?>> NO_EXCUSE =
      Set.of(
          NetworkFault.class,
          Outage.class,
          FalseAlarm.class,
          LineFault.class,
          ProcessFault.class,
          PartitionCall.class,
          NodeCall.class,
          LeaderCall.class,
          BackupAction.class,
          PaymentAction.class,
          StoreFault.class,
          ArchiveAction.class);

  /** A caller and a key. The caller is null while its node is down or has yet to start. */
  private record Use(
      String name,
      boolean isNode,
      Supplier<@Nullable Caller> caller,
      BooleanSupplier isGone,
      String key) {
    @Override
    public String toString() {
      return key + " through " + name;
    }
  }

  private final Site site;
  private final World world;

  public Healing(Site site) {
    this.site = site;
    this.world = site.world();
  }

  /** Performs and judges the steps that follow the last round of a schedule. */
  public void demandAfterOutages(Schedule schedule, Clients clients) {
    for (Schedule.Step step : schedule.steps()) {
      if (step.round() == schedule.rounds()) {
        demandAfter(step.action(), step.lasts(), clients, world.random("step " + step.number()));
      }
    }
  }

  /** Lets a fault last for some time, and demands that all service returns after its end. */
  public void demandAfter(Action fault, Duration lasts, Clients clients, RandomGenerator random) {
    world.runUntil(site.network()::isFaultless, Progress.PATIENCE);
    List<Use> uses = uses(clients);
    List<Use> open = tryAll(uses, clients);
    world.runUntil(open::isEmpty, Network.SHARED_HEALS_WITHIN);
    uses.removeAll(open);
    open.clear();
    List<Machine> serving = site.serving();
    List<Runnable> ends = new ArrayList<>();
    if (uses.isEmpty()
        || !fault.perform(
            new Occasion(site, serving.get(random.nextInt(serving.size())), random, ends::add))) {
      world.count("healing: no outage was possible");
      return;
    }
    world.runFor(lasts);
    ends.forEach(Runnable::run);
    List<Use> late = tryAll(uses, clients);
    List<Machine> resolving = serving.stream().filter(Healing::hasResolver).toList();
    String what = fault.name() + (lasts.toSeconds() < 60 ? "" : " of a minute or more");
    String after = fault.name() + " of " + lasts.toSeconds() + " s";
    long ended = world.now();
    BooleanSupplier isBack = () -> late.stream().noneMatch(Use::isNode);
    if (!await(what, isBack, resolving)
        && !(endAfterMissedVerdicts(late, resolving, ended) && await(what, isBack, resolving))) {
      fail(late.stream().filter(Use::isNode).toList(), after);
      return;
    }
    // A restart may have extended the time of the nodes, and clients can only follow them.
    long left = ended + Network.SHARED_HEALS_WITHIN.toNanos() - world.now();
    if (!world.runUntil(late::isEmpty, Duration.ofNanos(Math.max(left, WITHIN)))) {
      fail(late, Network.SHARED_HEALS_WITHIN, after);
    }
  }

  /**
   * Waits for the end of the late nodes, and tells whether it has come. It does so only if a
   * resolver has downed each of them, they are no majority, and each waits for the end of the other
   * side, as {@code split-grace} describes.
   */
  private boolean endAfterMissedVerdicts(List<Use> late, List<Machine> resolving, long ended) {
    List<String> names = late.stream().filter(Use::isNode).map(Use::name).distinct().toList();
    List<NodeProcess> downed =
        resolving.stream()
            .filter(each -> names.contains(each.name()) && each.isUp())
            .map(Machine::process)
            .filter(each -> SimulatedMembership.of(each.endpoint()).wasDownedByResolver())
            .filter(each -> expectsOthersToEnd(each, resolving))
            .toList();
    if (downed.size() < names.size() || 2 * downed.size() > resolving.size()) {
      return false;
    }
    world.count("healing: a downed node has missed the news");
    long since =
        downed.stream()
            .flatMap(each -> quarantinesAt(each, resolving).stream())
            .mapToLong(Quarantine::at)
            .reduce(ended, Math::max);
    return world.runUntil(
        () -> downed.stream().noneMatch(each -> each.process().isAlive()),
        Duration.ofNanos(Math.max(0, since + DOWNED_ENDS_WITHIN - world.now())));
  }

  /** A node that has shut out a silent majority must exit after a single {@code split-grace}. */
  private static boolean expectsOthersToEnd(NodeProcess node, List<Machine> resolving) {
    List<Quarantine> all = quarantinesAt(node, resolving);
    long silent = all.stream().filter(each -> each.silence() >= SPLIT_GRACE).count();
    return silent < all.size() && 2 * silent <= resolving.size();
  }

  /** Returns a node's quarantines of the processes that still run. */
  private static List<Quarantine> quarantinesAt(NodeProcess node, List<Machine> resolving) {
    return resolving.stream()
        .filter(Machine::isUp)
        .flatMap(each -> node.endpoint().quarantineOf(each.process().endpoint()).stream())
        .toList();
  }

  private static boolean hasResolver(Machine machine) {
    return machine.settings().containsKey("pekko.cluster.downing-provider-class");
  }

  /** Tells whether the demands of a calm that begin now must be met in time. */
  boolean judgesTheCalm(View view) {
    Network network = site.network();
    Storm storm = site.part(Storm.class);
    if (storm == null
        || !network.usesTcp()
        || !network.hadAFaultSince(world.now() - Schedule.STORM.toNanos())) {
      return false;
    }
    String obstacle = null;
    if (network.isSlowAnywhere()) {
      obstacle = "a slow network lasts";
    } else if (storm
        .actionsSince(world.now() - WITHIN)
        .anyMatch(action -> !NO_EXCUSE.contains(action.getClass()))) {
      obstacle = "another fault is too recent";
    } else if (new Majorities(site, view).groupFor(List.of(Majorities.SYSTEM)).isEmpty()) {
      obstacle = "the system partition lacks a majority";
    }
    if (obstacle != null) {
      world.count("healing: a calm is not judged, since " + obstacle);
    }
    return obstacle == null;
  }

  /**
   * Runs until the service is back, and returns false if the time is over first.
   *
   * @param starting the machines whose starts let the time begin anew
   */
  boolean await(String after, BooleanSupplier isBack, List<Machine> starting) {
    long begun = world.now();
    long since = begun;
    long within = site.network().healsWithin().toNanos();
    while (!isBack.getAsBoolean() && world.now() < Math.min(since + within, begun + LONGEST)) {
      world.runUntil(isBack, Duration.ofMillis(100));
      for (Machine machine : starting) {
        if (machine.isWanted() && !(machine.isUp() && machine.process().wasStartedAt(since))) {
          since = world.now();
        }
      }
    }
    world.count("healing: judged after " + after);
    if (isBack.getAsBoolean()) {
      long seconds = Duration.ofNanos(world.now() - begun).toSeconds() + 1;
      world.count("healing: back within " + (seconds < 10 ? " " : "") + seconds + " s");
    }
    return isBack.getAsBoolean();
  }

  void fail(List<?> late, String after) {
    fail(late, site.network().healsWithin(), after);
  }

  private void fail(List<?> late, Duration within, String after) {
    Standstill.fail(
        site,
        JUDGE,
        "no write and read of %s within %s s after %s".formatted(late, within.toSeconds(), after));
  }

  private List<Use> uses(Clients clients) {
    List<Use> uses = new ArrayList<>();
    for (String key : oneKeyOfEachPartition()) {
      for (Machine node : site.serving()) {
        uses.add(
            new Use(
                node.name(),
                true,
                () -> node.isUp() && node.process().hasNode() ? node.process() : null,
                () -> site.marks(node).contains(Site.Mark.GONE),
                key));
      }
      clients.remotes().stream()
          .map(at -> new Use(at.process().name(), false, () -> at, () -> !at.isUp(), key))
          .forEach(uses::add);
    }
    return uses;
  }

  private List<String> oneKeyOfEachPartition() {
    List<String> keys = Clients.keys(site);
    return View.newest(site).orElse(View.NONE).partitions().stream()
        .flatMap(each -> keys.stream().filter(key -> SecondLedger.holds(each, key)).limit(1))
        .toList();
  }

  /** Returns the uses that have yet to succeed. Each is tried as long as it is in that list. */
  private List<Use> tryAll(List<Use> uses, Clients clients) {
    List<Use> open = new ArrayList<>(uses);
    uses.forEach(each -> tryUntilDone(each, open, clients));
    return open;
  }

  private void tryUntilDone(Use use, List<Use> open, Clients clients) {
    if (use.isGone().getAsBoolean()) {
      open.remove(use);
    }
    if (open.contains(use)) {
      Caller at = use.caller().get();
      if (at != null) {
        var unused =
            clients
                .writeAndRead(at, use.key())
                .thenAccept(done -> open.removeIf(each -> done && each.equals(use)));
      }
      world.after(RETRY, () -> tryUntilDone(use, open, clients));
    }
  }
}
