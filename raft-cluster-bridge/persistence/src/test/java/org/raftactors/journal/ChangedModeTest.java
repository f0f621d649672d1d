package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.journal.internal.machine.JournalMachine;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A node in the wrong mode does not start, and changes nothing. */
@Tag("release")
@Tag("nodes")
class ChangedModeTest {

  private static final String MODE = "raft-actors.persistence.replicated.mode = ";
  private static final String KIND = "\nraft-actors.node.cluster-kind = ";

  @Test
  void nodeBeside_isRefused_whenItsJournalIsAlone() {
    try (JournalNodes one = JournalNodes.alone(1, "")) {
      await(new Entity(one.system(1), "a").persist("kept"));

      one.start(1, MODE + "beside");
      var machines = UnrecordedRows.factory(one.system(1), new JournalMachine());
      var named = List.of(RaftPersistence.application(one.system(1)), RaftLease.application());
      var main = RaftApplication.of(JournalMachine.CODECS, machines);
      assertThatThrownBy(() -> await(one.node(1).start(main, named)))
          .hasMessageContainingAll("cluster-kind", "journalalone", "journalbeside");
      assertThatThrownBy(() -> one.start(1, MODE + "beside" + KIND + "journalalone"))
          .hasStackTraceContaining("is beside, but must be alone");

      one.start(1);
      assertThat(Entity.recover(one.system(1), "a")).containsExactly("kept");
    }
  }

  @Test
  void nodeAlone_isRefused_whenItsClusterHasAnotherApplication() {
    try (JournalNodes one = JournalNodes.beside(1, KIND + "\"\"")) {
      await(new Entity(one.system(1), "a").persist("kept"));

      one.start(1, MODE + "alone" + KIND + "journalalone");

      ActorSystem<Void> mistaken = one.system(1);
      await(mistaken.getWhenTerminated());
      assertThat(CoordinatedShutdown.get(mistaken).getShutdownReason().orElseThrow())
          .asString()
          .contains("cluster-kind");
      one.start(1);
      assertThat(Entity.recover(one.system(1), "a")).containsExactly("kept");
    }
  }
}
