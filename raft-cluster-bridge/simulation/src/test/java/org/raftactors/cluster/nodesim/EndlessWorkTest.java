package org.raftactors.cluster.nodesim;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.work.KeyGroups;
import org.raftactors.cluster.work.KeyWorker;

/** {@code explain} reports a task that never ends, and a projection that feeds itself. */
@Tag("long")
class EndlessWorkTest implements OffsetStore<String> {

  private static final String CYCLE = "projection-cycle";

  private final RecordingNode node = new RecordingNode();
  private final RaftClient<String, String, String> client = node.ask(at -> completedStage(at));
  private String offset = "";
  private Consumer<String> storing = next -> {};
  private int handled;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void hangingTask_isReported_untilItEndsOrItsWorkerStops() {
    var first = new CompletableFuture<Boolean>();
    KeyWorker worker =
        KeyWorker.of(
            KeyGroups.of(4),
            key -> completedStage(key.equals("group-2") ? List.of(key) : List.of()),
            task -> first.isDone() ? new CompletableFuture<>() : first);
    RaftLeaders.Registration work =
        node.cluster.ask(node.machine, at -> completedStage(worker.run(at, "charges")));
    node.cluster.pass(20);
    assertThat(texts("worker-stuck")).isEmpty();
    node.cluster.pass(15);
    assertThat(texts("worker-stuck")).singleElement().asString().contains("'charges'", "group-2");

    node.ask(at -> completedStage(first.complete(false)));
    node.cluster.pass(1);
    assertThat(texts("worker-stuck")).isEmpty();

    node.cluster.pass(35);
    assertThat(texts("worker-stuck")).hasSize(1);
    node.ask(at -> work.stop());
    assertThat(texts("worker-stuck")).isEmpty();
  }

  @Test
  void offsetInTheCluster_isReported_whileOthersWrite() {
    storing = next -> later(() -> propose("offset " + next));
    project(command -> {});
    node.cluster.world.every(Duration.ofMillis(300), () -> later(() -> propose("a add")));
    node.cluster.pass(9);
    assertThat(texts(CYCLE)).singleElement().asString().contains("'copy'");

    storing = next -> {};
    node.cluster.pass(35);
    assertThat(texts(CYCLE)).isEmpty();
  }

  @Test
  void handlerThatAnswersItsOwnCommands_isReported() {
    project(command -> propose("audit note"));
    node.propose("a", "add").resultOrThrow();
    node.cluster.world.runUntil(() -> handled > 110, Duration.ofSeconds(30));
    node.cluster.pass(7);
    assertThat(texts(CYCLE)).hasSize(1);
  }

  @Test
  void busyHandler_isNotReported_ifItsChainsOfCommandsEnd() {
    Function<String, Integer> step = command -> Integer.parseInt(command.split(" ", -1)[1]);
    project(
        command -> {
          if (step.apply(command) < 12) {
            propose("order " + (step.apply(command) + 1));
          }
        });
    node.cluster.world.every(Duration.ofMillis(40), () -> later(() -> propose("order 0")));
    node.cluster.pass(9);
    assertThat(handled).isGreaterThan(2_000);
    assertThat(texts(CYCLE)).isEmpty();
  }

  private void project(Consumer<String> handler) {
    RaftProjection<String, String, String, String> projection =
        RaftProjection.of(
            "copy",
            client,
            this,
            (transaction, entries) ->
                entries.stream()
                    .flatMap(entry -> entry.commands().stream())
                    .forEach(handler.andThen(any -> handled++)));
    node.ask(at -> completedStage(projection.start(node.machine.process().system())));
  }

  private void propose(String command) {
    var unused = client.propose(command);
  }

  private void later(Runnable task) {
    node.machine.process().process().execute(task);
  }

  private List<String> texts(String code) {
    return node.cluster.findings(code).stream().map(Finding::text).toList();
  }

  @Override
  public String load(String projection) {
    return offset;
  }

  @Override
  public boolean commit(String projection, String expected, String next, Work<String> work)
      throws Exception {
    work.run("");
    storing.accept(next);
    offset = next;
    return true;
  }
}
