package org.raftactors.journal.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.fixtures.Retry;
import org.raftactors.journal.StaleWriterException;
import org.raftactors.journal.query.javadsl.RaftReadJournal;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.journal.testing.Postgres;

/**
 * Pekko Projections with its JDBC offset store on PostgreSQL, over sharded carts on three real
 * nodes. Each node runs three projections of all carts: by tag, by the lower slices, and by the
 * upper slices. A fourth actor system in the mode client does the same, and runs each cart again.
 */
@Tag("release")
@Tag("nodes")
class ProjectionsTest {

  private static final String DATABASE = "postgres";
  private static final int CLIENT = 4;

  private final Carts carts = new Carts();
  private final Map<Integer, Projector> projectors = new TreeMap<>();
  private Postgres postgres;
  private JournalNodes nodes;

  @BeforeEach
  void start() throws IOException {
    postgres = Postgres.start();
    postgres.sql(DATABASE, Projector.TABLE);
    nodes = JournalNodes.alone(3, Projector.SETTINGS + Carts.SETTINGS);
  }

  @AfterEach
  void stop() {
    projectors.values().forEach(Projector::close);
    Optional.ofNullable(nodes).ifPresent(JournalNodes::close);
    Optional.ofNullable(postgres).ifPresent(Postgres::close);
  }

  @Test
  void projections_getEachEventOnce_acrossAKillACutASplitAndAMerge() {
    ActorSystem<?> client = nodes.client("");
    project(CLIENT, client);
    carts.startTwinsOn(client);
    patiently("a write of each twin")
        .until(() -> Carts.IDS.stream().allMatch(id -> carts.highest(id) > 0));
    List.of(1, 2, 3).forEach(node -> runApplication(node, 1));
    awaitProgress("the start");

    int killed = nodes.leaderOf(Carts.IDS.get(0));
    kill(killed);
    awaitProgress("a kill");
    nodes.start(killed);
    runApplication(killed, killed % 3 + 1);
    awaitProgress("a restart");

    // The sharded carts on the node that is cut off cannot write, but their twins can.
    int cut = nodes.leaderOf(Carts.IDS.get(7));
    nodes.cut(cut);
    Map<String, Long> written = awaitWrites("a cut", carts::highest);
    awaitProjected("a cut", written, List.of(cut));
    assertThat(projected(written)).as("on the cut node").noneMatch(r -> r.startsWith("tag" + cut));
    nodes.heal();
    nodes.awaitReady();

    ClusterPartitions partitions = nodes.node(cut % 3 + 1).cluster().partitions();
    List<PartitionId> first = ranges(partitions);
    assertThat(Carts.IDS.stream().map(nodes::partitionOf)).hasSameElementsAs(first);
    reshape(partitions, () -> partitions.split(first.get(0)));
    awaitProgress("a split");

    // The merge joins partitions whose clocks have never been the same.
    assertThat(ranges(partitions)).hasSize(3);
    reshape(partitions, () -> partitions.merge(ranges(partitions).get(1), first.get(1)));
    awaitProgress("a merge");

    carts.stopWriting();
    assertEachEventIsProjectedOnce();
    assertAnOffsetOfAnotherJournalIsRefusedUntilItIsReplaced(client);
  }

  private void runApplication(int node, int seed) {
    member(node).join(member(seed).selfAddress());
    patiently("the joining of node " + node)
        .until(() -> member(node).selfMember().status().equals(MemberStatus.up()));
    carts.shardOn(nodes.system(node));
    project(node, nodes.system(node));
  }

  private Cluster member(int node) {
    return Cluster.get(nodes.system(node));
  }

  private void project(int process, ActorSystem<?> system) {
    var projector = new Projector(system, postgres.url(DATABASE) + "&ApplicationName=p" + process);
    projectors.put(process, projector);
    projector.createOffsetTables();
    projector.byTag("tag" + process);
    projector.bySlices("slices" + process, 0, 511);
    projector.bySlicesInScala("slices" + process, 512, 1023);
  }

  private void kill(int node) {
    Projector projector = Objects.requireNonNull(projectors.remove(node));
    assertThat(projector.failures()).isEmpty();
    projector.close();
    Address address = member(node).selfAddress();
    nodes.kill(node);
    member(node % 3 + 1).down(address);
    String sessions = "SELECT pid FROM pg_stat_activity WHERE application_name = 'p" + node + "'";
    patiently("the end of its sessions").until(() -> postgres.sql(DATABASE, sessions).isEmpty());
  }

  private static List<PartitionId> ranges(ClusterPartitions partitions) {
    return partitions.list().stream()
        .filter(partition -> partition.range().isPresent())
        .map(ClusterPartition::id)
        .toList();
  }

  private static void reshape(
      ClusterPartitions partitions, Supplier<CompletionStage<PartitionChange>> request) {
    // A node may still seem silent after a cut or a pause.
    PartitionChange begun = Retry.repeat(request, PartitionChange.Refused.class::isInstance);
    PartitionChange outcome = await(partitions.whenDone(begun));
    assertThat(outcome).isInstanceOf(PartitionChange.Done.class);
  }

