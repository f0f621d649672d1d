package org.raftactors.cluster.internal.support.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.support.monitoring.LastingProblems;

@Tag("long")
class NameWatchTest {

  private static final Duration CEILING = Duration.ofMinutes(3);

  /** The JDK refuses a name with a colon without asking a name server. */
  @Test
  void unresolvedHost_isALastingProblem_whileANodeHasIt() {
    ActorTestKit kit = ActorTestKit.create();
    try {
      List<RosterNode> nodes = new CopyOnWriteArrayList<>();
      nodes.add(new RosterNode(new NodeId("n2"), "no:name", 2551));
      LastingProblems problems = LastingProblems.get(kit.system());
      kit.spawn(NameWatch.create(() -> nodes));

      await().atMost(CEILING).until(() -> !problems.list(Optional.empty()).isEmpty());
      assertThat(problems.list(Optional.empty()).get(0).text()).contains("the host no:name");

      nodes.clear();
      await().atMost(CEILING).until(() -> problems.list(Optional.empty()).isEmpty());
    } finally {
      kit.shutdownTestKit();
    }
  }
}
