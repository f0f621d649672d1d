package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Poll;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Polled;
import org.raftactors.cluster.nodesim.machine.Machine;

/** A node of release 0.2.0 plans the balancing, and knows nothing of a preferred zone. */
@Tag("long")
class OlderPlannerTest {

  private static final int SERIALIZER = 817267;

  /** Release 0.2.0 has written these bytes. */
  private static final String POLL =
      "bf6864657461696c6564f5677265706c79546f7570656b6b6f3a2f2f772f646561644c657474657273ff";

  private static final String POLLED =
      "bf667265706f7274bf646e6f6465bf6576616c75656161ff666e756d6265720165636f756e7402646c6f616403686d65617375726564f5676d6f7661626c6580ffff";

  private static <T> T read(ActorSystem<?> system, Class<T> type, String hex) {
    return type.cast(
        SerializationExtension.get(system)
            .deserialize(HexFormat.of().parseHex(hex), SERIALIZER, type.getName())
            .get());
  }

  private static Polled pollAsBefore(SteeredCluster cluster, Machine machine) {
    ActorSystem<?> system = machine.process().system();
    return cluster.ask(
        machine,
        node -> {
          Poll old = read(system, Poll.class, POLL);
          ActorRef<Poll> agent =
              ActorRefResolver.get(system)
                  .resolveActorRef(system.address() + "/system/raft-balance");
          return DirectAsk.<Poll, Polled>stage(
              agent,
              replyTo -> new Poll(old.detailed(), replyTo, old.briefing()),
              Duration.ofSeconds(1),
              system);
        });
  }

  @Test
  void onlyNodesWithoutAPreferredZone_takePart() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      cluster.node(1).settings().put("raft-actors.leader-balancing.preferred-zone", "z1");
      cluster.start();
      assertThat(pollAsBefore(cluster, cluster.node(1)).report()).isEmpty();
      assertThat(pollAsBefore(cluster, cluster.node(2)).report()).isPresent();
      assertThat(read(cluster.node(1).process().system(), Polled.class, POLLED).report())
          .hasValueSatisfying(report -> assertThat(report.traits()).isEmpty());
    }
  }
}
