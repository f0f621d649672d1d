package org.raftactors.cluster.scenarios.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntPredicate;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.fixtures.Certificates;
import org.raftactors.cluster.fixtures.InboundFirewall;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.pekko.ArterySockets;
import org.raftactors.internal.support.process.RemotingSockets.Socket;
import org.raftactors.testkit.internal.ports.FreePorts;
import scala.Option;

/** Real remoting behind firewalls that forget their connections, and never close them. */
class SilentConnectionsTest {

  private static final Duration CEILING = Duration.ofMinutes(1);
  private static final int CONTROL_STREAM = 1;
  private static final int MESSAGE_STREAM = 2;

  /** Watches need no cluster then, and Pekko's own detector never ends them. */
  private static final String PLAIN =
      """
      pekko.actor.provider = remote
      pekko.remote.use-unsafe-remote-features-outside-cluster = on
      pekko.remote.watch-failure-detector.acceptable-heartbeat-pause = 1h
      """;

  private final List<ActorTestKit> kits = new ArrayList<>();
  private final List<InboundFirewall> firewalls = new ArrayList<>();
  private final List<QuarantinedEvent> quarantines = new CopyOnWriteArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() throws IOException {
    List<QuarantinedEvent> beforeTheStop = List.copyOf(quarantines);
    kits.forEach(kit -> kit.system().terminate());
    kits.forEach(kit -> ActorTestKit.shutdown(kit.system(), CEILING, true));
    for (InboundFirewall firewall : firewalls) {
      firewall.close();
    }
    assertThat(beforeTheStop).isEmpty();
  }

  private ActorTestKit behindFirewall(int port, Config config) throws IOException {
    int inner = FreePorts.one();
    firewalls.add(new InboundFirewall(port, inner));
    String own =
        """
        pekko.remote.artery { canonical { hostname = "127.0.0.1", port = %s }, bind.port = %s }
        pekko.remote.artery.advanced.shutdown-flush-timeout = 100ms
        pekko.cluster.jmx.enabled = off
        """;
    ActorTestKit kit =
        ActorTestKit.create(
            "silent", ConfigFactory.parseString(own.formatted(port, inner)).withFallback(config));
    kits.add(kit);
    ActorRef<QuarantinedEvent> listener =
        kit.spawn(
            Behaviors.receiveMessage(
                event -> {
                  quarantines.add(event);
                  return Behaviors.same();
                }));
    kit.system().eventStream().tell(new EventStream.Subscribe<>(QuarantinedEvent.class, listener));
    return kit;
  }

  private ActorTestKit behindFirewall(String settings) throws IOException {
    return behindFirewall(FreePorts.one(), ConfigFactory.parseString(settings));
  }

  private static <T> ActorRef<T> seenBy(ActorTestKit viewer, ActorTestKit home, ActorRef<T> actor) {
    return ActorRefResolver.get(viewer.system())
        .resolveActorRef(ActorRefResolver.get(home.system()).toSerializationFormat(actor));
  }

  @Test
  @Tag("long")
  void reset_letsMessagesThroughAndLosesNoSystemMessage() throws IOException {
    forgetAndAwaitHealing(stream -> true);
  }

  @ParameterizedTest
  @ValueSource(ints = {CONTROL_STREAM, MESSAGE_STREAM})
  @Tag("release")
  @Tag("nodes")
  void reset_alsoComes_whenOnlyOneConnectionIsDead(int dead) throws IOException {
    forgetAndAwaitHealing(stream -> stream == dead);
  }

