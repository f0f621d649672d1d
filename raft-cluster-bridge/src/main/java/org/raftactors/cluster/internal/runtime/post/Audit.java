package org.raftactors.cluster.internal.runtime.post;

import static java.util.stream.Collectors.toSet;
import static org.raftactors.cluster.internal.runtime.post.Pairs.inTurn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.post.Forwarding;
import org.raftactors.internal.commands.post.Hold;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.LoggerFactory;

/**
 * Finds the <i>misfits</i> of all applications, which are the pairs whose numbers do not fit, and
 * looks at them again until they are repaired. In a cluster that a restore or a recovery has made,
 * it runs by itself after each start. If that cluster is uneven, the keys of its misfits are held,
 * and so are all keys of an application before its audit, until the map says that all pairs have
 * fitted. Thread-safe; nothing is durable.
 */
public final class Audit {

  private static final BackOff PAUSES = BackOff.of(Duration.ofSeconds(5), Duration.ofMinutes(1));

  /** The pause after a failed audit for which writes are waiting. */
  private static final Duration URGENT_PAUSE = Duration.ofSeconds(1);

  private static final int LONGEST_TEXT = 2_000;
  private static final int MOST_DESCRIBED = 100;

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Audit.class));
  private final ActorSystem<?> system;
  private final NodeState state;
  private final Supplier<Map<Pairs, List<MappedPartition>>> audited;
  private final Function<Optional<String>, Codec<?>> commands;
  private final Supplier<Optional<MapChanges>> changes;

  /** By the name of each application that has been audited. */
  private final Map<Optional<String>, Hold> holds = new ConcurrentHashMap<>();

  /** Null until an audit has ended. An application that it has not met is new, and lost nothing. */
  private volatile @Nullable Hold ofOthers;

  // The monitor guards these fields.
  private final Map<Pairs, List<Letter>> misfits = new LinkedHashMap<>();
  private final Set<Pairs> cutShort = new HashSet<>();
  private boolean due;
  private boolean watching;

  Audit(
      ActorSystem<?> system,
      NodeState state,
      Supplier<Map<Pairs, List<MappedPartition>>> audited,
      Function<Optional<String>, Codec<?>> commands,
      Supplier<Optional<MapChanges>> changes) {
    this.system = system;
    this.state = state;
    this.audited = audited;
    this.commands = commands;
    this.changes = changes;
  }

  synchronized void runIfUneven() {
    due |= state.mayBeUneven();
    unaudited(due && !audited.get().isEmpty());
    watch(PAUSES, Duration.ZERO);
  }

  /** Returns what a replica must reject. A partition with a name has all keys of its pairs. */
  Hold holdOf(ReplicaSpec replica) {
    if (!isUneven() || !replica.clusterId().equals(state.clusterId())) {
      return Hold.NONE;
    }
    MappedPartition partition = state.routingMap().partitions().get(replica.partition());
    if (replica.partition().equals(ClusterMap.SYSTEM)
        || (partition != null && partition.name().isPresent() && partition.part().isEmpty())) {
      return Hold.NONE;
    }
    Hold known = partition == null ? null : holds.getOrDefault(partition.application(), ofOthers);
    return known != null ? known : awaitsAudit() ? Hold.UNAUDITED : Hold.NONE;
  }

  private boolean isUneven() {
    return state.mayBeUneven() && !state.isEven();
  }

  private boolean awaitsAudit() {
    return isUneven() && state.hold(state.routingMap()).awaitsAudit();
  }

  private void hold(Pairs changed) {
    NodeCarrier carrier = changed.carrier();
    if (isUneven() && carrier.named() == null) {
      Pairs inRows = new Pairs(carrier.with(null, null), changed.heaviestQuery());
      List<Letter> inOutboxes =
          misfits.keySet().stream()
              .filter(it -> it.carrier().equals(carrier.with(null, it.carrier().outbox())))
              .filter(it -> !it.equals(inRows))
              .flatMap(it -> misfitsOf(it).stream())
              .toList();
      Hold hold =
          Hold.of(misfitsOf(inRows), inOutboxes, !cutShort.contains(inRows), carrier.keys());
      audited
          .get()
          .getOrDefault(inRows, List.of())
          .forEach(it -> holds.put(it.application(), hold));
    }
  }

  private void unaudited(boolean isSo) {
    Posts.get(system).unaudited().set(isSo);
  }

  private synchronized void watch(BackOff pause, Duration delay) {
    if (!watching && !state.stopped().isDone() && (due || !misfits.isEmpty())) {
      watching = true;
      ProcessEnvironment.of(system).delayed(delay).execute(() -> look(pause));
    }
  }

  private void look(BackOff pause) {
    boolean readsAll;
    Map<Pairs, List<Letter>> known;
    synchronized (this) {
      readsAll = due;
      due = false;
      known = new LinkedHashMap<>(misfits);
    }
    CompletionStage<?> look =
        readsAll
            ? run()
            : inTurn(
                known.entrySet(),
                each ->
                    each.getKey()
                        .misfits(each.getValue())
                        .thenAccept(left -> note(each.getKey(), left, false)));
    var unused =
        look.whenComplete(
            (done, failure) -> {
              if (failure != null && state.started().isDone() && !state.isStopping()) {
                log.warn(
                    "the audit of messages is tried again: {}",
                    String.valueOf(Stages.cause(failure)));
              }
              synchronized (this) {
                // An audit ends early if it finds many pairs, so another follows their repair.
                due |= readsAll ? failure != null : misfits.isEmpty();
                watching = false;
                Duration delay = (failure == null ? PAUSES : pause).duration();
                watch(
                    failure == null ? PAUSES : pause.doubled(),
                    due && awaitsAudit() ? URGENT_PAUSE : delay);
              }
            });
  }

  /**
   * Notes the misfits of some pairs.
   *
   * @param hasReadAll false if only the known misfits were read again
   */
  private synchronized void note(Pairs pairs, List<Letter> found, boolean hasReadAll) {
    if (hasReadAll) {
      var unused = found.size() >= Pairs.MOST_FOUND ? cutShort.add(pairs) : cutShort.remove(pairs);
    }
    var unused = found.isEmpty() ? misfits.remove(pairs) : misfits.put(pairs, found);
    hold(pairs);
    int count = misfits.values().stream().mapToInt(List::size).sum();
    Posts.get(system).misfitPairs().set(count);
    if (count > 0) {
      log.error(
          "the numbers of {} pairs of keys do not fit, so messages or the commands that sent them"
              + " are lost. List the pairs with RaftCluster.stalledPairs or the command"
              + " 'stalled-pairs'",
          count);
    }
    watch(PAUSES, PAUSES.duration());
  }

  /** Reads all pairs of all applications. */
  public CompletionStage<?> run() {
    return mapped().thenCompose(done -> readAll());
  }

  /** An old map would hide the pairs of the partitions that it lacks. */
  private CompletionStage<?> mapped() {
    var started = changes.get().filter(any -> state.started().isDone());
    return started.isPresent() ? started.get().awaitRoutingMap() : notStarted();
  }

  private static CompletionStage<?> notStarted() {
    return CompletableFuture.failedStage(new IllegalStateException("the node has not started"));
  }

  /** An application that cannot be read does not keep the others from their audit. */
  private CompletionStage<?> readAll() {
    List<CompletableFuture<?>> audits = new CopyOnWriteArrayList<>();
    return forEach(
            (pairs, partitions) -> {
              var audit =
                  pairs
                      .find(partitions, Kind.LIST_SENT, Kind.LIST_RECEIVED)
                      .thenAccept(
                          found -> {
                            requireShape(pairs, partitions);
                            note(pairs, found, true);
                          });
              audits.add(audit.toCompletableFuture());
              return audit.exceptionally(later -> null);
            })
        .thenCompose(done -> CompletableFuture.allOf(audits.toArray(CompletableFuture[]::new)))
        .thenRun(this::finish);
  }

  private void requireShape(Pairs pairs, List<MappedPartition> before) {
    // The pairs of a partition with a name never leave it.
    if (pairs.carrier().named() == null
        && !shape(audited.get().getOrDefault(pairs, List.of())).equals(shape(before))) {
      throw new IllegalStateException("the partitions have changed during the audit");
    }
  }

  /** If the change of the map fails, the next start of a node only waits for its audit again. */
  private void finish() {
    ofOthers = Hold.NONE;
    unaudited(false);
    if (awaitsAudit() && holds.values().stream().allMatch(Hold::isEmpty)) {
      var unused =
          changes
              .get()
              .orElseThrow()
              .change(map -> state.hold(map).endOfAudits(), Duration.ofMinutes(1));
    }
  }

  private static List<List<Object>> shape(List<MappedPartition> partitions) {
    return partitions.stream().map(each -> List.<Object>of(each.id(), each.generation())).toList();
  }

  private CompletionStage<?> forEach(
      BiFunction<Pairs, List<MappedPartition>, CompletionStage<?>> step) {
    return state.started().isDone()
        ? inTurn(audited.get().entrySet(), each -> step.apply(each.getKey(), each.getValue()))
        : notStarted();
  }

  /** Lists the pairs at which relays have stalled, and the misfits that audits have found. */
  public CompletionStage<List<StalledPair>> stalledPairs() {
    return afterAudit(new StallPage("", StalledPairPage.MAX_PAIRS, held -> !held))
        .thenApply(StalledPairPage::pairs);
  }

  public CompletionStage<List<StalledPair>> heldPairs() {
    return mapped()
        .thenCompose(done -> fill(new StallPage("", StalledPairPage.MAX_PAIRS, held -> held)))
        .thenApply(StalledPairPage::held);
  }

  /** Lists a part of both kinds of pairs, or throws an {@link IllegalArgumentException}. */
  public CompletionStage<StalledPairPage> page(String token, int limit) {
    return afterAudit(new StallPage(token, limit, held -> true));
  }

  private CompletionStage<StalledPairPage> afterAudit(StallPage page) {
    return mapped()
        .thenCompose(
            done ->
                Posts.get(system).unaudited().get()
                    ? readAll().thenCompose(audited -> fill(page))
                    : fill(page));
  }

  /** Reads the numbers of some pairs in rows. */
  public CompletionStage<List<StalledPair>> describe(List<Forwarding.Pair> some) {
    List<StalledPair> all = new ArrayList<>();
    return forEach(
            (pairs, partitions) -> {
              Set<Long> ids = partitions.stream().map(each -> each.id().value()).collect(toSet());
              List<Letter> own =
                  some.stream()
                      .filter(
                          each ->
                              pairs.carrier().outbox() == null && ids.contains(each.partition()))
                      .limit(MOST_DESCRIBED)
                      .map(each -> Letter.none(each.from(), each.to()).unsent())
                      .toList();
              return pairs
                  .describe(
                      own, List.of(), command -> text(partitions.get(0).application(), command))
                  .thenAccept(all::addAll);
            })
        .thenApply(done -> List.copyOf(all));
  }

  private CompletionStage<StalledPairPage> fill(StallPage page) {
    return forEach(
            (pairs, partitions) ->
                page.read(
                    pairs,
                    partitions,
                    misfitsOf(pairs),
                    command -> text(partitions.get(0).application(), command)))
        .thenCompose(done -> page.describe());
  }

  private synchronized List<Letter> misfitsOf(Pairs pairs) {
    return misfits.getOrDefault(pairs, List.of());
  }

  private String text(Optional<String> application, byte[] command) {
    String text = "base64:" + Base64.getEncoder().encodeToString(command);
    try {
      Object decoded = commands.apply(application).decode(command, 0, command.length);
      text = decoded instanceof byte[] ? text : decoded.toString();
    } catch (Exception e) { // Codecs written in Scala throw checked exceptions, too.
      // The bytes are all that can be shown.
    }
    return text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) + "..." : text;
  }
}