  /** Waits until each sharded cart has written more, and all projections have those events. */
  private void awaitProgress(String after) {
    awaitProjected(after, awaitWrites(after, carts::highestOfSharded), List.of());
  }

  /** Gives for each cart a number that was written after this call began. */
  private Map<String, Long> awaitWrites(String after, ToLongFunction<String> reached) {
    Map<String, Long> goals = new TreeMap<>();
    Carts.IDS.forEach(id -> goals.put(id, carts.highest(id) + 8));
    patiently("writes after " + after)
        .untilAsserted(
            () ->
                assertThat(goals.entrySet())
                    .allMatch(at -> reached.applyAsLong(at.getKey()) >= at.getValue()));
    return goals;
  }

  private void awaitProjected(String after, Map<String, Long> goals, List<Integer> waiting) {
    List<String> wanted = new ArrayList<>();
    for (String name : names(waiting)) {
      goals.keySet().forEach(id -> wanted.add(name + " " + id));
    }
    patiently("the projections after " + after)
        .untilAsserted(() -> assertThat(projected(goals)).containsAll(wanted));
  }

  /** Gives the name of a projection and the id, for each of these events that it has. */
  private List<String> projected(Map<String, Long> events) {
    return postgres.sql(
        DATABASE,
        events.entrySet().stream()
            .map(event -> "('%s', %d)".formatted(event.getKey(), event.getValue()))
            .collect(
                Collectors.joining(
                    ",",
                    "SELECT projection || ' ' || id FROM projected WHERE (id, number) IN (",
                    ")")));
  }

  private List<String> names(List<Integer> without) {
    return projectors.keySet().stream()
        .filter(process -> !without.contains(process))
        .flatMap(process -> List.of("tag" + process, "slices" + process).stream())
        .toList();
  }

  // A last event of each cart fences the writes whose outcome was unknown.
  private void assertEachEventIsProjectedOnce() {
    List<String> replayed = new ArrayList<>();
    Map<String, Long> highest = new TreeMap<>();
    for (String id : Carts.IDS) {
      var last = new Tagged("last", Set.of(Carts.TAG));
      List<Object> items =
          patiently("the last event of " + id)
              .ignoreExceptionsMatching(e -> e.getCause() instanceof StaleWriterException)
              .until(() -> await(new Entity(nodes.system(1), id).persist(last)), all -> true);
      highest.put(id, (long) items.size());
      for (int i = 0; i < items.size(); i++) {
        replayed.add(id + " " + (i + 1) + " " + items.get(i));
      }
    }
    assertThat(replayed).containsAll(carts.acknowledged());
    awaitProjected("the last event", highest, List.of());
    for (String name : names(List.of())) {
      String query =
          "SELECT concat_ws(' ', id, number, item) FROM projected WHERE projection = '%s' ORDER BY"
              + " place";
      List<String> projected = new ArrayList<>(postgres.sql(DATABASE, query.formatted(name)));
      projected.sort(
          Comparator.comparing(row -> Carts.IDS.indexOf(row.substring(0, row.indexOf(' ')))));
      assertThat(projected).as(name).isEqualTo(replayed);
    }
    projectors.values().forEach(projector -> assertThat(projector.failures()).isEmpty());
  }

  // These are the steps that the manual gives for the projections of an imported journal.
  private void assertAnOffsetOfAnotherJournalIsRefusedUntilItIsReplaced(ActorSystem<?> system) {
    postgres.sql(
        DATABASE,
        "INSERT INTO pekko_projection_offset_store VALUES ('moved', 'carts', '17', 'SEQ', false,"
            + " 0)");
    try (Projector moved = new Projector(system, postgres.url(DATABASE))) {
      moved.byTag("moved");
      patiently("the refusal").until(() -> !moved.failures().isEmpty());
      assertThat(moved.failures()).allMatch(failure -> failure.contains("another journal"));

      var queries =
          PersistenceQuery.get(system)
              .getReadJournalFor(RaftReadJournal.class, RaftReadJournal.IDENTIFIER);
      String update =
          "UPDATE pekko_projection_offset_store SET current_offset = '%d', manifest = 'SEQ'"
              + " WHERE projection_name = 'moved'";
      postgres.sql(DATABASE, update.formatted(((Sequence) await(queries.currentOffset())).value()));
      await(new Entity(system, "Cart|new").persist(new Tagged("new", Set.of(Carts.TAG))));
      String items = "SELECT item FROM projected WHERE projection = 'moved'";
      patiently("the new event")
          .untilAsserted(() -> assertThat(postgres.sql(DATABASE, items)).containsExactly("new"));
    }
  }

  private static ConditionFactory patiently(String what) {
    return Awaitility.await(what)
        .atMost(JournalNodes.PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(250))
        .pollInSameThread();
  }
}
