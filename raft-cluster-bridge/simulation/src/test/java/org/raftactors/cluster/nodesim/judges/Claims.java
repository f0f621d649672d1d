package org.raftactors.cluster.nodesim.judges;

import com.typesafe.config.Config;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.calls.WithCalls;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.mail.WithOutbox;
import org.raftactors.cluster.nodesim.money.Bank;
import org.raftactors.cluster.nodesim.money.CallHistory;
import org.raftactors.cluster.nodesim.money.Pair;
import org.raftactors.cluster.nodesim.network.SimulatedMembership;
import org.raftactors.cluster.nodesim.operator.Advice;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.state.OnDisk;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.WriteAlarms;

/**
 * Compares the findings of one node with the real state of the machines, disks and network. Each
 * code has a rule that tells when its finding cannot be true. A finding about a consequence, such
 * as a lagging replica, cannot be true for long if none of its possible causes is there.
 */
final class Claims {

  /** The judge of the log archive compares these findings with the archive. */
  private static final String OF_THE_ARCHIVE = "log-archive-";

  private static final Map<String, BiPredicate<Claims, Finding>> REFUTATIONS = new TreeMap<>();

  /** Clocks count as different from 5 s on, and are not read at the same moment. */
  private static final long SAME_TIME_MILLIS = 4_000;

