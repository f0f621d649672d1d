package org.raftactors.internal.support.monitoring;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RejectReason;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.slf4j.event.Level;

/**
 * Counters, samples and last events of the replicas of an actor system. Replicas write, and any
 * thread reads without asking them: a replica that hangs holds up no reader. Counts begin with the
 * actor system.
 *
 * <p>A node has one replica of a partition. If an actor system has several, the samples are of the
 * one that was spawned last.
 */
public final class Monitor implements Extension {

  private static final class Id extends ExtensionId<Monitor> {
    @Override
    public Monitor createExtension(ActorSystem<?> system) {
      return new Monitor(system.name(), ProcessEnvironment.of(system));
    }
  }

  static final int EVENTS_KEPT = 1_000;

  private static final Id ID = new Id();
  private static final Logger logger = LoggerFactory.getLogger("org.raftactors.actor.events");

  private final Map<Counter, LongAdder> counters = new EnumMap<>(Counter.class);
  private final Map<RejectReason, LongAdder> rejections = new EnumMap<>(RejectReason.class);
  private final Map<Distribution, Histogram> histograms = new EnumMap<>(Distribution.class);
  private final Map<PartitionId, ReplicaMonitor> replicas = new ConcurrentHashMap<>();
  private final Set<ReplicaMonitor> active;
  private final RecentEvents events = new RecentEvents(EVENTS_KEPT);

  private volatile String node;
  private final ProcessEnvironment process;
  private volatile BiFunction<PartitionId, ReplicaId, Optional<String>> nodes =
      (partition, replica) -> Optional.empty();
  private volatile int nodesApart;
  private volatile int blockedLinks;
  private volatile @Nullable String cluster;
  private volatile @Nullable Supplier<StateStoreSample> stateStore;
  private volatile @Nullable Supplier<JournalSample> journal;
  private volatile @Nullable Supplier<Duration> backupOverdue;
  private volatile Supplier<Optional<String>> backupFailure = Optional::empty;

  Monitor(String node, ProcessEnvironment process) {
    this.process = process;
    this.active = process.newConcurrentSet();
    this.node = node;
    for (Counter counter : Counter.values()) {
      counters.put(counter, new LongAdder());
    }
    for (RejectReason reason : RejectReason.values()) {
      rejections.put(reason, new LongAdder());
    }
    for (Distribution distribution : Distribution.values()) {
      histograms.put(distribution, distribution.newHistogram());
    }
  }

  /**
   * The monitor of an actor system.
   *
   * @param system the actor system
   * @return always the same
   */
  public static Monitor get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Names the nodes for the log. Until then, this one has the name of its actor system.
   *
   * @param self id of this node
   * @param nodeOf finds the node of a replica, without I/O
   */
  public void nameNodes(String self, BiFunction<PartitionId, ReplicaId, Optional<String>> nodeOf) {
    node = self;
    nodes = nodeOf;
  }

  /**
   * Notes that the node has started, and so owns its directory. The node calls this itself.
   *
   * @param id the id of the node's cluster
   */
  public void nameCluster(String id) {
    cluster = id;
  }

  /** {@return the id of the node's cluster, or empty if no node has started in this system} */
  public Optional<String> cluster() {
    return Optional.ofNullable(cluster);
  }

  /**
   * Makes a division of the Pekko cluster known to the metrics.
   *
   * @param nodes number of nodes that are in another Pekko cluster than this node
   */
  public void showNodesApart(int nodes) {
    nodesApart = nodes;
  }

  /** {@return the number of nodes that are in another Pekko cluster than this node} */
  public int nodesApart() {
    return nodesApart;
  }

  /**
   * Shows a figure of the node.
   *
   * @param nodes number of nodes to which remoting works, but no replication link opens
   */
  public void showBlockedLinks(int nodes) {
    blockedLinks = nodes;
  }

  /** {@return the number of nodes to which remoting works, but no replication link opens} */
  public int blockedLinks() {
    return blockedLinks;
  }

  /**
   * Makes the state store known to metrics, readiness and {@code explain}. The state store calls
   * this itself.
   *
   * @param samples gives the latest sample on any thread, without I/O
   */
  public void watchStateStore(Supplier<StateStoreSample> samples) {
    stateStore = samples;
  }

  /** {@return the latest sample of the state store, or empty if this actor system has none} */
  public Optional<StateStoreSample> stateStore() {
    return Optional.ofNullable(stateStore).map(Supplier::get);
  }

