package org.raftactors.cluster.nodesim;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.Applied;
import org.raftactors.Committed;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.util.KeySpace;

/** The messages to seven keys arrive in one entry, and projections must tell them apart. */
@Tag("long")
class SharedEntriesTest {

  private static final KeySpace SPACE = new KeySpace(SteeredCluster.PARTITIONS.size());
  private static final List<String> KEYS =
      IntStream.range(0, 100)
          .mapToObj(i -> "k" + i)
          .filter(key -> SPACE.initialPartition(SPACE.position(key)).value() == 1)
          .limit(7)
          .toList();

  private static final class Offsets implements OffsetStore<String> {
    private String offset = "";

    @Override
    public String load(String projection) {
      return offset;
    }

    @Override
    public boolean commit(String projection, String expected, String next, Work<String> work)
        throws Exception {
      work.run("");
      offset = next;
      return true;
    }
  }

  private static RecordingNode withASharedEntry(int nodes) {
    var node = new RecordingNode(nodes, Map.of());
    node.code =
        (context, key, verb, state) -> {
          if (verb.equals("send")) {
            KEYS.forEach(to -> state.of(key).send(to + " add"));
          }
        };
    node.propose("sender", "send").resultOrThrow();
    node.cluster.pass(5);
    return node;
  }

  private static void start(
      RecordingNode node,
      Function<RaftClient<String, String, String>, RaftProjection<?, ?, ?, ?>> projection) {
    node.ask(
        client -> completedStage(projection.apply(client).start(node.machine.process().system())));
  }

  private static void startPlain(
      RecordingNode node, String name, RaftProjection.Handler<String, String> handler) {
    start(node, client -> RaftProjection.of(name, client, new Offsets(), handler));
  }

  private static void startWithOutcomes(
      RecordingNode node,
      String name,
      RaftProjection.Handler<String, Applied<String, String>> handler) {
    start(node, client -> RaftProjection.ofOutcomes(name, client, new Offsets(), handler));
  }

  @Test
  void ids_differAndStayTheSame_afterARestart() {
    try (var node = withASharedEntry(3)) {
      Map<String, Applied<String, String>> first = new TreeMap<>();
      startWithOutcomes(
          node,
          "first",
          (none, entries) ->
              entries.forEach(
                  entry -> entry.commands().forEach(each -> first.put(each.id(), each))));
      node.cluster.pass(5);
      node.cluster.site.machines().forEach(each -> each.kill());
      node.cluster.start();
      Map<String, String> second = new TreeMap<>();
      startPlain(
          node,
          "second",
          (none, entries) -> {
            for (Committed<String> entry : entries) {
              for (int place = 0; place < entry.commands().size(); place++) {
                second.put(entry.idOf(place), entry.commands().get(place));
              }
            }
          });
      node.cluster.pass(10);

      assertThat(first.values().stream().map(Applied::token).distinct()).hasSize(2);
      assertThat(first).hasSize(1 + KEYS.size()).hasSameSizeAs(second);
      first.forEach((id, applied) -> assertThat(second).containsEntry(id, applied.command()));
    }
  }

  private static void refuse(String command, String key) {
    if (command.startsWith(key + " ")) {
      throw new IllegalArgumentException("refused");
    }
  }

  @Test
  void finding_namesTheKeyThatFails_unlessTheHandlerCollectsTheCommands() {
    try (var node = withASharedEntry(1)) {
      String middle = KEYS.get(3);
      String last = KEYS.get(6);
      startWithOutcomes(
          node,
          "loop",
          (none, entries) -> {
            for (var entry : entries) {
              for (var applied : entry.commands()) {
                refuse(applied.command(), middle);
              }
            }
          });
      startPlain(
          node,
          "stream",
          (none, entries) ->
              entries.stream()
                  .flatMap(entry -> entry.commands().stream())
                  .forEach(command -> refuse(command, last)));
      startPlain(
          node,
          "places",
          (none, entries) -> {
            for (var entry : entries) {
              for (int place = 0; place < entry.commands().size(); place++) {
                refuse(entry.commands().get(place), middle);
              }
            }
          });
      startPlain(
          node,
          "collected",
          (none, entries) -> {
            List<String> all = new ArrayList<>();
            entries.forEach(entry -> all.addAll(entry.commands()));
            all.forEach(command -> refuse(command, middle));
          });
      node.cluster.pass(45);

      Map<String, String> reasons = new TreeMap<>();
      ProjectionDelays.get(node.machine.process().system())
          .all()
          .forEach(report -> reasons.put(report.name(), report.reason()));
      assertThat(reasons.get("loop")).contains("for the key '" + middle + "' with");
      assertThat(reasons.get("stream")).contains("for the key '" + last + "' with");
      assertThat(reasons.get("places")).contains("for the key '" + middle + "' with");
      assertThat(reasons.get("collected")).contains("one of the keys", middle, "and 2 more");
      assertThat(node.cluster.findings("projection-behind").toString())
          .contains(reasons.get("loop"));
    }
  }
}
