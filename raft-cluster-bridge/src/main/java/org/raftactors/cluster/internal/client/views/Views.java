package org.raftactors.cluster.internal.client.views;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.internal.client.projection.ClientLogs;
import org.raftactors.cluster.internal.client.projection.Frontier;
import org.raftactors.cluster.internal.client.projection.Reach;
import org.raftactors.cluster.internal.client.views.ViewMessages.Answer;
import org.raftactors.cluster.internal.client.views.ViewMessages.Command;
import org.raftactors.cluster.internal.client.views.ViewMessages.Drop;
import org.raftactors.cluster.internal.client.views.ViewMessages.Names;
import org.raftactors.cluster.internal.client.views.ViewMessages.Query;
import org.raftactors.cluster.internal.client.views.ViewMessages.Reset;
import org.raftactors.cluster.internal.client.views.ViewMessages.Status;
import org.raftactors.cluster.internal.client.views.ViewMessages.StatusOf;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.RaftView;
import org.raftactors.state.Search;
import org.raftactors.state.ViewPage;

/** The views of a cluster, as one process searches, runs and manages them. Thread-safe. */
public final class Views {
  static final String ABSENT =
      "The cluster does not have the view yet. Pass it to RaftNode.start on the nodes. A cluster"
          + " below format level 9 first needs raft-admin raise-level 9.";

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration CATCHING_UP = Duration.ofMinutes(1);
  private static final Duration UNUSED_AFTER = Duration.ofSeconds(10);

  /**
   * A view as an operator sees it.
   *
   * @param state one of ready, building, stopped, too-large and unused
   * @param percent the share of all keys whose rows have been indexed
   * @param node the node that has run the view last; empty if it has given the view up
   */
  public record Summary(
      String name, String state, int percent, long rows, long bytes, String node) {}

  final ActorSystem<?> system;
  final ProcessEnvironment process;
  final Executor blocking;
  final RaftClient<?, ?, ?> source;
  final ClientLogs logs;
  final Frontier frontier;
  final RaftClient<Command, Query, Answer> table;
  final int maxRequestBytes;
  private final RaftClient<Command, Query, Answer> internal;
  private final Map<String, ViewCheck> checks = new ConcurrentHashMap<>();
  private final Map<String, RaftView<?>> declared = new ConcurrentHashMap<>();

  /** Takes a client of the main application with its logs, and a client of {@link ViewTable}. */
  public Views(
      RaftClient<?, ?, ?> source,
      ClientLogs logs,
      RaftClient<Command, Query, Answer> table,
      int maxRequestBytes) {
    this.source = source;
    this.logs = logs;
    this.frontier = new Frontier(logs);
    this.table = table;
    this.internal = table.internal();
    this.maxRequestBytes = maxRequestBytes;
    this.system = frontier.system();
    this.process = ProcessEnvironment.of(system);
    this.blocking = Tracing.get(system).outsideRequests(OwnActors.blocking(system));
  }

  public <V> CompletionStage<ReadResult<ViewPage<V>>> find(
      RaftView<V> view, Search search, boolean isStale, Duration within) {
    var one = new ViewSearch<>(this, view, search, isStale, within);
    one.begin();
    return one.result;
  }

  /** Searches a view of this node for an operator, with the values as they are stored. */
  public CompletionStage<ReadResult<ViewPage<byte[]>>> findStored(String name, Search search) {
    RaftView<?> view = declared.get(name);
    if (view == null) {
      return CompletableFuture.failedStage(
          new IllegalStateException("this node was not started with a view " + LogText.key(name)));
    }
    return findStored(view, search);
  }

  private <V> CompletionStage<ReadResult<ViewPage<byte[]>>> findStored(
      RaftView<V> view, Search search) {
    return find(view, search, false, DEADLINE)
        .thenApply(
            result -> {
              if (!(result instanceof ReadResult.Answered<ViewPage<V>>(var page, var token))) {
                return ((Rejection) result).asReadResult();
              }
              var rows =
                  page.rows().stream()
                      .map(
                          it ->
                              new ViewPage.Found<>(
                                  it.key(), it.name(), view.codec().encode(it.value())));
              return new ReadResult.Answered<>(new ViewPage<>(rows.toList(), page.next()), token);
            });
  }

  /** Lets a node run a view until a future is done. The result completes after its last request. */
  public CompletableFuture<Done> keep(RaftView<?> view, String node, CompletableFuture<Done> stop) {
    declared.put(view.name(), view);
    var keeper = new ViewKeeper(this, checkOf(view), node);
    return CompletableFuture.runAsync(
            () -> keeper.runUntil(stop), task -> process.startThread("raft-view", task))
        .thenApply(ended -> Done.getInstance());
  }

