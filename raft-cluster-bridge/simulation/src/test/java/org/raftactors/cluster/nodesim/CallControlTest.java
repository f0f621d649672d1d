package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.nodesim.CallingCluster.keys;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.internal.operations.calls.CallControl;
import org.raftactors.cluster.internal.runtime.post.CallWalk;
import org.raftactors.cluster.internal.runtime.post.CallWalk.Page;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;

/** An operator lists, pauses and cancels calls. */
@SuppressWarnings("NullAway.Init") // Each test starts its own cluster.
@Tag("long")
class CallControlTest {

  private CallingCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void pages_haveEachCallOnce_acrossSplitsMergesAndNamedPartitions() {
    cluster = new CallingCluster(1);
    List<String> ids = new ArrayList<>(cluster.send("charge", keys("k", 40)));
    for (int i = 0; i < 12; i++) {
      ids.addAll(cluster.send("charge", List.of("busy")));
    }
    cluster.send("mail", keys("k", 10));
    PartitionId named = createAlone("archive");
    ids.add(chargeIn(named, "k1"));

    List<String> listed = new ArrayList<>();
    Optional<String> next = Optional.of("");
    for (int turn = 0; next.isPresent(); turn++) {
      Page page = list(Optional.of("charge"), Optional.empty(), next.get(), 7);
      assertThat(page.calls()).hasSizeLessThanOrEqualTo(7);
      page.calls().forEach(each -> listed.add(each.call().id()));
      next = page.next();
      if (turn % 2 == 0 && next.isPresent()) {
        PartitionId present = page.calls().get(6).partition();
        change(partitions -> partitions.split(present));
      } else if (turn == 1) {
        var all = cluster.nodes.node(1).process().state().map().partitions();
        var first = all.at(0);
        var second = all.at(first.range().orElseThrow().last() + 1);
        change(partitions -> partitions.merge(first.id(), second.id()));
      }
    }

    assertThat(listed).containsExactlyInAnyOrderElementsOf(ids);
    String last = ids.get(ids.size() - 1);
    assertThat(cluster.operate(it -> it.cancel("k1", last, Optional.of(named), false)).cancelled())
        .isEqualTo(1);
    assertThat(pending()).hasSize(62);
  }

  @Test
  void cancelledCall_givesOneCommand_whetherOrNotAnOutcomeComesFirst() {
    cluster = new CallingCluster(3);
    List<String> keys = keys("k", 12);
    List<CompletableFuture<String>> answers = new ArrayList<>();
    keys.forEach(key -> answers.add(new CompletableFuture<>()));
    cluster.provider = (node, key) -> answers.get(keys.indexOf(key));
    List<String> ids = cluster.send("charge", keys);
    cluster.nodes.pass(1);

    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      String id = ids.get(i);
      for (Machine asked : cluster.nodes.site.machines()) {
        var unused =
            cluster.nodes.send(
                asked, at -> at.cluster().calls().cancel(key, id, Optional.empty(), false));
      }
      cluster.nodes.world.runFor(Duration.ofNanos(100_000L << i).minusNanos(100_000));
      answers.get(i).complete(key + " paid");
    }
    cluster.nodes.pass(5);

