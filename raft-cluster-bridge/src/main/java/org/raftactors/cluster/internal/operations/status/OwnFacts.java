package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.RejectReason;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.internal.client.ClientCounters;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.Diagnosis;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.cluster.internal.runtime.explain.PlacementFacts;
import org.raftactors.cluster.internal.runtime.explain.ReplicaFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts.Period;
import org.raftactors.cluster.internal.runtime.explain.SettingFacts;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.disk.NodeCondition;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;
import org.raftactors.cluster.internal.support.formation.PekkoCluster.Listed;
import org.raftactors.internal.actor.shared.Alarms;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.core.once.TableUsage;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.NodeEvent;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.SecurityStatus;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.RocksDbCounters;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/** Collects the facts of this node, without I/O and without its actor. For any thread. */
record OwnFacts(
    ActorSystem<?> system,
    NodeState state,
    Supplier<@Nullable RocksDbStore> store,
    Supplier<PlacementFacts> placement,
    Supplier<CompletionStage<NodeHealth>> health) {

  private static final Duration HEALTH_PATIENCE = Duration.ofMillis(1_500);

  /** Age up to which a refused connection is told: nodes try again more often than this. */
  private static final Duration REFUSALS = Duration.ofMinutes(1);

  private static final int MOST_REFUSALS = 4;

  /** Age up to which a sample counts: a replica that runs takes one about every second. */
  private static final Duration SAMPLES = Duration.ofSeconds(5);

  /** Number of times that replicas and clients here have rejected a request as overloaded. */
  long overloaded() {
    ClientCounters clients = ClientCounters.get(system);
    return Monitor.get(system).rejections(RejectReason.OVERLOADED)
        + clients.rejections(RejectReason.OVERLOADED);
  }

  /**
   * Looks at the node.
   *
   * @param only the partition to look at, beside the system partition; empty for all
   * @param overloadedBefore an earlier reading of {@link #overloaded}
   */
  CompletionStage<NodeFacts> look(
      Optional<PartitionId> only, long overloadedBefore, List<Period> periods) {
    return replicas(only)
        .thenCombine(
            service(only, periods),
            (replicas, service) ->
                new NodeFacts(
                    state.presence().self(),
                    life(overloadedBefore),
                    peers(),
                    Optional.ofNullable(store.get()).map(this::disk),
                    tls(),
                    replicas.stream().map(this::withInner).toList(),
                    events(only),
                    Optional.of(tables()),
                    SystemLeadership.bySample(system)
                        ? Optional.of(placement.get())
                        : Optional.empty(),
                    Optional.of(
                        new NodeFacts.Belonging(
                            state.clusterId(), state.presence().ignored().recent())),
                    Optional.of(formation()),
                    state.steering().own(),
                    Health.troubledStateStore(system)
                        .map(
                            each ->
                                new NodeFacts.StateStore(
                                    each.directory(), each.condition().name(), each.problem())),
                    Optional.of(
                        SettingFacts.of(
                            system.settings().config(),
                            state.doubtfulSettings(),
                            IdLifetime.get(system).problem())),
                    Optional.of(messages()),
                    ArchiveWatch.get(system).facts(),
                    Monitor.get(system).backupFailure(),
                    service,
                    Optional.of(ProjectionDelays.get(system).all()),
                    Optional.of(lasting(only)),
                    Optional.of(calls(only))));
  }

  private List<LastingProblems.Problem> lasting(Optional<PartitionId> only) {
    var all = new ArrayList<>(LastingProblems.get(system).list(only));
    Optional.ofNullable(store.get())
        .map(RocksDbStore::counters)
        .filter(disk -> disk.diskTotalBytes() > 0)
        .flatMap(disk -> IdLifetime.get(system).growth().problem(disk.diskFreeBytes()))
        .ifPresent(all::add);
    return all;
  }

  private CallFacts calls(Optional<PartitionId> only) {
    return CallFacts.of(
        state.routingMap().pausedCalls(),
        Attempts.get(system).status(),
        state.hold(state.routingMap()).holdsCalls(),
        only);
  }

  private NodeFacts.Formation formation() {
    return new NodeFacts.Formation(
        List.of(),
        state.apart(),
        state.clientWithNodeRole().filter(this::isMember).map(it -> it.address().hostPort()));
  }

  private boolean isMember(Listed member) {
    var cluster = new PekkoCluster(NodeEnvironment.membership(system));
    return cluster.memberAt(member.address()).equals(Optional.of(member));
  }

  /** A look at the system partition alone serves checks that need none of this. */
  private CompletionStage<Optional<ServiceFacts>> service(
      Optional<PartitionId> only, List<Period> periods) {
    if (only.equals(Optional.of(ClusterMap.SYSTEM))) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    Monitor monitor = Monitor.get(system);
    Map<Long, Long> sizes = new TreeMap<>();
    state.actors().keySet().stream()
        .filter(id -> only.orElse(id).equals(id) && monitor.leads(id))
        .forEach(id -> monitor.size(id).ifPresent(it -> sizes.put(id.value(), it.totalBytes())));
    return ProcessEnvironment.of(system)
        .orTimeout(health.get().thenApply(NodeHealth::ready).toCompletableFuture(), HEALTH_PATIENCE)
        .exceptionally(late -> false)
        .thenApply(ready -> Optional.of(new ServiceFacts(ready, sizes, periods)));
  }

  /** Returns all requests so far, with the reading of the monotonic clock. */
  Period requests() {
    ClientCounters clients = ClientCounters.get(system);
    long millis = ProcessEnvironment.of(system).nanoTime() / 1_000_000;
    long failures = clients.failures();
    long all = failures + clients.committedWrites() + clients.answeredReads();
    return new Period(millis, all, failures, clients.durations());
  }

  private NodeFacts.Messages messages() {
    Posts posts = Posts.get(system);
    Post.Backlog backlog = posts.backlog();
    long now = ProcessEnvironment.of(system).currentTimeMillis();
    return new NodeFacts.Messages(
        backlog.messages(),
        backlog.ageMillis(now),
        backlog.stalledPairs(),
        posts.misfitPairs().get(),
        posts.unaudited().get(),
        List.of(),
        Optional.of(posts.forwarding().busy()),
        posts.scheduledDelayMillis(now),
        Optional.of(posts.latePairs(now)),
        Optional.of(suspended(posts, now)));
  }

  /** Cuts very long keys, so that the facts fit into a message. */
  private static List<NodeFacts.SuspendedKey> suspended(Posts posts, long now) {
    List<NodeFacts.SuspendedKey> all = new ArrayList<>();
    for (var led : posts.suspensions().entrySet()) {
      PartitionId id = new PartitionId(led.getKey());
      for (Suspension each : led.getValue().examples()) {
        String key =
            each.key().length() > 1024 ? each.key().substring(0, 1024) + "..." : each.key();
        boolean ends = each.stage() == Suspension.Stage.RETURNED;
        var rest = Optional.of(Math.max(0, each.untilMillis() - now)).filter(any -> ends);
        all.add(new NodeFacts.SuspendedKey(id, key, each.command(), rest, led.getValue().keys()));
      }
    }
    return all.stream().limit(Suspension.MOST_NAMED).toList();
  }

  /**
   * Asks only the replicas whose samples do not suffice, so that many idle ones cost no messages. A
   * recent sample also stands in for an answer that is late.
   */
  private CompletionStage<List<ReplicaFacts>> replicas(Optional<PartitionId> only) {
    Map<PartitionId, ActorRef<RaftPartition.Command>> asked = new HashMap<>(state.actors());
    only.ifPresent(id -> asked.keySet().retainAll(List.of(id, ClusterMap.SYSTEM)));
    Map<PartitionId, ReplicaFacts> facts = new TreeMap<>();
    for (PartitionId id : asked.keySet()) {
      Monitor.get(system)
          .replica(id)
          .filter(sample -> sample.ageNanos() < SAMPLES.toNanos())
          .ifPresent(sample -> facts.put(id, ReplicaFacts.of(sample.status())));
    }
    facts.forEach(
        (id, sampled) -> {
          if (only.isEmpty() && !sampled.hasBacklog()) {
            asked.remove(id);
          }
        });
    return new ReplicaLooks(system, asked)
        .look()
        .thenApply(
            answers -> {
              answers.forEach(each -> facts.put(each.status().partition(), each));
              return List.copyOf(facts.values());
            });
  }

  private NodeFacts.Life life(long overloadedBefore) {
    boolean stopped = state.stopped().isDone();
    WriteAlarms alarms = WriteAlarms.get(system);
    return new NodeFacts.Life(
        state.started().isDone(),
        stopped,
        stopped
            ? state.refusal().map(NodeRefusal::text).orElse("")
            : Health.beforeTheStart(system, state),
        !state.standstill().isRuledOut(),
        state.map().version(),
        overloaded() - overloadedBefore,
        Alarms.of(system).stateDifferences(),
        Optional.of(alarms.lastWriteDifference()).filter(text -> !text.isEmpty()),
        alarms.refusedEntries(),
        state.isStopping(),
        Optional.of(new NodeFacts.Recording(alarms.recentFailures(), alarms.voidEntries())));
  }

  private List<NodeFacts.Peer> peers() {
    Presence presence = state.presence();
    // Silence says nothing about the network once a node has stopped or left. A node that has left
    // runs on until its disk has stored that.
    if (state.stopped().isDone() || state.isRemoved()) {
      return List.of();
    }
    return state.map().nodes().stream()
        .filter(node -> node.standing() != NodeStanding.GONE)
        .map(MappedNode::id)
        .filter(id -> !id.equals(presence.self()))
        .map(
            id ->
                new NodeFacts.Peer(
                    id,
                    presence.hellos(id) > 0,
                    !presence.isPresent(id),
                    presence.silence(id).toMillis(),
                    presence.objection(id)))
        .toList();
  }

  private NodeFacts.Disk disk(RocksDbStore store) {
    Optional<NodeCondition> condition = state.presence().conditions().measure();
    DiskVerdict judged = condition.map(NodeCondition::verdict).orElse(DiskVerdict.GOOD);
    // The store does not time a write that still waits in its queue.
    Duration hanging =
        judged == DiskVerdict.HANGING
            ? DiskVerdict.HANGING_WRITE.plus(
                state.presence().conditions().troubleTime(state.presence().self()))
            : Duration.ZERO;
    RocksDbCounters counters = store.counters();
    StorePressure pressure = store.pressure();
    StoreVerdict verdict = store.verdict();
    String damage =
        store.damages().values().stream()
            .min(Comparator.comparing(JournalDamage::found))
            .map(first -> first.persistenceId() + ": " + first.detail())
            .orElse("");
    return new NodeFacts.Disk(
        store.directory().toString(),
        counters.diskTotalBytes() > 0 ? Optional.of(counters.diskFreeBytes()) : Optional.empty(),
        pressure != StorePressure.NONE,
        pressure == StorePressure.RESERVED_ONLY || pressure == StorePressure.FULL,
        counters.writeTimes().recentMeanNanos() / 1_000,
        counters.writeTimes().recentMaxNanos() / 1_000,
        Math.max(counters.currentWriteNanos(), hanging.toNanos()) / 1_000,
        store
            .whyUnavailable()
            .map(Throwable::getMessage)
            .orElse(judged == DiskVerdict.FAILED ? "its latest write has failed" : ""),
        verdict.damaged() ? verdict.detail() : damage,
        store.mayLackItsEnd() ? verdict.detail() : "",
        condition);
  }

  private NodeFacts.Tls tls() {
    SecurityStatus status = NodeSecurity.get(system).status();
    Instant now = ProcessEnvironment.of(system).now();
    return new NodeFacts.Tls(
        status.certificateExpiry().map(expiry -> Duration.between(now, expiry).toMillis()),
        status.problems(),
        List.of(),
        status.refusals().stream()
            .filter(
                each ->
                    !each.channel().equals("http") && each.lastAt().isAfter(now.minus(REFUSALS)))
            .map(each -> "(%s): %s".formatted(each.reason(), each.detail()))
            .distinct()
            .limit(MOST_REFUSALS)
            .toList());
  }

  private ReplicaFacts withInner(ReplicaFacts facts) {
    FailureCode failure = Monitor.get(system).failureCode(facts.status());
    return new ReplicaFacts(
        facts.status(),
        facts.earlier(),
        Monitor.get(system)
            .replica(facts.status().partition())
            .map(sample -> inner(sample, failure)));
  }

  private ReplicaFacts.Inner inner(ReplicaSample sample, FailureCode failure) {
    Vitals vitals = sample.vitals();
    long since =
        ProcessEnvironment.of(system).currentTimeMillis() - ReplicaFacts.RECENTLY.toMillis();
    long terms =
        Monitor.get(system).events(sample.status().partition()).stream()
            .filter(event -> event.timeMillis() >= since && event.term() > 0)
            .map(NodeEvent::term)
            // A replica that could not store its candidacy has restarted in the earlier term.
            .filter(term -> term <= sample.status().term())
            .distinct()
            .count();
    return new ReplicaFacts.Inner(
        vitals.machine().name(),
        vitals.cautious(),
        vitals.leaderSilenceNanos() >= 0
            && vitals.leaderSilenceNanos() < vitals.electionTimeoutNanos(),
        sample.leaderlessNanos() / 1_000_000,
        vitals.commitWaitNanos() / 1_000_000,
        terms,
        Optional.of(Monitor.get(system).setbacks(sample.status().partition())),
        vitals
            .uncommittedMembers()
            .map(members -> new ReplicaFacts.Voters(members.voters(), members.outgoing())),
        Optional.of(failure.name()));
  }

  private List<NodeFacts.Event> events(Optional<PartitionId> only) {
    Monitor monitor = Monitor.get(system);
    List<NodeEvent> events = only.map(monitor::events).orElseGet(monitor::events);
    return events.stream()
        .skip(Math.max(0, events.size() - Diagnosis.MOST_EVENTS))
        .map(
            event ->
                new NodeFacts.Event(
                    event.timeMillis(),
                    event.partition(),
                    event.kind().name().toLowerCase(Locale.ROOT),
                    event.text()))
        .toList();
  }

  private NodeFacts.Tables tables() {
    TableBudget budget = TableBudget.get(system);
    TableUsage usage = budget.usage();
    return new NodeFacts.Tables(
        usage.ids(),
        usage.tickets(),
        usage.timers(),
        usage.sessions(),
        usage.bytes(),
        budget.bytes(),
        budget.isFull(),
        usage.fullness());
  }
}
