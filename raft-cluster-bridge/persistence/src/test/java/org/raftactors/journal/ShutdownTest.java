package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;

/** An application persists in every phase of its shutdown, as it can with a database. */
@Tag("release")
@Tag("nodes")
class ShutdownTest {

  private static final String PATIENT =
      """
      pekko.coordinated-shutdown { default-phase-timeout = 60s, phases.raft-stop.timeout = 90s }
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = 60s
      """;
  private static final String LAST = "before-actor-system-terminate";
  private static final List<String> PHASES =
      List.of(
          "before-service-unbind",
          "before-cluster-shutdown",
          "cluster-exiting-done",
          "cluster-shutdown",
          LAST);
  private static final CompletionStage<Done> NOW = CompletableFuture.completedStage(Done.done());

  private final List<CompletableFuture<List<Object>>> writes = new ArrayList<>();

  @Test
  void clientAndSingleNode_persistInEveryPhase() {
    try (JournalNodes nodes = JournalNodes.alone(1, PATIENT)) {
      for (ActorSystem<Void> system : List.of(nodes.client(""), nodes.system(1))) {
        PHASES.forEach(phase -> persistIn(system, phase, NOW));
        await(shutDown(system));
      }
      assertWritten();
    }
  }

  @Test
  void phaseOfTheApplication_persists_whenItReplacesThePhaseOfTheNode() {
    String phases =
        """
        pekko.coordinated-shutdown.phases {
          flush.depends-on = [before-actor-system-terminate]
          actor-system-terminate.depends-on = [flush]
        }
        """;
    try (JournalNodes nodes = JournalNodes.alone(1, PATIENT + phases)) {
      persistIn(nodes.system(1), "flush", NOW);
      nodes.stop(1);
      assertWritten();
    }
  }

  @Test
  void phasesOfTheApplication_persist_whenTheyStandBesideThePhaseOfTheNode() {
    // Pekko orders independent phases by the hash codes of their names.
    List<String> names = List.of("flush", "close-books", "drain", "last-writes");
    StringBuilder phases = new StringBuilder("pekko.coordinated-shutdown.phases {\n");
    names.forEach(name -> phases.append("%s.depends-on = [%s]\n".formatted(name, LAST)));
    phases.append("actor-system-terminate.depends-on = %s [raft-stop] }".formatted(names));
    try (JournalNodes nodes = JournalNodes.alone(1, PATIENT + phases)) {
      names.forEach(name -> persistIn(nodes.system(1), name, NOW));
      nodes.stop(1);
      assertWritten();
    }
  }

  @Test
  void slowestMember_persists_whenAllMembersStopTogether() {
    try (JournalNodes nodes = JournalNodes.alone(3, PATIENT)) {
      var client = nodes.client("pekko.actor.provider = cluster");
      var all = List.of(nodes.system(1), nodes.system(2), nodes.system(3), client);
      all.forEach(each -> Cluster.get(each).join(nodes.system(1).address()));
      Awaitility.await()
          .atMost(JournalNodes.PATIENCE)
          .until(
              () -> all.stream().allMatch(each -> Cluster.get(each).state().members().size() == 4));

      // Each member writes only after the member before it has finished its last task.
      CompletionStage<?> earlier = NOW;
      for (ActorSystem<Void> member : all) {
        for (int i = 0; i < 20; i++) {
          earlier = persistIn(member, LAST, earlier);
        }
      }
      all.stream().map(ShutdownTest::shutDown).toList().forEach(JournalNodes::await);

      assertWritten();
    }
  }

  private CompletionStage<?> persistIn(
      ActorSystem<Void> system, String phase, CompletionStage<?> after) {
    var written = new CompletableFuture<List<Object>>();
    String id = phase + writes.size();
    writes.add(written);
    CoordinatedShutdown.get(system)
        .addTask(
            phase,
            id,
            () ->
                after
                    .thenCompose(due -> new Entity(system, id).persist("closed"))
                    .exceptionally(failure -> List.of(id, failure))
                    .thenApply(written::complete)
                    .thenApply(completed -> Done.done()));
    return written;
  }

  private void assertWritten() {
    assertThat(writes).allSatisfy(each -> assertThat(each).isCompletedWithValue(List.of("closed")));
  }

  private static CompletionStage<Done> shutDown(ActorSystem<Void> system) {
    var unused = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
    return system.getWhenTerminated();
  }
}
