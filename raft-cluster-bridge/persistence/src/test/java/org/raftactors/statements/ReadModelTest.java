package org.raftactors.statements;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Rejection;
import org.raftactors.Role;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.cluster.KeyedRow;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.internal.client.group.Groups;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.state.internal.store.UnrecordedRows;
import org.raftactors.statements.Cells.Edit;
import org.raftactors.statements.Cells.Kind;

/** Projections and listings of rows, with pages so small that changes meet the cursor. */
@Tag("long")
class ReadModelTest {
  private static final List<String> KEYS =
      List.of("", "a", "ab", "\u0000", "\u00fc", "\ud83d\ude00", "k");
  private static final List<String> NAMES =
      List.of("", "a", "r", "r/", "r/1", "r/10", "r/2", "r/3", "r/\u00ff", "r0", "z");

  /** A read model whose rows are named KEY|NAME. It notes each value that repeats or goes back. */
  private static final class Model
      implements OffsetStore<Map<String, String>>, RaftProjection.RowHandler<Map<String, String>> {
    final List<String> events = new CopyOnWriteArrayList<>();
    final Map<String, String> newest = new HashMap<>();
    volatile Map<String, String> rows = Map.of();
    volatile String offset = "";
    volatile Runnable afterCommit = () -> {};

    @Override
    public void put(Map<String, String> copy, KeyedRow row) {
      String value = row.value(String.class);
      String before = newest.put(placeOf(row), value);
      if (before != null && before.compareTo(value) >= 0) {
        events.add(value + " after " + before);
      }
      copy.put(placeOf(row), value);
    }

    @Override
    public void delete(Map<String, String> copy, String key, byte[] name) {
      copy.remove(key + "|" + new String(name, UTF_8));
    }

    @Override
    public void deleteRange(Map<String, String> copy, String key, byte[] from, byte[] to) {
      NAMES.stream()
          .map(name -> name.getBytes(UTF_8))
          .filter(
              name ->
                  Arrays.compareUnsigned(from, name) <= 0 && Arrays.compareUnsigned(name, to) < 0)
          .forEach(name -> delete(copy, key, name));
    }

    @Override
    public void clear(Map<String, String> copy) {
      events.add("clear");
      newest.clear();
      copy.clear();
    }

    @Override
    public void copied(Map<String, String> copy) {
      events.add("copied");
    }

    @Override
    public String load(String projection) {
      return offset;
    }

    @Override
    public synchronized boolean commit(
        String projection, String before, String next, Work<Map<String, String>> work)
        throws Exception {
      if (!offset.equals(before)) {
        return false;
      }
      Map<String, String> copy = new TreeMap<>(rows);
      work.run(copy);
      rows = copy;
      offset = next;
      afterCommit.run();
      return true;
    }

    RaftProjection<?, ?, ?, ?> of(RaftClient<?, ?, ?> client, String prefix) {
      return RaftProjection.ofRows("model", client, this, prefix, this);
    }
  }

  private final NavigableMap<String, String> expected = new ConcurrentSkipListMap<>();
  private final Model model = new Model();
  private final Random random = new Random(1);
  private int version = 100_000;
  private boolean records = true;

  @BeforeEach
  void shrinkPages() {
    StepBound.lowerAll(
        bound ->
            bound.name().matches("rows (that a page scans|before a seek)")
                ? bound.least()
                : bound.usual());
  }

  @AfterEach
  void restorePages() {
    StepBound.lowerAll(null);
  }

