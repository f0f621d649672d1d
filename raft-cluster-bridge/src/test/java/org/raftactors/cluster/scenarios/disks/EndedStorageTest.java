package org.raftactors.cluster.scenarios.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.granted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;

/** All storage of a replica that has ended is deleted, and no later start deletes it again. */
@Tag("release")
@Tag("nodes")
class EndedStorageTest {
  private static final PartitionId SOURCE = new PartitionId(2);

  @TempDir private Path directory = Path.of("");

  private final List<PartitionId> discarded = new CopyOnWriteArrayList<>();
  private final Set<PartitionId> refused = ConcurrentHashMap.newKeySet();
  private volatile boolean refusing;

  private final RaftApplication<String, String, String> application =
      RaftApplication.of(
          Register.APPLICATION.codecs(),
          new StateMachineFactory<String, String, String>() {
            @Override
            public StateMachine<String, String, String> create(PartitionId partition) {
              return new Register();
            }

            @Override
            public void discard(PartitionId partition) {
              if (refusing) {
                refused.add(partition);
                throw new scala.NotImplementedError();
              }
              discarded.add(partition);
            }
          });

  private ClusterPartitions start(RealCluster cluster) {
    RaftNode node = cluster.up("n1", application).node();
    cluster.awaitReady();
    cluster.awaitIntroduced();
    return node.cluster().partitions();
  }

  private static PartitionId createAndRemove(ClusterPartitions partitions, String name) {
    PartitionChange made = done(partitions.create(name));
    done(partitions.whenDone(granted(() -> partitions.remove(name))));
    return ((PartitionChange.Done) made).partition();
  }

  private List<Path> files(String glob) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(directory.getFileSystem().getPathMatcher("glob:" + glob)::matches).toList();
    }
  }

  private void awaitListed(int count) {
    await()
        .atMost(LONG)
        .ignoreExceptions() // files come and go while they are listed
        .until(() -> Files.readAllLines(files("**/ended-replicas").get(0)).size() >= count);
  }

  @Test
  void storage_isDiscardedOnce_despiteAFailureAndRestarts() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      ClusterPartitions first = start(cluster);
      PartitionId tenant = createAndRemove(first, "tenant");
      awaitListed(1);
      assertThat(discarded).containsExactly(tenant);

      refusing = true;
      done(first.whenDone(granted(() -> first.merge(new PartitionId(1), SOURCE))));
      await().atMost(LONG).until(() -> refused.contains(SOURCE));
      cluster.down("n1");
      refusing = false;
      start(cluster);
      awaitListed(2);
      cluster.down("n1");

      // The lowest id is deleted first, so any repeated deletion would come before this one.
      PartitionId later = createAndRemove(start(cluster), "later");
      await().atMost(LONG).until(() -> discarded.contains(later));
      cluster.down("n1");
      assertThat(discarded).containsExactly(tenant, SOURCE, later);
      assertThat(files("**/snapshots/*/*"))
          .map(folder -> new PartitionId(Long.parseLong(String.valueOf(folder.getFileName()))))
          .contains(new PartitionId(1))
          .doesNotContain(tenant, SOURCE, later);
    }
  }
}