    assertThat(keys.stream().map(cluster::heard)).containsOnly("paid", "late");
    assertThat(pending()).isEmpty();
  }

  @Test
  void cancellingAKind_leavesOtherKindsYoungCallsAndTheRetriesThatItCauses() {
    cluster = new CallingCluster(1);
    List<String> old = keys("again", 600);
    assertAccepted(it -> it.pause("mail"));
    assertAccepted(it -> it.pause("charge"));
    cluster.send("charge", old);
    cluster.send("mail", List.of("m"));
    cluster.nodes.pass(10);
    cluster.send("charge", List.of("young"));

    assertThat(list(Optional.empty(), Optional.of(Duration.ofSeconds(5)), "", 1_000).calls())
        .hasSize(601);
    assertThat(cancelAll("charge", Duration.ofSeconds(5), false).cancelled()).isEqualTo(600);
    cluster.nodes.pass(2);
    assertThat(pending()).hasSize(602);
    assertThat(cluster.heard("young")).isEmpty();

    assertThat(cancelAll("charge", Duration.ZERO, false).cancelled()).isEqualTo(601);
    cluster.nodes.pass(2);
    assertThat(old.stream().limit(50).map(cluster::heard)).containsOnly("late late");
    assertThat(pending()).hasSize(601);
  }

  @Test
  void callWithoutADeadline_isCancelledOnlySilently() {
    cluster = new CallingCluster(1);
    String id = cluster.send("mail", List.of("a", "b")).get(0);

    assertRefused(it -> it.cancel("a", id, Optional.empty(), false), "--silently");
    assertThat(cancelAll("mail", Duration.ZERO, false).left()).isEqualTo(2);
    assertThat(pending()).hasSize(2);

    assertThat(cluster.operate(it -> it.cancel("a", id, Optional.empty(), true)).cancelled())
        .isEqualTo(1);
    assertThat(cancelAll("mail", Duration.ZERO, true).cancelled()).isEqualTo(1);
    cluster.nodes.pass(2);
    assertThat(pending()).isEmpty();
    assertThat(cluster.heard("a") + cluster.heard("b")).isEmpty();
  }

  @Test
  void wrongKindKeyOrId_isNamedAndChangesNothing() {
    cluster = new CallingCluster(1);
    String id = cluster.send("charge", List.of("a")).get(0);
    long version = cluster.nodes.node(1).process().state().map().version();

    String unknown = "the kind 'chrage'. The known kinds are ['charge', 'mail']";
    assertRefused(it -> it.pause("chrage"), unknown);
    assertRefused(it -> it.unpause("chrage"), unknown);
    assertRefused(it -> it.list(Optional.of("chrage"), Optional.empty(), "", 1), unknown);
    assertRefused(it -> it.cancelAll("chrage", Duration.ZERO, "", true), unknown);
    assertRefused(it -> it.cancelAll("", Duration.ZERO, "", true), "the kind ''");
    assertRefused(it -> it.cancel("b", id, Optional.empty(), true), "key 'b' has no pending call");
    assertRefused(it -> it.cancel("a", "x", Optional.empty(), true), "no pending call 'x'");
    assertRefused(it -> it.cancel("a", "", Optional.empty(), true), "no pending call ''");
    assertRefused(it -> it.cancel("a", id, Optional.of(new PartitionId(9)), true), "p9");

    assertThat(pending()).containsExactly(id);
    assertThat(cluster.nodes.node(1).process().state().map().version()).isEqualTo(version);
  }

  @Test
  void pause_holdsOnAllNodesAndAcrossRestarts_untilItEnds() {
    cluster = new CallingCluster(3);
    List<String> keys = keys("k", 12);
    cluster.send("charge", keys);

    assertAccepted(it -> it.pause("charge"));
    cluster.tried.clear();
    cluster.provider = (node, key) -> CallingCluster.pay(key);
    cluster.nodes.pass(15);
    assertThat(cluster.nodes.findings("calls-waiting"))
        .singleElement()
        .asString()
        .contains("12 calls", "paused", "`unpause-calls charge`");
    cluster.nodes.site.machines().forEach(Machine::kill);
    cluster.nodes.start();
    assertThat(cluster.tried).isEmpty();

    assertAccepted(it -> it.unpause("charge"));
    cluster.nodes.pass(5);
    assertThat(keys.stream().map(cluster::heard)).containsOnly("paid");
  }

  /** The node leads a partition of its own, so it needs no other node to make attempts. */
  @Test
  void nodeThatWasDown_isNamedAndAttemptsNothing_beforeItKnowsThePause() {
    cluster = new CallingCluster(3);
    PartitionId lone = createAlone("lone");
    chargeIn(lone, "a");
    // Only a later entry lets a node know by itself that the creation is committed.
    cluster.nodes.ask(cluster.nodes.node(1), at -> at.cluster().data().put("any", "value"));
    String holder =
        cluster
            .nodes
            .node(1)
            .process()
            .state()
            .map()
            .partitions()
            .named("lone")
            .orElseThrow()
            .replicas()
            .get(0)
            .node()
            .value();
    List<Machine> others = new ArrayList<>(cluster.nodes.site.machines());
    Machine down = others.remove(Integer.parseInt(holder.substring(1)) - 1);
    down.kill();
    cluster.nodes.pass(5);

    ClusterChange paused =
        cluster.nodes.ask(others.get(0), at -> at.cluster().calls().pause("charge"));
    assertThat(paused).isInstanceOf(ClusterChange.Unknown.class);
    assertThat(paused.toString()).contains(holder + " does not answer");
    cluster.tried.clear();
    down.start();
    cluster.nodes.world.runUntil(
        () -> down.process().hasNode() && down.process().state().replica(lone).isPresent(),
        Duration.ofMinutes(1));
    others.forEach(Machine::kill);
    cluster.nodes.pass(15);
    assertThat(down.process().state().routingMap().pausesCalls("charge")).isFalse();
    assertThat(Attempts.get(down.process().system()).status())
        .flatMap(KindStatus::waiting)
        .hasSize(1);
    cluster.nodes.start();

    assertThat(cluster.tried).isEmpty();
    assertAccepted(it -> it.pause("charge"));
  }

  @Test
  void startingNode_doesNotClaimThatThereIsNothingToListOrChange() {
    cluster = new CallingCluster(3);
    String id = cluster.send("charge", List.of("a")).get(0);
    Machine slow = cluster.nodes.node(1);
    slow.kill();
    slow.device().hang();
    slow.start();
    cluster.nodes.pass(3);

    List<Function<RaftCluster, CompletionStage<?>>> requests =
        List.of(
            it -> it.calls().list(Optional.empty(), Optional.empty(), "", 10),
            it -> it.calls().cancelAll("charge", Duration.ZERO, "", false),
            it -> it.calls().cancel("a", id, Optional.empty(), false),
            it -> it.resumeKey(new PartitionId(1), "a", Duration.ZERO));
    for (var request : requests) {
      assertThatThrownBy(() -> cluster.nodes.ask(slow, at -> request.apply(at.cluster())))
          .cause()
          .isInstanceOfAny(TimeoutException.class, IllegalStateException.class);
    }
  }

  @Test
  void nodeWithADamagedCopyOfTheMap_obeysAPauseAndThenCalls() {
    cluster = new CallingCluster(3);
    cluster.provider = (node, key) -> CallingCluster.pay(key);
    assertAccepted(it -> it.pause("charge"));
    List<String> keys = keys("k", 12);
    cluster.send("charge", keys);
    restartWithoutTheMap(cluster.nodes.node(3));
    cluster.nodes.pass(30);
    assertThat(cluster.nodes.leaders()).contains("n3");
    assertThat(cluster.tried).isEmpty();

    assertAccepted(it -> it.unpause("charge"));
    cluster.nodes.pass(20);
    assertThat(keys.stream().map(cluster::heard)).containsOnly("paid");
  }

  @Test
  void restartedNode_listsTheCallsOfAPartitionThatWasCreatedWithoutIt() {
    cluster = new CallingCluster(3);
    Machine late = cluster.nodes.node(3);
    late.kill();
    cluster.nodes.pass(8);
    String id = chargeIn(createAlone("new"), "a");
    late.start();
    cluster.nodes.world.runUntil(
        () -> late.process().hasNode() && late.process().state().map().version() > 0,
        Duration.ofMinutes(1));
    late.device().hang(); // Its replica of the system partition cannot catch up.
    assertThat(late.process().state().routingMap().partitions().named("new")).isEmpty();

    Page page =
        cluster.nodes.ask(
            late, at -> at.cluster().calls().list(Optional.empty(), Optional.empty(), "", 10));

    assertThat(page.calls()).map(each -> each.call().id()).containsExactly(id);
  }

  /** Deletes the node's log of the system partition, which is replaced only after minutes. */
  private void restartWithoutTheMap(Machine node) {
    Site site = cluster.nodes.site;
    String log =
        site.logs().of(node.process().clusterId(), new PartitionId(0)).logs().values().stream()
            .filter(each -> each.machine().equals(node))
            .findFirst()
            .orElseThrow()
            .persistenceId();
    site.marks(node).add(Site.Mark.LOST_REPLICA);
    site.deletedJournals().add(log);
    node.kill();
    node.device().forget(node.disk().path(NodeConfiguration.DIRECTORY), log);
    node.start();
  }

  private void assertAccepted(Function<CallControl, CompletionStage<ClusterChange>> request) {
    ClusterChange outcome = cluster.operate(request);
    assertThat(outcome).isInstanceOf(ClusterChange.Accepted.class);
  }

  private void assertRefused(Function<CallControl, CompletionStage<?>> request, String words) {
    assertThatThrownBy(() -> cluster.operate(it -> request.apply(it).thenApply(String::valueOf)))
        .cause()
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(words);
  }

  private Page list(Optional<String> kind, Optional<Duration> age, String page, int limit) {
    assertThat(page).matches(CallWalk.TOKEN);
    return cluster.operate(it -> it.list(kind, age, page, limit));
  }

  private List<String> pending() {
    Page page = list(Optional.empty(), Optional.empty(), "", 10_000);
    assertThat(page.next()).isEmpty();
    return page.calls().stream().map(each -> each.call().id()).toList();
  }

  private Page cancelAll(String kind, Duration age, boolean silently) {
    Page done = cluster.operate(it -> it.cancelAll(kind, age, "", silently));
    assertThat(done.next()).isEmpty();
    return done;
  }

  private PartitionId createAlone(String name) {
    change(partitions -> partitions.create(name, 1));
    return cluster
        .nodes
        .node(1)
        .process()
        .state()
        .map()
        .partitions()
        .named(name)
        .orElseThrow()
        .id();
  }

  private String chargeIn(PartitionId named, String key) {
    return cluster
        .nodes
        .ask(
            cluster.nodes.node(1),
            at -> cluster.client().forPartition(named).propose(key + " charge"))
        .resultOrThrow();
  }

  private void change(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    var end =
        cluster.nodes.ask(
            cluster.nodes.node(1),
            at -> {
              ClusterPartitions partitions = at.cluster().partitions();
              return request.apply(partitions).thenCompose(partitions::whenDone);
            });
    assertThat(end).isInstanceOf(PartitionChange.Done.class);
  }
}
