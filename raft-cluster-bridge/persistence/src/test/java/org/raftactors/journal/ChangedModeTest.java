package org.raftactors.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.journal.testing.JournalNodes.PATIENCE;
import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.journal.machine.JournalMachine;
import org.raftactors.journal.testing.Entity;
import org.raftactors.journal.testing.JournalNodes;
import org.raftactors.state.StateStore;

/** The way back that the manual gives for a node that was started in the wrong mode. */
@Tag("long")
class ChangedModeTest {

  @Test
  void journal_returns_whenTheEmptyJournalOfTheOtherModeIsRemoved() {
    try (JournalNodes one = JournalNodes.alone(1, "")) {
      await(new Entity(one.system(1), "a").persist("kept"));

      one.start(1, "raft-actors.persistence.replicated.mode = beside");
      var machines = StateStore.get(one.system(1)).factory(new JournalMachine());
      var named = List.of(RaftPersistence.application(one.system(1)), RaftLease.application());
      await(one.node(1).start(RaftApplication.of(JournalMachine.CODECS, machines), named));
      assertThat(Entity.recover(one.system(1), "a")).isEmpty();

      one.start(1);
      assertThatThrownBy(() -> Entity.recover(one.system(1), "a"))
          .hasMessageContaining("If the mode of the nodes was changed");
      var partitions = one.node(1).cluster().partitions();
      var eventually = Awaitility.await().atMost(PATIENCE).ignoreExceptions();
      eventually.untilAsserted(
          () ->
              await(
                  partitions
                      .remove("raft-actors.app/pekko-journal")
                      .thenCompose(partitions::whenDone)));

      eventually.untilAsserted(
          () -> assertThat(Entity.recover(one.system(1), "a")).containsExactly("kept"));
    }
  }
}
