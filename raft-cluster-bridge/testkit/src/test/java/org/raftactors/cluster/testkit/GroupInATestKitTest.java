package org.raftactors.cluster.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftRequest;

/** Three replicas in an {@link ActorTestKit}, as {@code src-docs/plain-actors.md} shows them. */
@Tag("long")
class GroupInATestKitTest {

  // #group
  @Test
  void threeReplicas_commitAWrite(@TempDir Path data) {
    var settings = Map.of("raft-actors.persistence.rocksdb.store.directory", data.toString());
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseMap(settings));
    var group = RaftGroup.of(kit.system(), "notes", 3, Notes.APPLICATION);
    for (int number = 1; number <= 3; number++) {
      kit.spawn(group.replica(number));
    }
    TestProbe<ProposalResult<String>> probe = kit.createTestProbe();
    group.client().ref(Duration.ofMinutes(1)).tell(RaftRequest.write("list:milk", probe.ref()));
    assertThat(probe.receiveMessage(Duration.ofMinutes(2))).isInstanceOf(Committed.class);
    kit.shutdownTestKit();
  }
  // #group
}
