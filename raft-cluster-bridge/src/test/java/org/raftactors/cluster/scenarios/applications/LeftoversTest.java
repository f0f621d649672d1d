package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.client.group.Groups;
import org.raftactors.fixtures.Await;
import org.raftactors.testkit.internal.ports.FreePorts;

/** What stopped groups and nodes leave in an actor system that goes on. */
@Tag("long")
class LeftoversTest {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** The actors that all replicas and clients of an actor system share. */
  private static final Pattern SHARED =
      Pattern.compile(
          "raft-(actors\\..*|batch-replies|connection-watch|large-answers|termination|undelivered)");

  private final List<WeakReference<Object>> objects = new CopyOnWriteArrayList<>();
  private final RaftApplication<String, String, String> application =
      RaftApplication.of(Register.APPLICATION.codecs(), partition -> watched(new Register()));

  @TempDir private Path data;
  private ActorTestKit kit;

  @AfterEach
  void stop() {
    ActorTestKit.shutdown(kit.system(), PATIENCE, true);
  }

  @Test
  void groups_leaveNothingOfTheirOwn_onceTheyAreStoppedAndDropped() {
    start("");
    RaftClient<String, String, String> kept = runAndStop("kept");
    RaftStreams<String> streams = RaftGroup.of(kit.system(), "read", 1, application).streams();
    write(run("running"));
    objects.clear();

    IntStream.range(0, 8).forEach(number -> runAndStop("group-" + number));

    await("only the groups in use are left", () -> isCollected() && ownActors().size() <= 3);
    assertThat(ownActors())
        .hasSize(3)
        .allMatch(name -> name.matches("raft-group-(kept|running|read).*"));
    assertThat(streams).as("the streams that keep their group").isNotNull();
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(it -> it.getName().contains("group-"));
    kit.spawn(RaftGroup.of(kit.system(), "kept", 1, application).replica(1));
    write(kept);
    write(run("group-0"));
  }

  @Test
  void guest_endsItsActorsAndFreesItsStateMachines_onceItIsStopped() {
    start(
        """
        include required(classpath("raft-guest.conf"))
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko.cluster { roles = [raft-node], seed-nodes = ["pekko://host@127.0.0.1:%<d"] }
        pekko.cluster.jmx.enabled = off
        pekko.coordinated-shutdown.run-by-actor-system-terminate = off
        raft-actors.node { node-id = n1, initial-nodes = ["n1@127.0.0.1:%<d"], partitions = 2 }
        """
            .formatted(FreePorts.findBlock(2)));
    RaftNode node = RaftNode.get(kit.system());
    Await.done(node.start(application));
    write(node.client(application));

    Await.done(node.stop());

    await(
        "only the actor is left that tells explain of the stop",
        () -> ownActors().equals(List.of("raft-facts")));
    await("its state machines are collected", this::isCollected);
    Await.done(node.stop());
    assertThat(Await.done(node.health()).ready()).isFalse();
  }

  private void start(String settings) {
    String common =
        """
        raft-actors.persistence.rocksdb.store.directory = "%s"
        # A stopped replica watches its state machine for this time.
        raft-actors.partition.apply-stall-timeout = 3s
        """
            .formatted(data);
    kit =
        ActorTestKit.create(
            "host", ConfigFactory.load(ConfigFactory.parseString(common + settings)));
  }

  private RaftClient<String, String, String> runAndStop(String name) {
    var group = RaftGroup.of(kit.system(), name, 1, application);
    Groups.Shared shared = Groups.get(kit.system()).named(name, 1);
    watched(shared.directory());
    watched(shared.engine());
    var replica = kit.spawn(group.replica(1));
    write(group.client());
    kit.stop(replica, PATIENCE);
    return group.client();
  }

  private RaftClient<String, String, String> run(String name) {
    var group = RaftGroup.of(kit.system(), name, 1, application);
    kit.spawn(group.replica(1));
    return group.client();
  }

  private static void write(RaftClient<String, String, String> client) {
    assertThat(Await.done(client.propose("key", "key=a", PATIENCE)))
        .isInstanceOf(ProposalResult.Committed.class);
  }

  /** Each look collects the garbage, so it must be rare. */
  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).pollInterval(Duration.ofMillis(500)).atMost(PATIENCE).until(condition);
  }

  private <T> T watched(T object) {
    objects.add(new WeakReference<>(object));
    return object;
  }

  private boolean isCollected() {
    System.gc();
    return objects.stream().map(WeakReference::get).allMatch(Objects::isNull);
  }

  private List<String> ownActors() {
    return Pattern.compile("-> (raft-\\S+)")
        .matcher(kit.system().printTree())
        .results()
        .map(match -> match.group(1))
        .filter(name -> !SHARED.matcher(name).matches())
        .toList();
  }
}