  @Test
  void model_equalsTheRows_whenTheyChangeAndMoveDuringTheCopy() {
    try (var nodes = JournalNodes.withMain(1, "", Cells::application)) {
      var client = nodes.node(1).client(Cells.application(nodes.system(1)));
      var partitions = nodes.node(1).cluster().partitions();
      fill(client);
      AtomicInteger commits = new AtomicInteger();
      model.afterCommit =
          () -> {
            if (commits.incrementAndGet() == 3) {
              split(nodes, "a");
            } else if (commits.get() == 8) {
              var all =
                  await(partitions.latest()).stream()
                      .filter(each -> each.range().isPresent())
                      .toList();
              patiently()
                  .until(
                      () -> await(partitions.merge(all.get(1).id(), all.get(2).id())),
                      PartitionChange.Begun.class::isInstance);
            }
            for (int i = 0; i < 4 && !model.events.contains("copied"); i++) {
              changeSomething(client);
            }
          };
      var runner = model.of(client, "r/").start(nodes.system(1));
      assertModel("r/", "clear", "copied");
      assertThat(commits).hasValueGreaterThan(8);
      erase(client, "a");
      assertModel("r/", "clear", "copied");
      await(runner.stop());

      model.of(client, "").start(nodes.system(1));
      assertModel("", "clear", "copied", "clear", "copied");
      KEYS.forEach(key -> erase(client, key));
      assertModel("", "clear", "copied", "clear", "copied");
    }
  }

