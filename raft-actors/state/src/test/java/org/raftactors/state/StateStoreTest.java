package org.raftactors.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.StateMachine;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.internal.store.UnrecordedRows;

@Tag("long")
class StateStoreTest {

  private static final String DIRECTORY = "raft-actors.persistence.rocksdb.store.directory";
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final ReplicaId SELF = new ReplicaId(1);
  private static final ReplicaContext REPLICA =
      ReplicaContext.of(new ReplicaSpec("c", PARTITION, SELF, List.of(SELF)), new KeySpace(1));

  @TempDir Path directory;

  @Test
  void storeOfASystem_isFlushedAndClosedWithThatSystem() throws Exception {
    ActorSystem first = system("");
    try {
      StateStore store = StateStore.get(first);
      assertThat(StateStore.get(Adapter.toTyped(first))).isSameAs(store);
      assertThat(directory).isEmptyDirectory();
      store.close();
      StateMachine<String, String, String> machine =
          UnrecordedRows.factory(first, new Echo()).create(REPLICA);
      machine.endBatch(7);
      machine.close();
      assertThat(Monitor.get(Adapter.toTyped(first)).stateStore().orElseThrow().directory())
          .isEqualTo(directory.resolve("state").toString());
    } finally {
      terminate(first);
    }

    ActorSystem second = system("");
    try {
      var machine = UnrecordedRows.factory(second, new Echo()).create(REPLICA);
      long index = machine.durableIndex();
      machine.close();
      assertThat(index).isEqualTo(7);
    } finally {
      terminate(second);
    }
  }

  @ParameterizedTest
  @CsvSource({"'', 7", "raft-actors.node.node-id = n1, 0"})
  void rowsOfAnotherClusterId_areDeletedOnlyOnANode(String setting, long kept) throws Exception {
    ReplicaContext other =
        ReplicaContext.of(new ReplicaSpec("d", PARTITION, SELF, List.of(SELF)), new KeySpace(1));
    List<Long> found = new ArrayList<>();
    for (ReplicaContext replica : List.of(REPLICA, other, REPLICA)) {
      ActorSystem system = system(setting);
      try {
        var machine = UnrecordedRows.factory(system, new Echo()).create(replica);
        found.add(machine.durableIndex());
        machine.endBatch(machine.durableIndex() + 7);
        machine.close();
      } finally {
        terminate(system);
      }
    }

    assertThat(found).containsExactly(0L, 0L, kept);
  }

  @Test
  void temporaryStore_beginsEmptyEachTimeAndLeavesNoFile() throws Exception {
    try (StateStore store = StateStore.temporary(directory)) {
      for (int i = 0; i < 2; i++) {
        StateMachine<String, String, String> machine = store.recording(new Echo()).create(REPLICA);
        assertThat(machine.durableIndex()).isZero();
        machine.endBatch(7);
        machine.close();
      }
      assertThat(directory).isNotEmptyDirectory();
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void temporaryStore_refusesAPartitionWithoutItsKeySpace() {
    try (StateStore store = StateStore.temporary(directory)) {
      var factory = store.recording(new Echo());

      assertThatThrownBy(() -> factory.create(PARTITION)).hasMessageContaining("ReplicaContext");
      assertThatThrownBy(() -> factory.createTemporary(PARTITION))
          .hasMessageContaining("ReplicaContext");
    }
  }

  @Test
  void temporaryStore_usesTheKeySpaceOfEachReplica() throws Exception {
    try (StateStore store = StateStore.temporary(directory)) {
      for (KeySpace keys : List.of(new KeySpace(2), new KeySpace(3))) {
        var machine = store.recording(new Echo()).create(ReplicaContext.of(REPLICA.spec(), keys));
        assertThatCode(() -> machine.split(new KeyRange(keys, 1, 2)).close())
            .doesNotThrowAnyException();
        machine.close();
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "raft-actors.state.cache-size = big|cache-size = big must be a size from 8 MiB",
        "raft-actors.state.cache-size = 64MiB|must be at least four times",
        "raft-actors.state.write-buffer-size = 1|write-buffer-size = 1 must be a size from 1 MiB",
        "raft-actors.state.cache = 1GiB|raft-actors.state.cache is no setting",
        DIRECTORY + " = \" \"|store.directory is not set"
      })
  void wrongSetting_isNamed(String setting, String message) throws Exception {
    ActorSystem system = system(setting);
    try {
      assertThatThrownBy(() -> StateStore.get(system))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(message);
    } finally {
      terminate(system);
    }
  }

  private ActorSystem system(String settings) {
    return ActorSystem.create(
        "state",
        ConfigFactory.load(
            ConfigFactory.parseString(settings)
                .withFallback(ConfigFactory.parseMap(Map.of(DIRECTORY, directory.toString())))));
  }

  private static void terminate(ActorSystem system) throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
  }
}
