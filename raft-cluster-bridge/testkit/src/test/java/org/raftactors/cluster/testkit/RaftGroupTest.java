package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.CborCodec;
import org.raftactors.Codecs;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;

/** Groups of plain actors, in one actor system and in several. */
@Tag("long")
class RaftGroupTest {
  private static final Duration DEADLINE = Duration.ofSeconds(90);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Names no keys, which a group does not need. */
  private static final RaftApplication<String, String, String> APPLICATION =
      RaftApplication.of(
          new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, CborCodec.of(String.class)),
          partition -> new Notes());

  private static final Config CLUSTERED =
      ConfigFactory.parseString(
          """
          pekko.actor.provider = cluster
          pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
          pekko.cluster.jmx.enabled = off
          pekko.cluster.retry-unsuccessful-join-after = 500ms
          pekko.cluster.gossip-interval = 200ms
          pekko.cluster.leader-actions-interval = 200ms
          pekko.cluster.typed.receptionist.distributed-data.gossip-interval = 200ms
          pekko.coordinated-shutdown.run-by-actor-system-terminate = off
          """);

  private final List<ActorTestKit> kits = new ArrayList<>();

  @AfterEach
  void stop() {
    kits.forEach(kit -> kit.system().terminate());
    kits.forEach(kit -> ActorTestKit.shutdown(kit.system(), PATIENCE, true));
  }

  private ActorTestKit kit(Config config) {
    ActorTestKit kit = ActorTestKit.create("group", config);
    kits.add(kit);
    return kit;
  }

  private static Config directory(Path path) {
    return ConfigFactory.parseMap(
        Map.of("raft-actors.persistence.rocksdb.store.directory", path.toString()));
  }

  private static void write(ActorTestKit kit, RaftGroup<String, String, String> to, String word) {
    TestProbe<ProposalResult<String>> probe = kit.createTestProbe();
    to.client().ref(DEADLINE).tell(RaftRequest.writeInOrder("key:" + word, probe.ref()));
    assertThat(probe.receiveMessage(PATIENCE)).isInstanceOf(ProposalResult.Committed.class);
  }

  private static String read(ActorTestKit kit, RaftGroup<String, String, String> from) {
    TestProbe<ReadResult<String>> probe = kit.createTestProbe();
    from.client().ref(DEADLINE).tell(RaftRequest.read("key", probe.ref()));
    return ((ReadResult.Answered<String>) probe.receiveMessage(PATIENCE)).result();
  }

  @Test
  void group_rejectsLongKeysAndLargeCommands(@TempDir Path data) {
    ActorTestKit kit =
        kit(
            ConfigFactory.parseString("raft-actors.codecs.max-key-bytes = 3")
                .withFallback(directory(data)));
    var group = RaftGroup.of(kit.system(), "notes", 1, APPLICATION);
    kit.spawn(group.replica(1));
    write(kit, group, "a");

    assertThat(group.client().propose("long", "key:b").toCompletableFuture().join().toString())
        .contains("key-too-long", "has 4 bytes");
    assertThat(group.client().propose("x".repeat(2 << 20)).toCompletableFuture().join().toString())
        .contains("command-too-large", "has 2097152 bytes");
  }

  @Test
  void group_followsTheLeaderAndFindsReplicasThatAreSpawnedAgain(@TempDir Path data) {
    ActorTestKit kit = kit(directory(data));
    var group = RaftGroup.of(kit.system(), "notes", 3, APPLICATION);
    var other = RaftGroup.of(kit.system(), "other", 1, APPLICATION);
    kit.spawn(other.replica(1));
    var faults = GroupTestKit.of(kit.system(), "notes", 3);
    for (int number = 1; number <= 3; number++) {
      kit.spawn(group.replica(number));
    }
    write(kit, group, "a");
    write(kit, other, "x");

    for (String word : List.of("b", "c")) {
      int leader = faults.leader();
      faults.stop(leader);
      write(kit, group, word);
      kit.spawn(group.replica(leader));
    }

    TestProbe<ProposalResult<String>> probe = kit.createTestProbe();
    group.ref().tell(RaftRequest.writeOnce("key:?any", RequestId.of("id", ""), probe.ref()));
    group.ref().tell(RaftRequest.writeOnce("key:?any", RequestId.of("id", ""), probe.ref()));
    probe.receiveSeveralMessages(2, PATIENCE);
    assertThat(read(kit, RaftGroup.of(kit.system(), "notes", 3, APPLICATION)))
        .isEqualTo("a b c true");
    assertThat(read(kit, other)).isEqualTo("x");
    assertThat(
            other
                .streams()
                .fromStart(new PartitionId(1))
                .map(entry -> entry.commands().get(0))
                .runWith(Sink.head(), kit.system()))
        .succeedsWithin(PATIENCE)
        .isEqualTo("key:x");
  }

  /** Starts a further member of the cluster, whose log keeps little behind its snapshots. */
  private ActorTestKit member(Path data) {
    Config eager =
        ConfigFactory.parseString(
            """
            raft-actors.partition {
              snapshot-after-entries = 2
              snapshot-growth = 0
              snapshots-kept = 1
              log-kept-entries = 1
              log-kept-bytes = 1
              log-kept-for-followers-bytes = 1
            }
            """);
    ActorTestKit kit = kit(directory(data).withFallback(eager).withFallback(CLUSTERED));
    Cluster.get(kit.system()).manager().tell(Join.create(kits.get(0).system().address()));
    return kit;
  }

  private static RaftGroup<String, String, String> notes(ActorTestKit kit) {
    return RaftGroup.of(kit.system(), "notes", 3, APPLICATION);
  }

  private static PartitionStatus status(ActorTestKit kit, ActorRef<RaftPartition.Command> replica) {
    TestProbe<PartitionStatus> probe = kit.createTestProbe();
    replica.tell(new Describe(probe.ref()));
    return probe.receiveMessage(PATIENCE);
  }

  @Test
  void emptyReplica_votesOnlyAfterItHasRejoinedAMajority(@TempDir Path data) {
    ActorTestKit one = member(data.resolve("1"));
    ActorTestKit two = member(data.resolve("2"));
    ActorTestKit three = member(data.resolve("3"));
    ActorTestKit replacement = member(data.resolve("empty"));
    var first = one.spawn(notes(one).replica(1));
    var second = two.spawn(notes(two).replica(2));
    var third = three.spawn(notes(three).replica(3));
    write(three, notes(three), "a");
    TestProbe<ReadResult<String>> probe = three.createTestProbe();
    probe.awaitAssert(PATIENCE, () -> assertThat(status(three, third).appliedIndex()).isPositive());
    three.stop(third, PATIENCE);
    List.of("b", "c", "d").forEach(word -> write(one, notes(one), word));
    one.stop(first, PATIENCE);
    two.stop(second, PATIENCE);

    var empty = replacement.spawn(notes(replacement).replica(2));
    three.spawn(notes(three).replica(3));
    probe.awaitAssert(
        PATIENCE,
        () -> assertThat(status(replacement, empty).detail()).endsWith("no answer from [r1]."));
    notes(three).ref().tell(RaftRequest.read("key", probe.ref()));
    assertThat(probe.receiveMessage(PATIENCE))
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            rejected -> assertThat(rejected.cause()).isEqualTo(RejectCause.REPLICA_EMPTY));

    first = one.spawn(notes(one).replica(1));
    assertThat(read(three, notes(three))).isEqualTo("a b c d");
    probe.awaitAssert(PATIENCE, () -> assertThat(status(replacement, empty).caughtUp()).isTrue());
    one.stop(first, PATIENCE);
    write(three, notes(three), "e");
    assertThat(read(replacement, notes(replacement))).isEqualTo("a b c d e");
  }

  @Test
  void group_spansThreeActorSystemsAndServesAFourthWithoutADisk(@TempDir Path data) {
    List<ActorRef<RaftPartition.Command>> replicas = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      ActorTestKit kit = kit(directory(data.resolve("r" + number)).withFallback(CLUSTERED));
      replicas.add(kit.spawn(RaftGroup.of(kit.system(), "notes", 3, APPLICATION).replica(number)));
    }
    ActorTestKit caller = kit(CLUSTERED);
    for (ActorTestKit kit : kits) {
      Cluster.get(kit.system()).manager().tell(Join.create(kits.get(0).system().address()));
    }
    var group = RaftGroup.of(caller.system(), "notes", 3, APPLICATION);
    write(caller, group, "a");

    int leader = GroupTestKit.of(caller.system(), "notes", 3).leader() - 1;
    kits.get(leader).stop(replicas.get(leader), PATIENCE);
    TestProbe<ProposalResult<String>> elsewhere = kits.get(0).createTestProbe();
    ActorRef<ProposalResult<String>> remote =
        ActorRefResolver.get(caller.system())
            .resolveActorRef(
                ActorRefResolver.get(kits.get(0).system()).toSerializationFormat(elsewhere.ref()));
    group.client().ref(DEADLINE).tell(RaftRequest.writeInOrder("key:b", remote));

    assertThat(elsewhere.receiveMessage(PATIENCE)).isInstanceOf(ProposalResult.Committed.class);
    assertThat(read(caller, group)).isEqualTo("a b");
    assertThatThrownBy(() -> group.replica(1)).hasMessageContaining("store.directory is not set");
  }

  /** The new replicas 2 and 3 would be a majority without any of the acknowledged writes. */
  @Test
  void otherNumberOfReplicas_isRefusedForExistingData(@TempDir Path data) {
    ActorTestKit first = kit(directory(data));
    var single = RaftGroup.of(first.system(), "notes", 1, APPLICATION);
    first.spawn(single.replica(1));
    write(first, single, "a");
    ActorTestKit.shutdown(first.system(), PATIENCE, true);

    ActorTestKit second = kit(directory(data));
    var grown = RaftGroup.of(second.system(), "notes", 3, APPLICATION);
    assertThatThrownBy(() -> grown.replica(1)).hasMessageContainingAll("replicas = 3", "with 1");
    ActorTestKit.shutdown(second.system(), PATIENCE, true);

    ActorTestKit last = kit(directory(data));
    var same = RaftGroup.of(last.system(), "notes", 1, APPLICATION);
    last.spawn(same.replica(1));
    assertThat(read(last, same)).isEqualTo("a");
  }

  @Test
  void failedWait_tellsWhichReplicasAreStoppedOrCutOff(@TempDir Path data) {
    ActorTestKit kit = kit(directory(data));
    var group = RaftGroup.of(kit.system(), "notes", 3, APPLICATION);
    kit.spawn(group.replica(1));
    kit.spawn(group.replica(2));
    var faults = GroupTestKit.of(kit.system(), "notes", 3);
    assertThat(faults.leader()).isIn(1, 2);
    faults.cut(2);
    var impatient = new GroupTestKit(kit.system(), "notes", 3, Duration.ZERO);

    String replicas =
        """
        Replica 1: running
        Replica 2: running; cut off until heal()
        Replica 3: stopped, or never spawned in a group of this name\
        """;
    assertThatThrownBy(impatient::leader).hasMessageEndingWith(replicas);
    assertThatThrownBy(() -> impatient.stop(3)).hasMessageEndingWith(replicas);
  }

  @Test
  void wrongArguments_areRefusedWithTheirRules(@TempDir Path data) {
    ActorTestKit kit = kit(directory(data));
    ActorTestKit node = kit(ConfigFactory.parseString("raft-actors.node.node-id = n1"));
    var group = RaftGroup.of(kit.system(), "notes", 3, APPLICATION);

    assertThatThrownBy(() -> group.replica(0)).hasMessageContaining("numbers 1 to 3");
    assertThatThrownBy(() -> RaftGroup.of(kit.system(), "notes", 5, APPLICATION))
        .hasMessageContaining("has 3 replicas");
    assertThatThrownBy(() -> RaftGroup.of(kit.system(), "a|b", 3, APPLICATION))
        .hasMessageContaining("letters, digits");
    assertThatThrownBy(() -> RaftGroup.of(node.system(), "notes", 3, APPLICATION))
        .hasMessageContaining("NamedApplication");
  }
}
