package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** This module's tests lack the artifact with the server. The examples test the server itself. */
class MissingServerTest {

  @Test
  void port_isRefused_withoutTheArtifact() throws Exception {
    var config =
        ConfigFactory.load(ConfigFactory.parseString("raft-actors.admin.server.port = 8558"));
    try (ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "test", config)) {
      assertThatThrownBy(() -> OperatorServer.startIfSet(system, null, new CompletableFuture<>()))
          .hasMessageStartingWith(
              "raft-actors.admin.server.port = 8558 needs the artifact raft-cluster-admin");
    }
  }
}
