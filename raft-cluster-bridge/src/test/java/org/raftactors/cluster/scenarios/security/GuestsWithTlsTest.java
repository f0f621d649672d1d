package org.raftactors.cluster.scenarios.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RaftRequest;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.Certificates;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.fixtures.Await;

/** An application whose members include {@code raft-guest-tls.conf}, with real remoting. */
@Tag("release")
@Tag("nodes")
class GuestsWithTlsTest {

  private static final String MEMBER =
      """
      include required(classpath("raft-guest-tls.conf"))
      pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      pekko.remote.artery.advanced.shutdown-flush-timeout = 100ms
      pekko.cluster {
        roles = [web]
        jmx.multi-mbeans-in-same-jvm = on
        gossip-interval = 200ms
        leader-actions-interval = 200ms
        failure-detector.acceptable-heartbeat-pause = 2m
      }
      pekko.coordinated-shutdown {
        run-by-jvm-shutdown-hook = off
        reason-overrides {
          "org.raftactors.cluster.RaftNode$Refused".exit-jvm = off
          "org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$".exit-jvm = off
        }
      }
      """;

  private final List<String> roster = Ports.roster("n1", "n2");
  private final String nodes = roster.stream().map(node -> '"' + node + '"').toList().toString();
  private final List<ActorSystem<Void>> members = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stopAll() {
    members.forEach(ActorSystem::terminate);
    members.forEach(each -> ActorTestKit.shutdown(each, LONG));
  }

  @Test
  void guestsClientsAndOtherMembers_formOneClusterAndServe() {
    Certificates ca = new Certificates(directory.resolve("tls"));
    ActorSystem<Void> plain = member(ca.issue("web"));
    ActorSystem<Void> web =
        member(
            ca.issue("web"),
            "include required(classpath(\"raft-remote.conf\"))",
            "raft-actors.remote.nodes = " + nodes);
    var client = RaftRemote.get(web).client(Tally.APPLICATION.codecs());
    List<ActorSystem<Void>> guests = List.of(guest(0, ca), guest(1, ca));
    members.forEach(each -> Cluster.get(each).join(plain.address()));
    await().atMost(LONG).until(() -> members.stream().allMatch(this::seesAllUp));

    // An application may start its node at any time after it has joined.
    guests.stream()
        .map(each -> RaftNode.get(each).start(Tally.APPLICATION))
        .toList()
        .forEach(Await::done);
    assertThat(committed(client.proposeOnce("a", "a", RequestId.of("first", ""), LONG)))
        .isEqualTo("1");
    assertThat(
            committed(
                AskPattern.ask(
                    client.ref(LONG),
                    (ActorRef<ProposalResult<String>> replyTo) ->
                        RaftRequest.writeOnce("a", "a", RequestId.of("second", ""), replyTo),
                    LONG,
                    web.scheduler())))
        .isEqualTo("2");
    assertThat(done(RaftNode.get(guests.get(0)).cluster().explain()).findings())
        .map(Finding::code)
        .noneMatch(code -> code.contains("pekko"));

    for (ActorSystem<Void> receiver : members) {
      TestProbe<String> probe = TestProbe.create(receiver);
      String path = ActorRefResolver.get(receiver).toSerializationFormat(probe.ref());
      members.forEach(sender -> ActorRefResolver.get(sender).resolveActorRef(path).tell("hello"));
      assertThat(probe.receiveSeveralMessages(members.size(), LONG)).containsOnly("hello");
      assertThat(receiver.settings().config().getString("pekko.remote.artery.transport"))
          .isEqualTo("tls-tcp");
    }
  }

  private boolean seesAllUp(ActorSystem<?> member) {
    List<MemberStatus> seen = new ArrayList<>();
    Cluster.get(member).state().getMembers().forEach(each -> seen.add(each.status()));
    return seen.size() == members.size() && seen.stream().allMatch(MemberStatus.up()::equals);
  }

  private ActorSystem<Void> guest(int place, Certificates ca) {
    String id = "n" + (place + 1);
    return member(
        ca.issue(id),
        """
        pekko.cluster.roles += raft-node
        pekko.remote.artery.canonical.port = %s
        raft-actors.node { node-id = %s, initial-nodes = %s, partitions = 1, founding-delay = 0s }
        raft-actors.persistence.rocksdb.store.directory = "%s"
        """
            .formatted(roster.get(place).split(":", -1)[1], id, nodes, directory.resolve(id)));
  }

  private ActorSystem<Void> member(String... lines) {
    var config = ConfigFactory.load(ConfigFactory.parseString(MEMBER + String.join("\n", lines)));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    members.add(system);
    return system;
  }
}