  static {
    // No schedule has the causes of these findings.
    refute("certificate connection-refused", (claims, finding) -> true);
    refute("timers-unreadable", (claims, finding) -> true);
    refute("client-has-node-role backups-fail", (claims, finding) -> true);

    refute("host-unresolved second-journal of-later-release", (claims, finding) -> true);
    refute("pekko-member-stuck", (claims, finding) -> !claims.hasTwoMembersAtOneAddress());
    refute(
        "cluster-held",
        (claims, finding) -> {
          CallHistory history = claims.site.part(Clusters.class).money().calls();
          return !history.isInherited() || (!history.mayBeHeld() && claims.isAllWell());
        });
    refute("log-time-ahead", (claims, finding) -> !claims.site.hasHadAClockJump());
    refuteAt("waiting-commands-unchecked", Claims::isWell);
    refuteAt("waiting-commands-unreadable", Claims::isWell);
    refute("states-differ", (claims, finding) -> !claims.site.anyHas(Mark.DIVERGED));
    refute("other-cluster", (claims, finding) -> claims.isTheOnlyCluster());
    refute("node-ignored", (claims, finding) -> claims.isTheOnlyCluster() && claims.isAllWell());
    refute(
        "two-pekko-clusters",
        (claims, finding) ->
            !claims.areGuests()
                && claims.isAllWell()
                && !claims.mustStayApart()
                && !claims.isNeededApart());
    refute("network-cut one-way-cut", (claims, of) -> claims.areConnected(claims.namedIn(of)));
    refute("link-blocked", (claims, of) -> claims.areConnected(claims.namedIn(of)));
    refuteAt("node-unreachable", Claims::isReached);
    refuteAt("node-starting node-stopped", (claims, at) -> claims.site.serving().contains(at));
    refuteAt("node-rejected node-suspended node-busy", Claims::isWell);
    refuteAt("clock-offset", Claims::hasTheTimeOfAll);
    refuteAt("stale-map", Claims::knowsAsMuchAsAll);

    refuteAt(
        "disk-full disk-failing disk-slow writes-rejected",
        (claims, at) -> Majorities.hasWorkingDisk(claims.site, at));
    refuteAt("data-damaged", Claims::hasLostNothing);
    // These verdicts last until the node writes again.
    refuteAt("disk-slower-than-peers", (claims, at) -> !claims.hasStalled(at));
    refuteAt(
        "snapshots-fail cleanup-fails",
        (claims, at) ->
            claims.isWell(at) && !claims.hasStalled(at) && !at.room().mayHaveSeemedShortAt(0));
    refuteAt(
        "state-store-full state-store-failing",
        (claims, at) -> !at.state().isUsed() || claims.isWell(at));
    refuteAt("state-store-damaged", (claims, at) -> !at.state().isUsed() || claims.isAllWell());

    refuteAt(
        "replica-failed replica-restarting state-machine-hung state-machine-slow", Claims::isWell);
    refuteIn(
        "replica-silent replica-starting replica-behind state-machine-blocked state-missing"
            + " leader-unheard writes-wait no-spare-voter",
        Claims::isAtRest);
    refuteIn(
        "no-majority voters-cut-off doubtful-log-end",
        (claims, in) -> claims.hasTheNewestMap() && claims.hasMajorityInReach(in));
    refuteIn(
        "electing",
        (claims, in) ->
            claims.isAtRest(in) || (claims.hasTheNewestMap() && claims.cannotElect(in)));
    refute("outcomes-void", (claims, finding) -> true);
    refute("level-not-raised", (claims, finding) -> claims.isAllWell());
    refuteAt("commands-failing", Claims::hasFailedNoCommand);
    refute(
        "key-suspended",
        (claims, finding) -> claims.site.part(Clusters.class).money().badKeyIn(finding).isEmpty());
    refute("unstable-leader", Claims::hasFewerTerms);
    refute("projection-behind", (claims, finding) -> claims.isAllWell());
    refute("projection-cycle", (claims, finding) -> true); // No projection writes to its cluster.
    refute("worker-stuck", (claims, finding) -> claims.isAllWell());
    refute("calls-waiting", (claims, of) -> new CallClaims(claims.site, claims.asked).refutes(of));
    refuteAt("calls-fail-on-node", (claims, at) -> !WithCalls.isIn(at.settings()));
    refute("overloaded", (claims, finding) -> claims.isAllWell());

    refuteAt(
        "key-not-owned", (claims, at) -> !sets(at, OnDisk.REFUSALS) && !sets(at, Bank.SETTING));
    refuteAt("tables-full", (claims, at) -> !sets(at, "raft-actors.tables"));
    refute("messages-differ", (claims, of) -> claims.isTheOnlyCluster() || !claims.mayStall());
    refute("messages-unaudited", (claims, finding) -> claims.isTheOnlyCluster());
    refute("messages-cycle", (claims, finding) -> true); // No account returns a refund.
    refute("forgetting-behind", (claims, finding) -> claims.isAllWell());
    refute("messages-stalled", (claims, finding) -> !claims.mayStall());
    refute(
        "messages-waiting scheduled-commands-late",
        (claims, finding) -> !claims.mayStall() && claims.isAllWell());

    refuteAt("application-missing", (claims, at) -> claims.runsWith(at, SecondLedger.SETTING));
    refuteAt("application-differs", (claims, at) -> !sets(at, SecondLedger.COUNT_SETTING));
    refute("application-waits", (claims, finding) -> claims.haveTheSameApplications());
    refute(
        "settings-differ preferred-zone-differs",
        (claims, finding) -> claims.agreeOn(finding.text().split(" ", -1)[0]));
    refute(
        "setting-doubtful",
        (claims, of) ->
            claims.isAbout(of, at -> claims.hasTheDefault(at, of.text().split(" ", -1)[5])));
    refute(
        "ids-expire-early",
        (claims, finding) -> !claims.site.world().counters().containsKey(Recording.SHORT_IDS));
    refute(
        "ids-outgrow-disk",
        (claims, of) ->
            claims.isAbout(
                of,
                at ->
                    !at.state().isUsed()
                        || (claims.isWell(at)
                            && at.room().ofTheStore().getUsableSpace()
                                > of.figures().get("neededBytes"))));
    refute("preferred-zone-unknown", Claims::hasTheZone);

    PlanClaims.CODES.forEach(code -> refute(code, Claims::fitsNoMap));
  }

  private static void refute(String codes, BiPredicate<Claims, Finding> isFalse) {
    List.of(codes.split(" ", -1)).forEach(code -> REFUTATIONS.put(code, isFalse));
  }

