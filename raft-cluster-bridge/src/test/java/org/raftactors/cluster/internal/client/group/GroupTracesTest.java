package org.raftactors.cluster.internal.client.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;

/** When the client of a group sends traces. */
class GroupTracesTest {

  private static final Duration CEILING = Duration.ofMinutes(3);

  private final ActorTestKit kit = ActorTestKit.create();
  private final Groups.Shared group = Groups.get(kit.system()).named("shop", 1);

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void client_sendsNoTrace_whileAReplicaHasNotOfferedToTakeThem() {
    GroupDirectory directory = group.directory();
    ReplicaId id = new ReplicaId(1);
    var replica = kit.<RaftPartition.Command>createTestProbe().getRef();

    kit.system().receptionist().tell(Receptionist.register(directory.key(id), replica));
    await().atMost(CEILING).until(() -> directory.lookup().find(id).isPresent());
    assertThat(directory.takesTraces()).isFalse();

    kit.system().receptionist().tell(Receptionist.register(directory.keyOfTraces(), replica));
    await().atMost(CEILING).until(directory::takesTraces);
  }
}
