package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** A billing service renames a field of the renewals that it has scheduled for the next month. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("long")
class WaitingCommandsTest {

  private static final String UNREADABLE = "waiting-commands-unreadable";
  private static final Optional<String> PRO = Optional.of("pro");

  interface Order {
    String key();

    String verb();
  }

  record First(String key, String verb, Optional<String> plan) implements Order {}

  record Renamed(String key, String verb, Optional<String> tariff) implements Order {}

  record Mended(String key, String verb, @JsonAlias("plan") Optional<String> tariff)
      implements Order {}

  interface Orders<C> {
    C of(String key, String verb, Optional<String> plan);
  }

  /** Only a renewal has a plan, so every build reads all other commands. */
  private record Billing<C extends Order>(Class<C> type, Orders<C> orders)
      implements DiskMachine<C, String, Long> {
    @Override
    public Long apply(ApplyContext context, C order, DiskState state) {
      Rows rows = state.of(order.key());
      C renewal = orders.of(order.key(), "renew", PRO);
      Instant now = context.timestamp();
      switch (order.verb()) {
        case "subscribe" -> rows.schedule("renewal", now.plus(Duration.ofDays(30)), renewal);
        case "try" -> rows.schedule("renewal", now.plusSeconds(60), renewal);
        case "cancel" -> rows.cancel("renewal");
        case "give" -> rows.send(orders.of("friend", "renew", PRO));
        case "renew" -> rows.put("renewals", Long.class, query(order.key(), state) + 1);
        default -> rows.put("note", String.class, order.verb());
      }
      return 0L;
    }

    @Override
    public Long query(String key, DiskState state) {
      return state.of(key).get("renewals", Long.class).orElse(0L);
    }
  }

  private record Service<C>(RaftClient<C, String, Long> client, Orders<C> orders) {
    CompletionStage<ProposalResult<Long>> propose(String key, String verb) {
      return client.propose(orders.of(key, verb, Optional.empty()));
    }

    CompletionStage<? extends ProposalResult<?>> setTimer(String key, Instant due) {
      return client.setTimer(key, "renewal", due, orders.of(key, "renew", PRO));
    }
  }

  private static final Billing<First> FIRST = new Billing<>(First.class, First::new);
  private static final Billing<Renamed> RENAMED = new Billing<>(Renamed.class, Renamed::new);
  private static final Billing<Mended> MENDED = new Billing<>(Mended.class, Mended::new);

  private final Map<String, Object> settings = new HashMap<>(Map.of(StateDisk.SETTING, true));
  private final Map<Machine, Service<?>> services = new HashMap<>();
  private SteeredCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void firstUpgradedFollower_namesKeyClassAndField_untilAMendedBuildRuns() {
    start(3);
    IntStream.range(0, 30).forEach(i -> order("c" + i, "subscribe"));
    keepLeadersOff(3);

    deploy(3, RENAMED);

    assertThat(cluster.leaders()).doesNotContain("n3");
    Finding finding = onlyFinding();
    assertThat(finding.node()).contains(new NodeId("n3"));
    assertThat(finding.partitions()).isEqualTo(SteeredCluster.PARTITIONS);
    assertThat(finding.text())
        .containsPattern("the command 'renewal' that the key 'c\\d+' has scheduled for 2027-")
        .contains(Renamed.class.getName(), "The stored field is 'plan'", "@JsonProperty");
    assertThat(finding.remedy()).contains("@JsonAlias");
    cluster.pass(120);
    assertThat(onlyFinding()).isEqualTo(finding);
    assertThat(cluster.world.trace().lines())
        .filteredOn(line -> line.contains("cannot read commands that wait"))
        .singleElement()
        .asString()
        .contains(Renamed.class.getName())
        .doesNotContainPattern("'c\\d+'");
    assertThat(Monitor.get(cluster.node(3).process().system()).replica(finding.partitions().get(0)))
        .hasValueSatisfying(sample -> assertThat(sample.status().asleep()).isTrue());

    deploy(3, MENDED);
    assertThat(cluster.explain().findings()).extracting(Finding::code).containsOnly("node-drained");
  }

  @Test
  void commandOfAnOldLeader_isFound_whenItIsScheduledAfterTheStart() {
    start(3);
    keepLeadersOff(3);
    deploy(3, RENAMED);
    cluster.pass(600);
    assertThat(cluster.findings(UNREADABLE)).isEmpty();

    order("late", "subscribe");
    cluster.pass(2);

    assertThat(onlyFinding().text()).contains("'late'");
  }

  @Test
  void commandsInAReceivedSnapshot_areFound() {
    settings.put("raft-actors.partition.snapshot-after-entries", 10);
    settings.put("raft-actors.partition.log-kept-entries", 1);
    settings.put("raft-actors.partition.log-kept-bytes", "1 KiB");
    settings.put("raft-actors.partition.log-kept-for-followers-bytes", "1 KiB");
    start(3);
    keepLeadersOff(3);
    cluster.node(3).kill();
    order("alice", "subscribe");
    IntStream.range(0, 100).forEach(i -> order("alice", "note " + i));
    cluster.pass(30);

    deploy(3, RENAMED);

    Monitor monitor = Monitor.get(cluster.node(3).process().system());
    assertThat(monitor.total(Counter.SNAPSHOTS_RECEIVED)).isPositive();
    assertThat(onlyFinding().text()).contains("'alice'");
  }