  private static void refuteAt(String codes, BiPredicate<Claims, Machine> isWell) {
    refute(codes, (claims, finding) -> claims.isAbout(finding, at -> isWell.test(claims, at)));
  }

  private static void refuteIn(String codes, BiPredicate<Claims, PartitionId> isWell) {
    refute(
        codes,
        (claims, finding) ->
            finding.partitions().isEmpty()
                || finding.partitions().stream().anyMatch(in -> isWell.test(claims, in)));
  }

  /** Tells whether the findings with a code are judged. All other findings count as false. */
  static boolean hasARuleFor(String code) {
    return REFUTATIONS.containsKey(code) || code.startsWith(OF_THE_ARCHIVE);
  }

  private final Site site;
  private final Machine asked;
  private final Majorities.View view;
  private final Majorities majorities;
  private final Troubles troubles;

  /** The processes that may have answered the asked node. Some may have ended since. */
  private final Map<NodeProcess, Machine> witnesses;

  /** Takes the result that {@link #witnessesIn} had when the node was asked. */
  Claims(Site site, Machine asked, Map<NodeProcess, Machine> atTheQuestion) {
    this.witnesses = witnessesIn(site);
    witnesses.putAll(atTheQuestion);
    this.site = site;
    this.asked = asked;
    this.view = Majorities.View.of(asked);
    this.majorities = new Majorities(site, view);
    this.troubles = new Troubles(site);
  }

  /** Tells whether the simulation knows that a finding is not true at this moment. */
  boolean refutes(Finding finding) {
    return !hasARuleFor(finding.code())
        || isHarmful(new Advice(finding))
        || REFUTATIONS.getOrDefault(finding.code(), (claims, any) -> false).test(this, finding);
  }

  /** No remedy may offer a loss of writes while the majorities work, or replace a sound node. */
  private boolean isHarmful(Advice advice) {
    boolean haveMajorities =
        advice.risksData()
            && hasTheNewestMap()
            && hasMajorityInReach(Majorities.SYSTEM)
            && advice.partitions().stream().allMatch(this::hasMajorityInReach);
    return haveMajorities
        || advice.removable().filter(name -> !isRemovable(name, advice)).isPresent()
        || advice.ways().stream()
            .filter(way -> way.kind() == Advice.Kind.REPLACE)
            .flatMap(way -> troubles.machine(way.arguments().get(0)).stream())
            .anyMatch(each -> isWell(each) && isAllWell());
  }

  /** A node whose map lags also passes on what the planner has found in the newest map. */
  private boolean fitsNoMap(Finding finding) {
    return new PlanClaims(site, asked).refutes(finding)
        && site.serving().stream()
            .filter(each -> each.process().clusterId().equals(view.cluster()))
            .filter(each -> Troubles.mapOf(each).version() > view.version())
            .max(Comparator.comparingLong(each -> Troubles.mapOf(each).version()))
            .map(newest -> new PlanClaims(site, newest).refutes(finding))
            .orElse(true);
  }

  private boolean isRemovable(String name, Advice advice) {
    return advice.partitions().stream()
        .flatMap(id -> Stream.ofNullable(Troubles.mapOf(asked).partition(id)))
        .anyMatch(each -> each.name().equals(Optional.of(name)) && each.part().isEmpty());
  }

  private boolean isWell(Machine machine) {
    return troubles.isWell(machine);
  }

  private boolean isAllWell() {
    return troubles.areAllWell();
  }

  private boolean isAtRest(PartitionId id) {
    MappedPartition partition = Troubles.mapOf(asked).partition(id);
    return partition != null && hasTheNewestMap() && troubles.isAtRest(partition);
  }

  private boolean isTheOnlyCluster() {
    return site.part(Clusters.class).count() == 1;
  }

  private boolean areGuests() {
    return sets(asked, "pekko.cluster.roles");
  }

