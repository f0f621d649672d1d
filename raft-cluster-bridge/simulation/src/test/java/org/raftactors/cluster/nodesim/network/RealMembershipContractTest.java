package org.raftactors.cluster.nodesim.network;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.internal.support.formation.Membership;

/** Holds Pekko Cluster to the contract, with the settings of a node but shorter intervals. */
@Tag("release")
@Tag("planted")
class RealMembershipContractTest extends MembershipContract {

  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          pekko {
            loglevel = ERROR
            remote.artery.canonical.hostname = "127.0.0.1"
            cluster {
              gossip-interval = 250ms
              leader-actions-interval = 250ms
              unreachable-nodes-reaper-interval = 250ms
              retry-unsuccessful-join-after = 2s
              jmx.enabled = off
            }
            coordinated-shutdown {
              # Terminating the actor system then resembles a kill: the member does not leave.
              run-by-actor-system-terminate = off
              run-by-jvm-shutdown-hook = off
              reason-overrides {
                "org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$".exit-jvm = off
              }
            }
          }
          """);

  private final List<Integer> ports =
      Ports.roster("a", "b", "c").stream()
          .map(entry -> Integer.valueOf(entry.substring(entry.indexOf(':') + 1)))
          .sorted()
          .toList();
  private final List<ActorSystem<?>> systems = new ArrayList<>();

  @AfterEach
  void terminateSystems() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(this::terminate);
  }

  @Override
  Peer start(int place, Map<String, String> settings) {
    Config config =
        ConfigFactory.parseMap(Map.of("pekko.remote.artery.canonical.port", ports.get(place)))
            .withFallback(ConfigFactory.parseMap(settings))
            .withFallback(SETTINGS)
            .withFallback(RaftNode.defaults());
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "contract", ConfigFactory.load(config));
    systems.add(system);
    Membership membership = Membership.of(system);
    return new Peer(
        membership.selfMember().uniqueAddress(), membership, system, () -> terminate(system));
  }

  @Override
  Address address(int place) {
    return new Address("pekko", "contract", "127.0.0.1", ports.get(place));
  }

  /** Artery announces its end, and the others then quarantine it as one that has left in order. */
  @Override
  void silence(Peer peer) {
    Cut.off(peer.system(), ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  private void terminate(ActorSystem<?> system) {
    system.terminate();
    await("the system ends", system.getWhenTerminated().toCompletableFuture()::isDone);
  }

  @Override
  void await(String what, BooleanSupplier condition) {
    Awaitility.await(what).atMost(Duration.ofSeconds(60)).until(condition::getAsBoolean);
  }
}
