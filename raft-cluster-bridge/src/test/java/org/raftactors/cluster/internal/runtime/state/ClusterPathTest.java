package org.raftactors.cluster.internal.runtime.state;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;

/** The path that names a cluster and a node, over real remoting. */
class ClusterPathTest {

  private static final NodeId NODE = new NodeId("n1");
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Config REMOTING =
      ConfigFactory.parseString(
          """
          pekko.actor.provider = remote
          pekko.remote.warn-about-direct-use = off
          pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
          """);

  private final ActorTestKit node = ActorTestKit.create("paths", REMOTING);
  private final ActorTestKit sender = ActorTestKit.create("paths", REMOTING);
  private final TestProbe<String> events = node.createTestProbe();

  @AfterEach
  void terminate() {
    sender.shutdownTestKit();
    node.shutdownTestKit();
  }

  @Test
  void replica_isReached_afterItWasSpawnedAgainUnderItsName() {
    ClusterPath.open(node.system(), "c", NODE);
    var unused = node.system().systemActorOf(host(), Addresses.NODE, Props.empty());
    String path = ClusterPath.of("c", NODE) + "/" + Addresses.NODE + "/p-1";
    ActorRef<String> replica =
        ActorRefResolver.get(sender.system()).resolveActorRef(node.system().address() + path);
    events.expectMessage(LONG, "spawned");
    replica.tell("stop");
    events.expectMessage(LONG, "spawned");

    replica.tell("hello");

    events.expectMessage(LONG, "hello");
  }

  /** Spawns a replica, and spawns it again whenever it has stopped. */
  private Behavior<String> host() {
    return Behaviors.setup(
        context -> {
          context.watchWith(context.spawn(replica(), "p-1"), "stopped");
          events.ref().tell("spawned");
          return Behaviors.receiveMessage(any -> host());
        });
  }

  private Behavior<String> replica() {
    return Behaviors.receiveMessage(
        message -> {
          if (message.equals("stop")) {
            return Behaviors.stopped();
          }
          events.ref().tell(message);
          return Behaviors.same();
        });
  }
}
