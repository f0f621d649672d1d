package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.cluster.fixtures.Tally.committed;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotResult;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.fixtures.RealCluster;

/** A codec that no longer reads the command of a ticket or timer does not block the partition. */
@Tag("release")
@Tag("nodes")
class OldDeferredCommandsTest {
  private static final String SETTINGS = "raft-actors.node.partitions = 1";

  @TempDir private Path directory = Path.of("");

  private final List<String> applied = new CopyOnWriteArrayList<>();

  private volatile boolean upgraded;

  private final RaftApplication<String, String, String> application =
      RaftApplication.of(
          new Codecs<>(new Commands(), PlainCodecs.TEXT, PlainCodecs.TEXT),
          partition -> new Recorder());

  private final class Commands implements Codec<String> {
    @Override
    public byte[] encode(String value) {
      return PlainCodecs.TEXT.encode(value);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      String command = PlainCodecs.TEXT.decode(bytes, offset, length);
      if (command.startsWith("old") && upgraded && !isTakenIn()) {
        throw new IllegalArgumentException("version 1 is not read any more");
      }
      return command;
    }
  }

  /** A timer that is due at once must get past the checks that come before it is stored. */
  private static boolean isTakenIn() {
    return StackWalker.getInstance()
        .walk(
            calls -> calls.anyMatch(call -> call.getClassName().matches(".*(ReadBack|Intake).*")));
  }

  private final class Recorder implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      applied.add(command);
      return command;
    }

    @Override
    public String query(String query) {
      return query;
    }

    @Override
    public SnapshotView snapshot() {
      return out -> {};
    }

    @Override
    public void restore(SnapshotReader in) {}
  }

  private static void awaitUnreadable(RaftNode node, long timers) {
    await()
        .atMost(LONG)
        .until(
            () ->
                done(node.cluster().explain()).findings().stream()
                    .filter(finding -> finding.code().equals("timers-unreadable"))
                    .mapToLong(finding -> finding.figures().getOrDefault("timers", 0L))
                    .sum(),
            count -> count == timers);
  }

  @Test
  void oldCommands_stayPending_untilACodecReadsThem() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode node = cluster.up("n1", application, SETTINGS).node();
      RaftClient<String, String, String> client = cluster.get("n1").client();
      Ticket ticket = committed(client.prepare("a", "old ticket", Duration.ofDays(30), LONG));
      upgraded = true;
      committed(client.setTimer("a", "kept", Instant.EPOCH, "old timer", LONG));
      committed(client.setTimer("a", "cancelled", Instant.EPOCH, "old and cancelled", LONG));
      committed(client.setTimer("a", "later", Instant.EPOCH, "new timer", LONG));

      await().atMost(LONG).until(() -> applied.contains("new timer"));
      awaitUnreadable(node, 2);
      committed(client.cancelTimer("a", "cancelled", LONG));
      awaitUnreadable(node, 1);
      assertThat(done(client.commit(ticket, LONG))).isInstanceOf(ProposalResult.Rejected.class);
      committed(client.propose("b", "new write", LONG));
      assertThat(done(node.takeSnapshot(new PartitionId(1), LONG)))
          .isInstanceOf(SnapshotResult.Taken.class);

      cluster.down("n1");
      upgraded = false;
      committed(cluster.up("n1", application, SETTINGS).client().commit(ticket, LONG));
      await().atMost(LONG).until(() -> applied.contains("old timer"));
      assertThat(applied)
          .containsExactlyInAnyOrder("new timer", "new write", "old ticket", "old timer");
    }
  }
}
