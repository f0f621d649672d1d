package org.raftactors.cluster.internal.runtime.post;

import static java.util.stream.Collectors.toSet;
import static org.raftactors.cluster.internal.runtime.post.Pairs.inTurn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Codec;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.post.Forwarding;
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
 * it runs by itself after each start. Thread-safe; nothing is durable.
 */
public final class Audit {

  private static final BackOff PAUSES = BackOff.of(Duration.ofSeconds(5), Duration.ofMinutes(1));

  private static final int LONGEST_TEXT = 2_000;
  private static final int MOST_DESCRIBED = 100;

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(Audit.class));
  private final ActorSystem<?> system;
  private final NodeState state;
  private final Supplier<Map<Pairs, List<MappedPartition>>> audited;
  private final Function<Optional<String>, Codec<?>> commands;
  private final Supplier<Optional<MapChanges>> changes;

  // The monitor guards these fields.
  private final Map<Pairs, List<Letter>> misfits = new LinkedHashMap<>();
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
                        .thenAccept(left -> note(each.getKey(), left)));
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
                watch(failure == null ? PAUSES : pause.doubled(), pause.duration());
              }
            });
  }

  private synchronized void note(Pairs pairs, List<Letter> found) {
    var unused = found.isEmpty() ? misfits.remove(pairs) : misfits.put(pairs, found);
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

  private CompletionStage<?> readAll() {
    List<List<Object>> shape = shape();
    return forEach(
            (pairs, partitions) ->
                pairs
                    .find(partitions, Kind.LIST_SENT, Kind.LIST_RECEIVED)
                    .thenAccept(found -> note(pairs, found)))
        .thenRun(
            () -> {
              if (!shape().equals(shape)) {
                throw new IllegalStateException("the partitions have changed during the audit");
              }
              unaudited(false);
            });
  }

  private List<List<Object>> shape() {
    return audited.get().entrySet().stream()
        .flatMap(
            way ->
                way.getValue().stream()
                    .map(each -> List.<Object>of(way.getKey(), each.id(), each.generation())))
        .toList();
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