  @Test
  void handler_getsSingleRows_afterItsBatchHasFailed(@TempDir Path data) {
    List<String> calls = new CopyOnWriteArrayList<>();
    var handler =
        new RaftProjection.RowHandler<Map<String, String>>() {
          @Override
          public void putAll(Map<String, String> copy, List<KeyedRow> rows) {
            calls.add("batch of " + rows.size());
            if (calls.size() == 1) {
              throw new IllegalStateException("the first batch fails");
            }
            rows.forEach(row -> model.put(copy, row));
          }

          @Override
          public void put(Map<String, String> copy, KeyedRow row) {
            calls.add("row");
            model.put(copy, row);
          }

          @Override
          public void delete(Map<String, String> copy, String key, byte[] name) {}

          @Override
          public void deleteRange(Map<String, String> copy, String key, byte[] from, byte[] to) {}

          @Override
          public void clear(Map<String, String> copy) {}
        };
    ActorTestKit kit = actorsIn(data);
    try {
      var group = RaftGroup.of(kit.system(), "cells", 1, Cells.application(kit.system()));
      kit.spawn(group.replica(1));
      IntStream.range(0, 7).forEach(i -> put(group.client(), "a", "r/" + i, "1"));

      RaftProjection.ofRows("model", group.client(), model, "r/", handler).start(kit.system());

      assertModel("r/");
      assertThat(calls).containsExactly("batch of 4", "row", "row", "row", "row", "batch of 3");
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  @Test
  void listing_givesEachRowOnce_acrossASplit() {
    try (var nodes = JournalNodes.withMain(1, "", Cells::application)) {
      var client = nodes.node(1).client(Cells.application(nodes.system(1)));
      fill(client);
      put(client, "k", "r/" + "n".repeat(70_000), "v".repeat(5 << 16));
      var partitions = nodes.node(1).cluster().partitions();
      var created =
          (PartitionChange.Done) await(partitions.whenDone(await(partitions.create("jobs"))));
      var jobs = client.forPartition(created.partition());
      model.of(client, "r/").runOn(nodes.node(1));
      assertModel("r/", "clear", "copied");
      Cells.send(jobs, new Edit("a", Kind.PUT, "r/job", ""));

      var remote = nodes.client("");
      var queue =
          RaftRemote.get(remote)
              .client(Cells.CODECS)
              .rows("r/")
              .runWith(Sink.<KeyedRow>queue().withAttributes(Attributes.inputBuffer(1, 1)), remote);
      Map<String, String> listed = new TreeMap<>();
      for (var row = await(queue.pull()); row.isPresent(); row = await(queue.pull())) {
        assertThat(listed.put(placeOf(row.get()), row.get().value(String.class))).isNull();
        if (listed.size() == 1) {
          split(nodes, row.get().key());
        }
      }
      assertThat(listed).isEqualTo(expected("r/"));
      assertThat(await(jobs.rows("").map(KeyedRow::name).runWith(Sink.seq(), nodes.system(1))))
          .containsExactly("r/job");
      assertModel("r/", "clear", "copied");
    }
  }

  @Test
  void runnerOfANamedApplication_keepsTheModel_untilTheMachineRecordsAgain() {
    try (var nodes =
        JournalNodes.beside(
            1, "", system -> List.of(RaftPersistence.application(system), cells(system)))) {
      // A leader keeps recording while it has request ids, so these commands have none.
      var client = nodes.node(1).client(cells(nodes.system(1)));
      KEYS.forEach(key -> putWithoutId(client, key));
      model.of(client, "r/").runOn(nodes.node(1));
      assertModel("r/", "clear", "copied");

      records = false;
      putWithoutId(restart(nodes), "unrecorded");
      patiently()
          .until(
              () ->
                  ProjectionDelays.get(nodes.system(1))
                      .all()
                      .toString()
                      .contains("needs StateStore.recording"));
      assertThat(model.rows).hasSameSizeAs(KEYS);

      records = true;
      restart(nodes);
      assertModel("r/", "clear", "copied", "clear", "copied");
    }
  }

  @Test
  void runnerOfAnotherGroup_leavesTheModelAlone(@TempDir Path data) {
    ActorTestKit kit = actorsIn(data);
    try {
      var own = RaftGroup.of(kit.system(), "own", 1, Cells.application(kit.system()));
      var other = RaftGroup.of(kit.system(), "other", 1, Cells.application(kit.system()));
      kit.spawn(own.replica(1));
      kit.spawn(other.replica(1));
      put(own.client(), "a", "r/1", "1");
      var runner = model.of(own.client(), "r/").start(kit.system());
      assertModel("r/", "clear", "copied");
      await(runner.stop());

      var stray = model.of(other.client(), "r/").start(kit.system());
      patiently().until(() -> stray.lastFailure().isPresent() || model.rows.isEmpty());
      assertModel("r/", "clear", "copied");
      assertThat(stray.lastFailure().orElseThrow()).hasMessageContaining("another cluster");
      Duration briefly = Duration.ofMillis(300);
      assertThat(await(model.of(other.client(), "r/").whenCaughtUp(briefly)))
          .isInstanceOf(Rejection.class);

      put(own.client(), "a", "r/2", "2");
      var projection = model.of(own.client(), "r/");
      assertThat(await(projection.whenCaughtUp(briefly))).isInstanceOf(Rejection.class);
      projection.start(kit.system());
      await(projection.whenCaughtUp(JournalNodes.PATIENCE)).resultOrThrow();
      assertThat(model.rows).hasSize(2);
      assertModel("r/", "clear", "copied");
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "60, false", "60, true"})
  void runnerOfAWipedGroup_leavesTheModelAlone(int writes, boolean compacts, @TempDir Path data) {
    fillFromAGroup(data.resolve("first"), 1);
    ActorTestKit kit = actorsIn(data.resolve("empty"));
    try {
      var group = RaftGroup.of(kit.system(), "cells", 1, Cells.application(kit.system()));
      var replica = kit.spawn(group.replica(1));
      writeStrayRows(group.client(), writes);
      if (compacts) {
        compact(kit, group.client(), replica);
      }

      assertRefused(model.of(group.client(), "r/").start(kit.system()));
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  @Test
  void runner_leavesTheModelAlone_whenItsGroupIsReplacedWhileItRuns(@TempDir Path data) {
    ActorTestKit kit = actorsIn(data);
    try {
      var own = RaftGroup.of(kit.system(), "own", 1, Cells.application(kit.system()));
      var other = RaftGroup.of(kit.system(), "other", 1, Cells.application(kit.system()));
      var first = kit.spawn(own.replica(1));
      var second = kit.spawn(other.replica(1));
      put(own.client(), "a", "r/1", "1");
      writeStrayRows(other.client(), 60);
      var runner = model.of(own.client(), "r/").start(kit.system());
      assertModel("r/", "clear", "copied");

      // An actor system has only one directory, so the other replica stands in for a wiped one.
      kit.stop(first, JournalNodes.PATIENCE);
      var key = Groups.get(kit.system()).named("own", 1).directory().key(new ReplicaId(1));
      kit.system().receptionist().tell(Receptionist.register(key, second));

      assertRefused(runner);
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  @Test
  void group_isRecognised_whenItsLeaderHasBegunWithASnapshot(@TempDir Path data) {
    fillFromAGroup(data, 3);
    ActorTestKit kit = actorsIn(data);
    try {
      var group = RaftGroup.of(kit.system(), "cells", 3, Cells.application(kit.system()));
      var founders = List.of(kit.spawn(group.replica(1)), kit.spawn(group.replica(2)));
      KEYS.forEach(key -> put(group.client(), key, "r/2", "2"));
      founders.forEach(replica -> compact(kit, group.client(), replica));
      var newcomer = kit.spawn(group.replica(3));
      var transfer =
          new TransferLeadership(Optional.of(new ReplicaId(3)), kit.system().ignoreRef());
      patiently()
          .until(
              () -> {
                founders.forEach(replica -> replica.tell(transfer));
                return statusOf(kit, newcomer).role() == Role.LEADER;
              });

      model.of(group.client(), "r/").start(kit.system());

      assertModel("r/", "clear", "copied", "clear", "copied");
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  /** Runs a bare majority of the group "cells", until the model has its rows. */
  private void fillFromAGroup(Path data, int replicas) {
    ActorTestKit kit = actorsIn(data);
    try {
      var group = RaftGroup.of(kit.system(), "cells", replicas, Cells.application(kit.system()));
      for (int number = 1; number <= replicas / 2 + 1; number++) {
        kit.spawn(group.replica(number));
      }
      KEYS.forEach(key -> put(group.client(), key, "r/1", "1"));
      var runner = model.of(group.client(), "r/").start(kit.system());
      assertModel("r/", "clear", "copied");
      await(runner.stop());
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  private static void writeStrayRows(RaftClient<Edit, String, String> client, int count) {
    for (int i = 0; i < count; i++) {
      Cells.send(client, new Edit("stray", Kind.PUT, "r/" + i, "1"));
    }
  }

  private void assertRefused(RaftProjection.Running runner) {
    patiently()
        .until(
            () ->
                runner.whenEnded().toCompletableFuture().isDone()
                    || !model.rows.equals(expected("r/")));
    assertThat(model.rows).isEqualTo(expected("r/"));
    assertThat(runner.lastFailure().orElseThrow()).hasMessageContaining("deleted or replaced");
  }

  /** Compacts a replica's log beyond the model's offset, which ends with an index. */
  private void compact(
      ActorTestKit kit,
      RaftClient<Edit, String, String> client,
      ActorRef<RaftPartition.Command> replica) {
    long handled = Long.parseLong(model.offset.substring(model.offset.lastIndexOf('.') + 1));
    patiently()
        .until(
            () -> {
              // A new leader keeps its log for absent followers, so later snapshots may be needed.
              put(client, "a", "unprojected", "1");
              replica.tell(TakeSnapshot.upToDate(kit.system().ignoreRef()));
              return statusOf(kit, replica).snapshots().baseIndex() > handled;
            });
  }

  private static PartitionStatus statusOf(
      ActorTestKit kit, ActorRef<RaftPartition.Command> replica) {
    return await(AskPattern.ask(replica, Describe::new, JournalNodes.PATIENCE, kit.scheduler()));
  }

  /** An early page would be followed by older values, and a late page would lose a newer value. */
  @Test
  void page_isCommittedExactlyAtItsToken_whenTheFeedLags(@TempDir Path data) {
    ActorTestKit kit = actorsIn(data);
    try {
      var group = RaftGroup.of(kit.system(), "cells", 1, Cells.application(kit.system()));
      kit.spawn(group.replica(1));
      for (int lag : List.of(12, 13, 14)) { // The token falls at different places of a batch.
        AtomicInteger commits = new AtomicInteger();
        model.offset = "";
        model.events.clear();
        model.afterCommit =
            () -> {
              if (commits.incrementAndGet() == 1) {
                for (int i = 0; i < lag; i++) {
                  put(group.client(), "a", "r/before-the-page", "" + ++version);
                }
              } else if (commits.get() == 3) {
                put(group.client(), "a", "r/after-the-page", "" + ++version);
              }
            };
        var runner = model.of(group.client(), "r/").withBatchSize(3).start(kit.system());
        patiently().until(() -> commits.get() > 3);
        assertModel("r/", "clear", "copied");
        await(runner.stop());
      }
    } finally {
      ActorTestKit.shutdown(kit.system(), JournalNodes.PATIENCE);
    }
  }

  private static ActorTestKit actorsIn(Path data) {
    var settings =
        Map.of(
            "raft-actors.persistence.rocksdb.store.directory",
            data.toString(),
            "raft-actors.partition.snapshots-kept",
            "1",
            "raft-actors.partition.log-kept-entries",
            "1");
    return ActorTestKit.create(ConfigFactory.parseMap(settings));
  }

  private NamedApplication<Edit, String, String> cells(ActorSystem<?> system) {
    return NamedApplication.of(
        "cells",
        3,
        records
            ? Cells.application(system)
            : RaftApplication.of(Cells.CODECS, UnrecordedRows.factory(system, new Cells())));
  }

  private RaftClient<Edit, String, String> restart(JournalNodes nodes) {
    nodes.start(1);
    var client = nodes.node(1).client(cells(nodes.system(1)));
    model.of(client, "r/").runOn(nodes.node(1));
    nodes.awaitReady();
    return client;
  }

  private void putWithoutId(RaftClient<Edit, String, String> client, String key) {
    Edit edit = new Edit(key, Kind.PUT, "r/", "1");
    Retry.commitWithoutId(() -> client.propose(key, edit, JournalNodes.PATIENCE));
    expected.put(key + "|r/", "1");
  }

  private static void split(JournalNodes nodes, String key) {
    var partitions = nodes.node(1).cluster().partitions();
    patiently()
        .until(
            () -> await(partitions.whenDone(await(partitions.splitAt(key)))),
            PartitionChange.Done.class::isInstance);
  }

  private void fill(RaftClient<Edit, String, String> client) {
    KEYS.forEach(key -> NAMES.forEach(name -> put(client, key, name, "" + ++version)));
  }

  private void put(RaftClient<Edit, String, String> client, String key, String name, String value) {
    Cells.send(client, new Edit(key, Kind.PUT, name, value));
    expected.put(key + "|" + name, value);
  }

  private void erase(RaftClient<Edit, String, String> client, String key) {
    Cells.send(client, new Edit(key, Kind.ERASE, "", ""));
    expected.keySet().removeIf(place -> place.startsWith(key + "|"));
  }

  private void changeSomething(RaftClient<Edit, String, String> client) {
    String key = KEYS.get(random.nextInt(KEYS.size()));
    int first = random.nextInt(NAMES.size() - 1);
    String name = NAMES.get(first);
    String end = NAMES.get(random.nextInt(first + 1, NAMES.size()));
    switch (random.nextInt(8)) {
      case 0 -> {
        Cells.send(client, new Edit(key, Kind.DELETE, name, ""));
        expected.remove(key + "|" + name);
      }
      case 1 -> {
        Cells.send(client, new Edit(key, Kind.DELETE_RANGE, name, end));
        expected.subMap(key + "|" + name, key + "|" + end).clear();
      }
      default -> put(client, key, name, "" + ++version);
    }
  }

  private Map<String, String> expected(String prefix) {
    Map<String, String> rows = new TreeMap<>(expected);
    rows.keySet().removeIf(place -> !place.contains("|" + prefix));
    return rows;
  }

  private void assertModel(String prefix, String... events) {
    patiently().until(() -> model.events.size() >= events.length);
    assertThat(model.events).containsExactly(events);
    patiently().untilAsserted(() -> assertThat(model.rows).isEqualTo(expected(prefix)));
    assertThat(model.events).containsExactly(events);
  }

  private static String placeOf(KeyedRow row) {
    return row.key() + "|" + row.name();
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().atMost(JournalNodes.PATIENCE).pollInSameThread();
  }
}