  private void forgetAndAwaitHealing(IntPredicate streams) throws IOException {
    ActorTestKit sender = behindFirewall(PLAIN);
    ActorTestKit receiver = behindFirewall(PLAIN);
    TestProbe<Object> inbox = receiver.createTestProbe();
    ActorRef<Object> remote = seenBy(sender, receiver, inbox.ref());
    ActorRef<Object> mortal = receiver.spawn(Behaviors.ignore());
    ConnectionWatch watch = ConnectionWatch.get(sender.system());
    watch.ownActorSystem();
    watch.uses(remote);
    remote.tell("before");
    inbox.expectMessage(CEILING, "before");

    firewalls.get(1).forget(streams);
    CompletableFuture<Boolean> terminated = new CompletableFuture<>();
    receiver.stop(mortal, CEILING);
    sender.spawn(
        Behaviors.setup(
            context -> {
              context.watch(seenBy(sender, receiver, mortal)); // It is sent into the silence.
              return Behaviors.receive(Object.class)
                  .onSignal(
                      Terminated.class,
                      signal -> {
                        terminated.complete(true);
                        return Behaviors.stopped();
                      })
                  .build();
            }));

    inbox.awaitAssert(
        CEILING,
        () -> {
          watch.uses(remote);
          remote.tell("after");
          assertThat(terminated).isDone();
          return inbox.expectMessage(Duration.ofMillis(200), "after");
        });
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void fullSocket_hasDrained_whenTheOtherSideHasRead() throws IOException {
    ActorTestKit sender = behindFirewall(PLAIN);
    ActorTestKit receiver = behindFirewall(PLAIN);
    ActorRef<Object> remote = seenBy(sender, receiver, receiver.spawn(Behaviors.ignore()));
    TestProbe<Object> inbox = receiver.createTestProbe();
    seenBy(sender, receiver, inbox.ref()).tell("before");
    inbox.expectMessage(CEILING, "before");
    CompletableFuture<Boolean> opened = new CompletableFuture<>();
    firewalls.get(1).blockUntil(opened);
    List<Socket> empty = sockets(sender, receiver);

    byte[] payload = new byte[100_000];
    for (int count = 0; count < 500; count++) {
      remote.tell(payload);
    }
    // A socket that had room before has nothing to drain.
    assertThat(hasDrained(empty, sockets(sender, receiver))).isFalse();
    List<Socket> full =
        await()
            .atMost(CEILING)
            .until(() -> sockets(sender, receiver), now -> hasDrained(now, empty));
    opened.complete(true);

    await().atMost(CEILING).until(() -> hasDrained(full, sockets(sender, receiver)));
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void incomingConnection_isCheckedByTheOperatingSystem() throws IOException {
    ActorTestKit sender = behindFirewall(PLAIN);
    ActorTestKit receiver = behindFirewall(PLAIN);
    TestProbe<Object> inbox = receiver.createTestProbe();
    seenBy(sender, receiver, inbox.ref()).tell("before");
    inbox.expectMessage(CEILING, "before");

    new ArterySockets().checkIncoming(receiver.system());

    receiver
        .system()
        .classicSystem()
        .actorSelection("/system/IO-TCP/selectors/*/*")
        .tell(new Identify(0), Adapter.toClassic(inbox.ref()));
    Option<Object> incoming = Option.empty();
    while (incoming.isEmpty()) {
      var actor =
          (ActorRefWithCell) inbox.expectMessageClass(ActorIdentity.class, CEILING).ref().get();
      incoming = actor.underlying().props().args().find(SocketChannel.class::isInstance);
    }
    assertThat(((SocketChannel) incoming.get()).socket().getKeepAlive()).isTrue();
  }

  private static List<Socket> sockets(ActorTestKit from, ActorTestKit to) {
    Address address = to.system().address();
    return new ArterySockets()
        .find(from.system(), Set.of(address))
        .getOrDefault(address, List.of());
  }

  private static boolean hasDrained(List<Socket> earlier, List<Socket> later) {
    return later.stream()
        .anyMatch(now -> earlier.stream().filter(now::equals).anyMatch(now::hasDrainedSince));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("release")
  @Tag("nodes")
  void clientWithoutAReplica_isServedAgain(boolean hasTls) throws IOException {
    int port = FreePorts.one();
    List<String> roster = List.of("n1@127.0.0.1:" + port);
    Certificates certificates = new Certificates(directory);
    String tls =
        """
        pekko.remote.artery.transport = tls-tcp
        pekko.remote.artery.ssl.ssl-engine-provider = "org.raftactors.cluster.internal.node.RemotingTls"
        """;
    ActorTestKit node =
        behindFirewall(
            port,
            NodeConfigs.of("n1", roster, directory, hasTls ? tls + certificates.issue("n1") : ""));
    ActorTestKit remote =
        behindFirewall(
            FreePorts.one(),
            ConfigFactory.parseString(hasTls ? tls + certificates.issue("web") : "")
                .withFallback(NodeConfigs.remote(roster, "remote")));
    done(RaftNode.get(node.system()).start(Tally.APPLICATION));
    var client = RaftRemote.get(remote.system()).client(Tally.APPLICATION.codecs());
    awaitWrite(client);

    firewalls.forEach(InboundFirewall::forget);

    awaitWrite(client);
  }

  @Test
  @Tag("release")
  @Tag("nodes")
  void group_servesAMemberWithoutAReplicaAgain() throws IOException {
    List<RaftGroup<String, String, String>> groups = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      ActorTestKit kit =
          behindFirewall(
              """
              pekko.actor.provider = cluster
              pekko.cluster { gossip-interval = 200ms, leader-actions-interval = 200ms }
              pekko.coordinated-shutdown.run-by-actor-system-terminate = off
              raft-actors.replication-link.enabled = off
              raft-actors.persistence.rocksdb.store.directory = "%s"
              """
                  .formatted(directory.resolve("member" + number)));
      Cluster cluster = Cluster.get(kit.system());
      cluster.manager().tell(Join.create(kits.get(0).system().address()));
      await().atMost(CEILING).until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
      groups.add(RaftGroup.of(kit.system(), "tallies", 2, Tally.APPLICATION));
    }
    kits.get(0).spawn(groups.get(0).replica(1));
    kits.get(1).spawn(groups.get(1).replica(2));
    awaitWrite(groups.get(2).client());

    firewalls.forEach(InboundFirewall::forget);

    awaitWrite(groups.get(2).client());
  }

  /** Each attempt is a new write, since an earlier write may wait in a dead connection. */
  private static void awaitWrite(RaftClient<String, String, String> client) {
    CompletableFuture<Boolean> committed = new CompletableFuture<>();
    await()
        .atMost(CEILING)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              var unused =
                  client
                      .propose("key", "visits")
                      .thenAccept(
                          outcome -> {
                            if (outcome instanceof ProposalResult.Committed) {
                              committed.complete(true);
                            }
                          });
              return committed.isDone();
            });
  }
}