  /**
   * Makes the replicated journal known to the metrics. The journal calls this itself.
   *
   * @param samples gives the current figures on any thread, without I/O
   */
  public void watchJournal(Supplier<JournalSample> samples) {
    journal = samples;
  }

  /**
   * Reports that the consumer of a stream has failed. While it keeps failing at one position, the
   * metrics and {@code explain} show it as a projection that is behind. The report ends three
   * minutes after the last failure. The queries of the replicated journal call this themselves.
   *
   * @param system the consumer's actor system
   * @param stream names the stream, and becomes part of a metric's label
   * @param position where the failed run of the stream had begun
   * @param reason a clause for the finding
   */
  public static void consumerFailed(
      ActorSystem<?> system, String stream, long position, String reason) {
    ProjectionDelays.get(system)
        .consumerFailed(stream, system.address().hostPort(), position, reason);
  }

  /** {@return the figures of the replicated journal, or empty if it is not in use here} */
  public Optional<JournalSample> journal() {
    return Optional.ofNullable(journal).map(Supplier::get);
  }

  /**
   * Makes the node's periodic backups known to the metrics and to {@code explain}.
   *
   * @param overdue gives the time for which a backup has been due, without I/O
   * @param failure gives the reason why the attempts keep failing, without I/O
   */
  public void watchBackups(Supplier<Duration> overdue, Supplier<Optional<String>> failure) {
    backupOverdue = overdue;
    backupFailure = failure;
  }

  /** {@return the reason why the node's periodic backups keep failing, if they do} */
  public Optional<String> backupFailure() {
    return backupFailure.get();
  }

  /** {@return the time for which a backup has been due, or empty without periodic backups} */
  public Optional<Duration> backupOverdue() {
    return Optional.ofNullable(backupOverdue).map(Supplier::get);
  }

  /** {@return the last sample of each replica, by partition} */
  public List<ReplicaSample> replicas() {
    return replicas.values().stream()
        .map(ReplicaMonitor::sample)
        .sorted(Comparator.comparing(sample -> sample.status().partition()))
        .toList();
  }

