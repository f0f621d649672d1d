package org.raftactors.examples.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.examples.sharding.Orders.Order;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.CutDetector;
import org.raftactors.testkit.internal.ports.FreePorts;

/** Three guests and five members without a node, with the settings that the manual shows. */
@Tag("release")
@Tag("publishing")
class ShopTest {

  private static final int GUESTS = 3;
  private static final int MEMBERS = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir private Path directory = Path.of("");
  private final List<Integer> ports = FreePorts.find(MEMBERS);
  private final Map<Integer, Member> running = new TreeMap<>();
  private final Queue<Order> confirmed = new ConcurrentLinkedQueue<>();

  @AfterEach
  void stopAll() {
    running.values().forEach(Member::stop);
    await("all have ended", () -> running.values().stream().allMatch(Member::hasEnded));
  }

  @Test
  void shop_losesNoConfirmedOrder_throughRestartsAndACut() {
    // The first seed node forms the cluster when the other seed nodes say that they are in none.
    List.of(1, 2, 0).forEach(this::start);
    awaitService();
    IntStream.range(GUESTS, MEMBERS).forEach(this::start);
    awaitService();

    for (int place = 0; place < MEMBERS; place++) {
      Member leaving = member(place);
      leaving.stop();
      await("member " + place + " has ended", leaving::hasEnded);
      running.remove(place);
      await("member " + place + " has left", this::isOneCluster);
      start(place);
      awaitService();
    }

    // The larger side has the oldest member, and so the coordinator of the shards, but one guest.
    cutOff(List.of(0, 4, 5, 6, 7));
    awaitService();

    assertThat(List.copyOf(confirmed)).isNotEmpty().allMatch(this::exists);
    Explanation explanation = Await.done(RaftNode.get(member(1).system()).cluster().explain());
    assertThat(explanation.findings()).map(Finding::code).noneMatch(code -> code.contains("pekko"));
    assertThat(explanation.events())
        .map(Explanation.Event::text)
        .filteredOn(text -> text.endsWith(" is unreachable"))
        .as("members without a node are left to Pekko")
        .isNotEmpty()
        .allMatch(text -> text.matches("node n[123] .*"));
  }

  private void cutOff(List<Integer> places) {
    List<Member> side = places.stream().map(this::member).toList();
    List<Member> rest = running.values().stream().filter(each -> !side.contains(each)).toList();
    for (Member one : side) {
      for (Member other : rest) {
        one.cutFrom(other).join();
        other.cutFrom(one).join();
      }
    }
    CutDetector.cutOff(Set.copyOf(places.stream().map(ports::get).toList()));
    await(
        "a side has ended",
        () -> side.stream().allMatch(Member::hasEnded) || rest.stream().anyMatch(Member::hasEnded));
    assertThat(rest)
        .as("the side with two guests")
        .allMatch(each -> each.shutdownReason().isEmpty());
    assertThat(side)
        .allSatisfy(
            each ->
                assertThat(each.shutdownReason())
                    .contains(CoordinatedShutdown.clusterDowningReason()));
    places.forEach(running::remove);
  }

  private boolean exists(Order order) {
    ReadResult<Boolean> answer =
        member(GUESTS)
            .orders()
            .read(order.customer(), order, ReadLevel.LINEARIZABLE, PATIENCE)
            .toCompletableFuture()
            .join();
    return answer instanceof ReadResult.Answered<Boolean> answered && answered.result();
  }

  /** Waits until all members are up, all nodes are ready, and each member has new confirmations. */
  private void awaitService() {
    await("all are in one cluster", this::isOneCluster);
    Map<Member, Long> before = new HashMap<>();
    running.values().forEach(each -> before.put(each, each.confirmations()));
    running.forEach(
        (place, each) -> {
          if (place < GUESTS) {
            RaftNode node = RaftNode.get(each.system());
            await("node " + node.id() + " is ready", () -> Await.done(node.ready()));
          }
        });
    before.forEach(
        (each, count) -> await("an order is confirmed", () -> each.confirmations() > count));
  }

  private boolean isOneCluster() {
    return running.values().stream().allMatch(each -> each.sees(running.size()));
  }

  private Member member(int place) {
    return Objects.requireNonNull(running.get(place));
  }

  /** Changes only addresses, directories and intervals in the files of the example. */
  private void start(int place) {
    List<String> addresses = ports.stream().limit(GUESTS).map(port -> "127.0.0.1:" + port).toList();
    List<String> nodes =
        IntStream.range(0, GUESTS).mapToObj(i -> "n" + (i + 1) + "@" + addresses.get(i)).toList();
    Map<String, Object> own = new HashMap<>();
    own.put("pekko.remote.artery.canonical.port", ports.get(place));
    own.put(
        "pekko.cluster.seed-nodes", addresses.stream().map(at -> "pekko://shop@" + at).toList());
    if (place > 0) { // The example's file is that of the first seed node.
      own.put("pekko.cluster.seed-node-timeout", "2s");
    }
    if (place < GUESTS) {
      own.put("raft-actors.node.node-id", "n" + (place + 1));
      own.put("raft-actors.node.initial-nodes", nodes);
      own.put(
          "raft-actors.persistence.rocksdb.store.directory",
          directory.resolve("n" + place).toString());
    } else {
      own.put("raft-actors.remote.nodes", nodes);
    }
    Config config =
        ConfigFactory.parseMap(own)
            .withFallback(ConfigFactory.parseResources("one-jvm.conf"))
            .withFallback(
                ConfigFactory.parseResources(place < GUESTS ? "shop-node.conf" : "shop-web.conf"));
    running.put(place, new Member(ConfigFactory.load(config), confirmed));
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .until(condition);
  }
}