  @Test
  void finding_followsItsKeyThroughSplitsAndMergesAndEndsWithTheLastCommand() {
    start(1);
    order("alice", "subscribe");
    deploy(1, RENAMED);
    var partitions = cluster.node(1).process().node().cluster().partitions();
    PartitionId first = partitionOf("alice");
    while (partitionOf("alice").equals(first)) {
      finish(cluster.ask(cluster.node(1), at -> partitions.split(first)));
      assertThat(onlyFinding().partitions()).containsExactly(partitionOf("alice"));
    }
    finish(cluster.ask(cluster.node(1), at -> partitions.merge(first, partitionOf("alice"))));
    assertThat(onlyFinding().partitions()).containsExactly(partitionOf("alice"));

    order("alice", "cancel");
    cluster.pass(6);

    assertThat(cluster.findings(UNREADABLE)).isEmpty();
  }

  @Test
  void everyCommand_isRead_whenAMergedPartitionHasManyPages() {
    start(1);
    IntStream.range(0, 300).forEach(i -> order("c" + i, "subscribe"));
    var partitions = cluster.node(1).process().node().cluster().partitions();
    PartitionId into = new PartitionId(1);
    for (long other : List.of(2L, 3L)) {
      finish(cluster.ask(cluster.node(1), at -> partitions.merge(into, new PartitionId(other))));
    }

    deploy(1, RENAMED);

    assertThat(onlyFinding().figures()).containsEntry("commands", 300L);
  }

  @Test
  void dueCommand_staysReportedAsAMessageAndRunsWithTheMendedBuild() {
    start(1);
    order("alice", "try");
    deploy(1, RENAMED);
    cluster.pass(70);
    assertThat(onlyFinding().text()).contains("message 1 from the key 'alice' to the key 'alice'");

    deploy(1, MENDED);
    cluster.pass(70);

    assertThat(cluster.explain().findings()).isEmpty();
    assertThat(call(it -> it.client().read("alice", ReadLevel.LINEARIZABLE)).resultOrThrow())
        .isOne();
  }

  @Test
  void heldMessage_isFound() {
    start(1);
    order("alice", "give");
    var pair =
        new StalledPair(
            partitionOf("alice"), "alice", "friend", true, 0, 0, 0, 0, Optional.empty());
    cluster.ask(cluster.node(1), at -> at.cluster().holdPair(pair));
    order("alice", "give");

    deploy(1, RENAMED);

    assertThat(onlyFinding().text()).contains("message 2 from the key 'alice' to the key 'friend'");
  }

  @Test
  void timers_areFound_untilTheyAreCancelled() {
    start(1);
    Instant due = Instant.ofEpochMilli(cluster.node(1).clock().millis()).plus(Duration.ofDays(30));
    call(it -> it.setTimer("alice", due).thenApply(ProposalResult::resultOrThrow));
    deploy(1, RENAMED);
    assertThat(onlyFinding().text()).contains("a timer", "is due at " + due);

    call(it -> it.client().cancelTimer("alice", "renewal")).resultOrThrow();
    cluster.pass(6);

    assertThat(cluster.findings(UNREADABLE)).isEmpty();
  }

  private void start(int nodes) {
    cluster = new SteeredCluster(nodes, settings, false);
    cluster.site.machines().forEach(each -> install(each, FIRST));
    cluster.start();
  }

  private <C extends Order> void install(Machine machine, Billing<C> build) {
    machine.install(
        process -> {
          var application =
              RaftApplication.of(
                  Codecs.of(build.type(), String.class, Long.class)
                      .withKeys(Order::key, key -> key),
                  StateStore.get(process.system()).recording(build));
          var started = process.node().start(application);
          services.put(machine, new Service<>(process.node().client(application), build.orders()));
          return started;
        });
  }

  /** A kill loses the newest rows, so the new build has to find them in its log. */
  private void deploy(int node, Billing<?> build) {
    cluster.node(node).kill();
    install(cluster.node(node), build);
    cluster.start();
  }

  private void keepLeadersOff(int node) {
    cluster.ask(cluster.node(1), at -> at.cluster().drain(new NodeId("n" + node)));
    cluster.pass(5);
  }

  private <T> T call(Function<Service<?>, CompletionStage<T>> request) {
    Machine first = cluster.node(1);
    return cluster.ask(first, at -> request.apply(Objects.requireNonNull(services.get(first))));
  }

  private void order(String key, String verb) {
    call(it -> it.propose(key, verb)).resultOrThrow();
  }

  private PartitionId partitionOf(String key) {
    return cluster.node(1).process().node().partitionFor(key);
  }

  private void finish(PartitionChange change) {
    PartitionChange end =
        cluster.ask(cluster.node(1), at -> at.cluster().partitions().whenDone(change));
    assertThat(end).isInstanceOf(PartitionChange.Done.class);
    cluster.pass(2);
  }

  private Finding onlyFinding() {
    List<Finding> findings = cluster.findings(UNREADABLE);
    assertThat(findings).hasSize(1);
    return findings.get(0);
  }
}