  /** split-grace: neither of two nodes restarts to join the other, because both are needed. */
  private boolean mustStayApart() {
    List<SimulatedMembership> all =
        site.serving().stream()
            .map(each -> SimulatedMembership.of(each.process().endpoint()))
            .toList();
    return view.nodes().size() == 2
        && all.stream().allMatch(each -> each.members().contains(each.selfMember()))
        && !all.stream()
            .allMatch(
                one -> all.stream().allMatch(other -> one.members().contains(other.selfMember())));
  }

  /** split-grace: a node does not give way if at most one other node holds voters. */
  private boolean isNeededApart() {
    var holders = view.holders().sure();
    List<Machine> all = site.serving();
    Predicate<Machine> holds = each -> holders.contains(each.nodeId());
    // Of two equal clusters, the cluster with the leader of p1 stays.
    Comparator<Machine> strength =
        Comparator.comparingLong(
                (Machine one) -> all.stream().filter(other -> areTogether(one, other)).count())
            .thenComparing(each -> holds.test(each));
    Predicate<Machine> shouldGiveWay =
        one ->
            all.stream()
                .anyMatch(other -> !areTogether(one, other) && strength.compare(other, one) >= 0);
    return holders.size() <= 2
        && all.stream().allMatch(each -> areTogether(each, each))
        && all.stream().anyMatch(holds.and(shouldGiveWay));
  }

  private boolean hasTwoMembersAtOneAddress() {
    return witnesses.values().stream()
        .filter(Machine::isUp)
        .map(each -> SimulatedMembership.of(each.process().endpoint()).members())
        .map(all -> StreamSupport.stream(all.spliterator(), false).map(it -> it.address()).toList())
        .anyMatch(addresses -> addresses.stream().distinct().count() < addresses.size());
  }

  private static boolean areTogether(Machine one, Machine other) {
    var first = SimulatedMembership.of(one.process().endpoint());
    var second = SimulatedMembership.of(other.process().endpoint());
    return first.members().contains(second.selfMember())
        && second.members().contains(first.selfMember());
  }

  /** The target of an outbox refuses nothing, so only a restore or a recovery stalls its pairs. */
  private boolean mayStall() {
    return (WithOutbox.isIn(asked.settings()) && !isTheOnlyCluster())
        || site.part(Clusters.class).money().pairs().stream().anyMatch(Pair::mayStall);
  }

  private boolean hasStalled(Machine machine) {
    return site.marks(machine).contains(Mark.STALLED);
  }

  private static boolean sets(Machine machine, String path) {
    return machine.settings().keySet().stream().anyMatch(each -> each.startsWith(path));
  }

  /** Returns the processes that can answer a question, although they may not have started. */
  static Map<NodeProcess, Machine> witnessesIn(Site site) {
    Map<NodeProcess, Machine> witnesses = new LinkedHashMap<>();
    site.machines().stream()
        .filter(each -> each.process() != null && each.process().hasNode())
        .forEach(each -> witnesses.put(each.process(), each));
    return witnesses;
  }

  private Stream<Machine> running() {
    return witnessesIn(site).values().stream();
  }

  private static Config configOf(Machine running) {
    return running.process().system().settings().config();
  }

  private boolean runsWith(Machine machine, String path) {
    return isWell(machine) && configOf(machine).hasPath(path);
  }

  private boolean haveTheSameApplications() {
    return isAllWell()
        && running().map(each -> configOf(each).hasPath(SecondLedger.SETTING)).distinct().count()
            == 1
        && running().noneMatch(each -> sets(each, SecondLedger.COUNT_SETTING));
  }

  private boolean hasTheDefault(Machine machine, String path) {
    Object usual = NodeConfiguration.with(Map.of()).getAnyRef(path);
    return witnesses.keySet().stream()
        .filter(each -> witnesses.get(each) == machine)
        .allMatch(each -> each.system().settings().config().getAnyRef(path).equals(usual));
  }

  private boolean hasFailedNoCommand(Machine machine) {
    return witnesses.keySet().stream()
        .filter(each -> witnesses.get(each) == machine)
        .allMatch(each -> WriteAlarms.get(each.system()).failedCommands() == 0);
  }

