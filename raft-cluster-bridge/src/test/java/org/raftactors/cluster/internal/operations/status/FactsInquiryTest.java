package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

class FactsInquiryTest {

  @TempDir Path directory;

  /**
   * Without remoting, questions to others are dead letters, as those are that remoting gives up.
   */
  @Test
  void deadLetter_isNoSignOfLife() {
    NodeSettings settings =
        NodeSettings.read(
            NodeConfigs.of("n1", List.of("n1@127.0.0.1:1", "n2@127.0.0.1:2"), directory));
    NodeState state = new NodeState(settings, ProcessEnvironment.real());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "local");
    try {
      Addresses addresses = new Addresses(system, settings.roster());

      assertThat(
              new FactsInquiry(
                      system, state, addresses, state.map().nodes().get(1), Optional.empty())
                  .ask()
                  .join()
                  .kind())
          .isEqualTo(NodeAnswer.Kind.SILENT);
    } finally {
      ActorTestKit.shutdown(system);
    }
  }
}