  public CompletionStage<List<Summary>> list() {
    return names()
        .thenCompose(
            names -> {
              var all = names.stream().map(this::summaryOf).toList();
              return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                  .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
            });
  }

  private CompletionStage<List<String>> names() {
    return logs.lacksApplication(ApplicationPart.VIEWS)
        .thenCompose(lacks -> lacks ? CompletableFuture.completedFuture(List.of()) : storedNames());
  }

  private CompletableFuture<List<String>> storedNames() {
    return read(new Names(""))
        .thenApply(all -> all.items().stream().map(it -> new String(it.name(), UTF_8)))
        .thenApply(names -> names.sorted().toList());
  }

  private CompletableFuture<Summary> summaryOf(String name) {
    return read(new StatusOf(name)).thenApply(answer -> summaryOf(name, answer.status()));
  }

  private Summary summaryOf(String name, Status status) {
    Reach reach = reachOf(status);
    String state = reach.isComplete() ? "ready" : "building";
    if (status.isHalted()) {
      state = status.isTooLarge() ? "too-large" : "stopped";
    } else if (process.currentTimeMillis() - status.lease().millis() > UNUSED_AFTER.toMillis()) {
      state = "unused";
    }
    String node = status.lease().holder().split(" ", 2)[0];
    var content = status.content();
    return new Summary(name, state, reach.percent(), content.rows(), content.bytes(), node);
  }

  /** Empties a view. The stage fails with an {@link IllegalArgumentException} if it is refused. */
  public CompletionStage<Done> rebuild(String name) {
    return order(new Reset(name));
  }

  /** Deletes a view. The stage fails with an {@link IllegalArgumentException} if it is refused. */
  public CompletionStage<Done> drop(String name) {
    return order(new Drop(name));
  }

  private CompletionStage<Done> order(Command command) {
    String view = LogText.key(command.view());
    return names()
        .thenCompose(
            names -> {
              if (!names.contains(command.view())) {
                throw new IllegalArgumentException("there is no view " + view + ", but " + names);
              }
              return change(command);
            })
        .thenApply(
            answer -> {
              if (answer.done() < 0) {
                throw new IllegalArgumentException(
                    "a node runs the view " + view + ": first start all nodes without it");
              }
              return Done.getInstance();
            });
  }

  /**
   * Blocks until no view has a row that was deleted before this call. A view that does not catch up
   * is emptied, and is built again if some node has it. In a held cluster, no view can catch up.
   *
   * @return the obstacle, or an empty text
   */
  public String catchUpOrClear() {
    for (String name : process.join(storedNames())) {
      if (!frontier.isHeld()) {
        if (!(process.join(frontier.take(DEADLINE))
            instanceof ReadResult.Answered<List<Token>>(var tokens, _))) {
          return "a partition does not say how far its log is";
        } else if (catchesUp(name, tokens)) {
          continue;
        }
      }
      process.join(change(new Reset(name)));
    }
    return "";
  }

  private boolean catchesUp(String name, List<Token> tokens) {
    Predicate<Status> isClean =
        status ->
            status.content().offset().isEmpty()
                || (reachOf(status).covers(tokens) && !status.content().partial());
    Predicate<Answer> isDecided = it -> isClean.test(it.status()) || it.status().isHalted();
    var end = process.join(table.readWhen(new StatusOf(name), isDecided, CATCHING_UP));
    return end instanceof ReadResult.Answered<Answer> it && isClean.test(it.result().status());
  }

  ViewCheck checkOf(RaftView<?> view) {
    return checks.compute(
        view.name(),
        (name, known) ->
            known != null && known.view.equals(view) ? known : new ViewCheck(this, view));
  }

  Reach reachOf(Status status) {
    return frontier.reachOf(status.content().offset());
  }

  KeySpace keys() {
    return logs.keys();
  }

  static <V> byte[] termsOf(RaftView<V> view, byte[] value) {
    return view.storedTermsOf(CodecCalls.decode(view.codec(), value));
  }

  /** The future fails unless the table answers. */
  CompletableFuture<Answer> read(Query query) {
    var read = internal.read(query, ReadLevel.LINEARIZABLE, DEADLINE).toCompletableFuture();
    return read.thenApply(
        result -> {
          if (result instanceof Rejection no) {
            throw unavailable(no);
          }
          return result.resultOrThrow();
        });
  }

  /** The future fails unless the command is known to be committed. */
  CompletableFuture<Answer> change(Command command) {
    return internal
        .propose(command, DEADLINE)
        .toCompletableFuture()
        .thenApply(ProposalResult::resultOrThrow);
  }

  private static IllegalStateException unavailable(Rejection no) {
    return new IllegalStateException(
        no.cause().equals(RejectCause.APPLICATION_MISSING)
            ? "the cluster has no partition for views yet, which needs format level 9"
            : "the partition of the views does not answer: " + no.cause());
  }
}