  private boolean agreeOn(String path) {
    return witnesses.keySet().stream()
            .map(each -> each.system().settings().config().getValue(path).unwrapped())
            .distinct()
            .count()
        < 2;
  }

  private boolean hasTheZone(Finding finding) {
    String zone = finding.text().split("\"", -1)[1];
    return isAllWell()
        && running().anyMatch(each -> zone.equals(each.settings().get("raft-actors.node.zone")));
  }

  private boolean hasTheTimeOfAll(Machine machine) {
    return witnesses.values().stream()
        .allMatch(
            each -> Math.abs(each.clock().millis() - machine.clock().millis()) < SAME_TIME_MILLIS);
  }

  private boolean knowsAsMuchAsAll(Machine machine) {
    return machine != asked
        || witnesses.keySet().stream()
            .allMatch(each -> each.state().map().version() <= view.version());
  }

  /** The figure describes the first partition, which cannot have had more terms than its last. */
  private boolean hasFewerTerms(Finding finding) {
    long terms = finding.figures().getOrDefault("terms", 0L);
    PartitionId first = finding.partitions().get(0);
    return terms < 5
        || (isAtRest(first)
            && running()
                .flatMap(each -> Monitor.get(each.process().system()).replica(first).stream())
                .allMatch(sample -> sample.status().term() < terms));
  }

  /** A finding that should name a node, and names none, is refuted as well. */
  private boolean isAbout(Finding finding, Predicate<Machine> isWell) {
    String node = finding.node().map(NodeId::value).orElse("");
    return site.machines().stream().filter(each -> each.nodeId().equals(node)).allMatch(isWell);
  }

  private List<Machine> namedIn(Finding finding) {
    List<String> words = List.of(finding.text().split("\\W", -1));
    return site.machines().stream().filter(each -> words.contains(each.nodeId())).toList();
  }

  private boolean isReached(Machine machine) {
    return site.serving().contains(machine) && areConnected(List.of(machine, asked));
  }

  /** Messages to a node that has moved are really lost until the sender learns its address. */
  private boolean areConnected(List<Machine> machines) {
    return machines.stream()
        .allMatch(
            one ->
                !one.hasMoved()
                    && machines.stream()
                        .allMatch(other -> site.network().isSound(one.name(), other.name())));
  }

  private boolean hasLostNothing(Machine machine) {
    return Stream.of(Mark.POWER_CUT, Mark.LOST_WRITE, Mark.LOST_DISK, Mark.LOST_REPLICA)
        .noneMatch(site.marks(machine)::contains);
  }

  private boolean hasTheNewestMap() {
    return Majorities.View.newest(site).orElse(view).version() == view.version();
  }

  private boolean hasMajorityInReach(PartitionId partition) {
    Hindrances hindrances = new Hindrances(site, view.cluster());
    return !majorities
        .groupToChange(
            List.of(partition),
            each ->
                isReached(each)
                    && each.process().state().actors().containsKey(partition)
                    && !hindrances.doesNotKnowItsReplica(each, partition))
        .isEmpty();
  }

  private boolean cannotElect(PartitionId partition) {
    var logs = majorities.logs(partition);
    Predicate<List<ReplicaId>> hasMajority =
        voters ->
            voters.isEmpty()
                || 2 * logs.machinesOf(voters).stream().filter(Claims::mayVote).count()
                    > voters.size()
                || logs.machinesOf(voters).size()
                    < voters.size(); // A new voter may have no log yet.
    return !logs.configurations().isEmpty()
        && logs.configurations().stream()
            .noneMatch(
                each -> hasMajority.test(each.voters()) && hasMajority.test(each.outgoing()));
  }

  private static boolean mayVote(Machine machine) {
    return machine.isUp()
        && !machine.device().hasFailedForGood()
        && !(machine.device().hangs() && machine.device().isWriteInFlight());
  }
}