  /**
   * The last sample of a replica.
   *
   * @param partition its partition
   * @return empty if there is no such replica here
   */
  public Optional<ReplicaSample> replica(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition)).map(ReplicaMonitor::sample);
  }

  /**
   * Tells whether a partition is led from here, by the last sample.
   *
   * @param partition any partition
   * @return false also if there is no such replica here
   */
  public boolean leads(PartitionId partition) {
    ReplicaMonitor replica = replicas.get(partition);
    return replica != null && replica.status().role() == Role.LEADER;
  }

  /**
   * The size of a replica's state.
   *
   * @param partition its partition
   * @return empty if there is no such replica here, or it does not know
   */
  public Optional<StateSize> size(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition)).map(ReplicaMonitor::size);
  }

  /**
   * The disk space that the own storage of a replica's state machine takes, besides its log and
   * snapshots. It is the last answer of {@link org.raftactors.StateMachine#storedBytes()}.
   *
   * @param partition its partition
   * @return 0 if there is no such replica here, or its state machine has not started yet
   */
  public long storedBytes(PartitionId partition) {
    ReplicaMonitor replica = replicas.get(partition);
    return replica == null ? 0 : replica.storedBytes();
  }

  /**
   * The counts of a replica's work on snapshots.
   *
   * @param partition its partition
   * @return empty if there is no such replica here
   */
  public Optional<SnapshotEffort> snapshotEffort(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition)).map(ReplicaMonitor::snapshotEffort);
  }

  /** {@return the number of parts of snapshots that all replicas have written or read} */
  public long snapshotParts() {
    return replicas.values().stream()
        .mapToLong(each -> each.snapshotEffort().sample().parts())
        .sum();
  }

  /**
   * Tells what a replica cannot do, although it serves.
   *
   * @param partition any partition
   * @return {@link Setbacks#NONE} also if there is no such replica here
   */
  public Setbacks setbacks(PartitionId partition) {
    ReplicaMonitor replica = replicas.get(partition);
    return replica == null ? Setbacks.NONE : replica.setbacks();
  }

  /**
   * Tells why a replica of this actor system does not serve.
   *
   * @param status a status that the replica has just given
   * @return the code that it has published with that status, or a guess if the status is outdated
   */
  public FailureCode failureCode(PartitionStatus status) {
    return Optional.ofNullable(replicas.get(status.partition()))
        .flatMap(replica -> replica.codeOf(status))
        .orElseGet(() -> FailurePhrases.codeOf(status));
  }

  /** {@return the last status of each replica that is not at rest; the others cost nothing} */
  public List<PartitionStatus> active() {
    return active.stream().map(ReplicaMonitor::status).toList();
  }

  /**
   * The status of a replica at rest, which stays true until something needs it.
   *
   * @param partition its partition
   * @return empty unless it waits for its start
   */
  public Optional<PartitionStatus> atRest(PartitionId partition) {
    return Optional.ofNullable(replicas.get(partition))
        .map(ReplicaMonitor::status)
        .filter(ReplicaMonitor::isAtRest);
  }

  /** {@return the last 1,000 events, oldest first} */
  public List<NodeEvent> events() {
    return events.list();
  }

  /**
   * The last 16 events of a replica, however many the others have had since.
   *
   * @param partition its partition
   * @return oldest first; empty if there is no such replica here
   */
  public List<NodeEvent> events(PartitionId partition) {
    ReplicaMonitor replica = replicas.get(partition);
    return replica == null ? List.of() : replica.events();
  }

  /**
   * Reads a counter.
   *
   * @param counter the counter
   * @return its value
   */
  public long total(Counter counter) {
    return Objects.requireNonNull(counters.get(counter)).sum();
  }

  /**
   * Number of proposals and reads that replicas did not admit. Clients try most of them again.
   *
   * @param reason the reason
   * @return also of replicas that have left
   */
  public long rejections(RejectReason reason) {
    return Objects.requireNonNull(rejections.get(reason)).sum();
  }

  /**
   * A histogram.
   *
   * @param distribution names it
   * @return always the same
   */
  public Histogram histogram(Distribution distribution) {
    return Objects.requireNonNull(histograms.get(distribution));
  }

  /**
   * Adds one to a counter.
   *
   * @param counter the counter
   */
  public void count(Counter counter) {
    count(counter, 1);
  }

  /**
   * Adds to a counter.
   *
   * @param counter the counter
   * @param amount at least 0
   */
  public void count(Counter counter, long amount) {
    Objects.requireNonNull(counters.get(counter)).add(amount);
  }

  /**
   * Logs and lists an event of the node.
   *
   * @param level of the log line
   * @param text without payloads
   */
  public void report(Level level, String text) {
    log(
        level,
        list(process.currentTimeMillis(), NodeEvent.Kind.NODE, Optional.empty(), 0, text),
        null);
  }

  /**
   * Adds a replica. Called by its actor.
   *
   * @param first its status before it has read its log
   * @param nanos its monotonic clock
   * @param wallClockMillis its wall clock
   * @return to be closed when the actor stops
   */
  public ReplicaMonitor register(
      PartitionStatus first, LongSupplier nanos, LongSupplier wallClockMillis) {
    ReplicaMonitor replica = new ReplicaMonitor(this, first, nanos, wallClockMillis);
    replicas.put(first.partition(), replica);
    rests(replica, ReplicaMonitor.isAtRest(first));
    return replica;
  }

  void remove(PartitionId partition, ReplicaMonitor replica) {
    replicas.remove(partition, replica);
    active.remove(replica);
  }

  void rests(ReplicaMonitor replica, boolean atRest) {
    if (atRest) {
      active.remove(replica);
    } else {
      active.add(replica);
    }
  }

  void rejected(RejectReason reason, int requests) {
    Objects.requireNonNull(rejections.get(reason)).add(requests);
  }

  Optional<String> nodeOf(PartitionId partition, ReplicaId replica) {
    return nodes.apply(partition, replica);
  }

  NodeEvent list(
      long millis, NodeEvent.Kind kind, Optional<PartitionId> partition, long term, String text) {
    String line = LogText.escape(text);
    synchronized (events) {
      NodeEvent event = new NodeEvent(millis, kind, partition, term, line);
      events.add(event);
      return event;
    }
  }

  /** Leaves the thread's MDC as it was: the next actor on it is another one. */
  void log(Level level, NodeEvent event, @Nullable Throwable cause) {
    if (!logger.isEnabledForLevel(level)) {
      return;
    }
    Map<String, String> before = MDC.getCopyOfContextMap();
    try {
      MDC.put("node", node);
      if (event.partition().isPresent()) {
        MDC.put("partition", Long.toString(event.partition().get().value()));
        MDC.put("term", Long.toString(event.term()));
      }
      ThrottledLog.write(logger, level, event.text(), cause);
    } finally {
      MDC.setContextMap(before == null ? Map.of() : before);
    }
  }
}
