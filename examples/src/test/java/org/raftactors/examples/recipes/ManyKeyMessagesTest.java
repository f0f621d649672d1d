package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.SharingMachine;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.store.UnrecordedRows;

/** Large backlogs of messages. With {@code -Dmessages.senders=20}, there are 200,000 pairs. */
@Tag("release")
@Tag("nodes")
class ManyKeyMessagesTest {

  private final AtomicLong received = new AtomicLong();

  /**
   * Runs {@code KEY fan COUNT}, {@code KEY large TARGET...}, {@code KEY fail} and {@code KEY take}.
   */
  private final class Fan implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", -1);
      Rows rows = state.of(words[0]);
      if (words[1].equals("fan")) {
        for (int i = 0; i < Integer.parseInt(words[2]); i++) {
          rows.send(words[0] + "/" + i, words[0] + "/" + i + " take x");
        }
      } else if (words[1].equals("large")) {
        for (int i = 2; i < words.length; i++) {
          rows.send(words[i], words[i] + " take " + "p".repeat(60_000));
        }
      } else if (words[1].equals("fail")) {
        throw new IllegalStateException("this command stops its partition");
      } else {
        rows.put("taken", PlainCodecs.TEXT, "yes");
        received.incrementAndGet();
      }
      return "";
    }

    @Override
    public String query(String key, DiskState state) {
      return "";
    }
  }

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    return RaftApplication.of(
        Notes.CODECS, UnrecordedRows.factory(system, new SharingMachine<>(new Fan())));
  }

  private static long liveHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @Test
  void manyPairs_areDeliveredOnceAndAudited() {
    int partitions = 16;
    int senders = Integer.getInteger("messages.senders", 2);
    try (TestCluster cluster =
        TestCluster.builderPerSystem(this::application)
            .nodes(1)
            .timeout(Duration.ofSeconds(100))
            .settings("raft-actors.node.partitions = " + partitions)
            .start()) {
      NodeId node = cluster.nodes().get(0);
      var client = cluster.client(node, application(cluster.system(node)));
      KeySpace keys = new KeySpace(partitions);
      for (int i = 0, sent = 0; sent < senders; i++) {
        if (keys.initialPartition(keys.position("s" + i)).value() == 1) {
          sent++;
          cluster
              .await(client.proposeOnce("s" + i + " fan 10000", RequestId.of("" + i, "")))
              .resultOrThrow();
        }
      }
      await()
          .atMost(Duration.ofMinutes(5))
          .untilAsserted(
              () -> {
                assertThat(received.get()).isEqualTo(10_000L * senders);
                assertThat(Posts.get(cluster.system(node)).backlog().messages()).isZero();
              });
      assertThat(cluster.await(cluster.node(node).cluster().auditPairs())).isEmpty();
    }
  }

  @Test
  void messagesForPartitionsThatAreDown_stayOffTheHeap() {
    int partitions = 128;
    try (TestCluster cluster =
        TestCluster.builderPerSystem(this::application)
            .nodes(1)
            .settings("raft-actors.node.partitions = " + partitions)
            .start()) {
      KeySpace keys = new KeySpace(partitions);
      Map<Long, String> keyOf = new TreeMap<>();
      for (int i = 0; keyOf.size() < partitions; i++) {
        keyOf.putIfAbsent(keys.initialPartition(keys.position("k" + i)).value(), "k" + i);
      }
      NodeId here = cluster.nodes().get(0);
      List<String> senders = List.copyOf(keyOf.values()).subList(0, 16);
      List<String> targets = List.copyOf(keyOf.values()).subList(partitions / 2, partitions);
      var client = cluster.client(here, application(cluster.system(here)));
      cluster.await(client.proposeOnce(senders.get(0) + " fan 1", RequestId.of("first", "")));
      await().atMost(Duration.ofMinutes(5)).until(() -> received.get() == 1);
      targets.stream().map(key -> client.propose(key + " fail")).toList().forEach(cluster::await);
      long before = liveHeap();

      for (String sender : senders) {
        for (int i = 0; i < targets.size(); i += 8) {
          List<String> some = targets.subList(i, Math.min(i + 8, targets.size()));
          String command = sender + " large " + String.join(" ", some);
          cluster.await(client.proposeOnce(command, RequestId.of(sender + i, ""))).resultOrThrow();
        }
      }

      await()
          .atMost(Duration.ofMinutes(2))
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> assertThat(liveHeap() - before).isLessThan(24 << 20));
    }
  }
}
