package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/** Sends exactly-once entries to a {@link TestPartition}, one by one and as they are written. */
public final class ExactlyOnceClient {
  public static final long HOUR = 3_600_000;

  private final TestSystem kit;
  private final TestPartition partition;

  public ExactlyOnceClient(TestSystem kit, TestPartition partition) {
    this.kit = kit;
    this.partition = partition;
  }

  /** Settings with snapshots in real files, behind which the log keeps so many entries. */
  public static String settings(Path snapshots, int keptEntries) {
    return """
    raft-actors.partition {
      snapshot-store = "org.raftactors.snapshot.LocalSnapshotStore$Factory"
      snapshot-directory = "%s"
      snapshots-kept = 1
      log-kept-entries = %d
      log-kept-bytes = %d
          log-kept-for-followers-bytes = %<d
    }
    """
        .formatted(snapshots, keptEntries, keptEntries == 1 ? 1 : 1 << 20);
  }

  public static Body body(String command) {
    return Body.of(Command.of(command.getBytes(UTF_8)));
  }

  /** The result, or the kind of an outcome without one. */
  public static String text(Outcome outcome) {
    byte[] result = outcome.result();
    return result == null ? outcome.kind().name() : new String(result, UTF_8);
  }

  /** Sends one message to the leader, once. */
  List<ProposalResult<byte[]>> offer(byte[]... requests) {
    TestProbe<ExactlyOnceResult> probe = kit.createTestProbe();
    List<Payload> payloads = Arrays.stream(requests).map(Payload::of).toList();
    partition.ref(partition.awaitLeader()).tell(new ProposeExactlyOnce(7, payloads, probe.ref()));
    Map<Integer, ProposalResult<byte[]>> results = new TreeMap<>();
    while (results.size() < requests.length) {
      ExactlyOnceResult some = probe.receiveMessage(TestPartition.CEILING);
      for (int i = 0; i < some.results().size(); i++) {
        assertThat(results.put(some.first() + i, some.results().get(i))).isNull();
      }
    }
    return List.copyOf(results.values());
  }

  /** Sends copies until one is committed. */
  public Outcome send(ExactlyOnceEntry entry) {
    AtomicReference<Outcome> outcome = new AtomicReference<>();
    TestPartition.await(
        () -> {
          if (offer(entry.encode()).get(0) instanceof ProposalResult.Committed<byte[]> committed) {
            outcome.set(Outcome.decode(committed.result()));
          }
          return outcome.get() != null;
        });
    return Objects.requireNonNull(outcome.get());
  }

  public LaneId open() {
    return new LaneId(1, send(new Open(HOUR)).index());
  }

  /** Takes snapshots until the log has durably shrunk: a new leader keeps it for the absent. */
  public void compact(ReplicaId id) {
    long before = base(id);
    TestProbe<SnapshotResult> probe = kit.createTestProbe();
    TestPartition.await(
        () -> {
          partition.ref(id).tell(TakeSnapshot.upToDate(probe.ref()));
          probe.receiveMessage(TestPartition.CEILING);
          idle();
          return base(id) > before;
        });
  }

  /** Commits an entry that has no effect. */
  public void idle() {
    send(new Close(new LaneId(9, 9)));
  }

  private long base(ReplicaId id) {
    return partition.events(id).stream()
        .mapToLong(event -> event.base().position().index())
        .max()
        .orElse(0);
  }

  public void awaitState(ReplicaId id, String expected) {
    AtomicReference<String> state = new AtomicReference<>();
    TestPartition.await(
        () -> {
          if (partition.read(id, ReadLevel.LINEARIZABLE)
              instanceof ReadResult.Answered<String> read) {
            state.set(read.result());
            return read.result().length() >= expected.length();
          }
          return false;
        });
    assertThat(state).hasValue(expected);
  }

  void lead(ReplicaId id) {
    TestPartition.await(
        () -> {
          ReplicaId leader = partition.awaitLeader();
          partition
              .ref(leader)
              .tell(new TransferLeadership(Optional.of(id), kit.system().ignoreRef()));
          return leader.equals(id);
        });
  }
}
