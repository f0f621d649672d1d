package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.LogStore;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotSettings;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.Token;
import org.raftactors.backup.BackupContents;
import org.raftactors.backup.BackupFile;
import org.raftactors.backup.BackupSource;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.core.CoreSettings;
import org.raftactors.core.Role;
import org.raftactors.core.SavedSnapshot;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.snapshot.SnapshotStore;
import org.raftactors.snapshot.SnapshotStoreFactory;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.Operation;
import org.raftactors.testkit.StateMachineSimulation;
import org.raftactors.testkit.linearizability.SequentialModel;

/**
 * A program as users of release 0.1.0 have written it: each interface that they implement, and the
 * records that they make. It is compiled and never changed; if it does not compile, a release would
 * break its users.
 */
final class ReleasedProgram {

  private static final Codec<String> TEXT =
      new Codec<>() {
        @Override
        public byte[] encode(String value) {
          return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String decode(byte[] bytes, int offset, int length) {
          return new String(bytes, offset, length, StandardCharsets.UTF_8);
        }
      };

  static final Codecs<String, String, String> CODECS = new Codecs<>(TEXT, TEXT, TEXT);

  static final RaftApplication<String, String, String> APPLICATION =
      new RaftApplication<>(CODECS, partition -> new Last());

  static final LogStore LOG_STORE = failure -> failure instanceof IOException;

  private ReleasedProgram() {}

  /** A state machine without any of the methods that have a default. */
  static final class Last implements StateMachine<String, String, String> {
    private String last = "";

    @Override
    public String apply(ApplyContext context, String command) {
      last = context.index() + " " + context.term() + " " + context.timestamp() + command;
      return last;
    }

    @Override
    public String query(String query) {
      return last;
    }

    @Override
    public SnapshotView snapshot() {
      byte[] state = TEXT.encode(last);
      return new SnapshotView() {
        @Override
        public void writeTo(OutputStream out) throws IOException {
          out.write(state);
        }
      };
    }

    @Override
    public void restore(SnapshotReader snapshot) throws IOException {
      last = new String(snapshot.state().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The context of a unit test. */
  record Context(long index, long term, Instant timestamp, RandomGenerator random)
      implements ApplyContext {}

  /** The snapshot of a unit test. */
  record Snapshot(long index, long term, InputStream state) implements SnapshotReader {}

  /** Snapshots in some store of the user's. */
  static final class Store implements SnapshotStore {

    /** Named in {@code snapshot-store}. */
    static final class Factory implements SnapshotStoreFactory {
      @Override
      public SnapshotStore open(ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec)
          throws IOException {
        return new Store();
      }
    }

    @Override
    public List<String> names() throws IOException {
      return List.of();
    }

    @Override
    public List<String> drafts() throws IOException {
      return List.of();
    }

    @Override
    public Content open(String name) throws IOException {
      return new Empty();
    }

    @Override
    public Draft draft(String name) throws IOException {
      return new Empty();
    }

    @Override
    public void delete(String name) throws IOException {}

    @Override
    public void deleteDraft(String name) throws IOException {}
  }

  private static final class Empty implements SnapshotStore.Draft {
    @Override
    public long size() throws IOException {
      return 0;
    }

    @Override
    public int read(long position, ByteBuffer target) throws IOException {
      return -1;
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {}

    @Override
    public void truncate(long size) throws IOException {}

    @Override
    public void sync() throws IOException {}

    @Override
    public void publish(String name) throws IOException {}

    @Override
    public void discard() throws IOException {}

    @Override
    public void close() throws IOException {}
  }

  /** A backup of partitions that the user runs without a node. */
  static final class Source implements BackupSource {
    @Override
    public String clusterId() {
      return "orders";
    }

    @Override
    public List<PartitionId> partitions() {
      return List.of(new PartitionId(1));
    }

    @Override
    public CompletionStage<SnapshotStore.Content> snapshot(PartitionId partition) {
      return CompletableFuture.completedFuture(new Empty());
    }
  }

  static BackupContents count(Path backup, List<Long> partitions) throws IOException {
    return BackupFile.read(
        backup, (header, state) -> partitions.add(header.partition().value() + state.read()));
  }

  /** A model of the state machine, for the linearizability of its answers. */
  static final class Model implements SequentialModel<String, Operation<String, String>, String> {
    @Override
    public Object partition(Operation<String, String> input) {
      return "all";
    }

    @Override
    public String initial() {
      return "";
    }

    @Override
    public @Nullable String step(
        String state, Operation<String, String> input, @Nullable String output) {
      return state;
    }
  }

  static StateMachineSimulation<String, String, String, Last> simulation() {
    LoadGenerator<String, String> load = (random, client) -> Operation.command("x" + client);
    return StateMachineSimulation.of(CODECS, Last::new, load).linearizable(new Model());
  }

  static PartitionSettings settings() {
    Duration time = Duration.ofSeconds(1);
    CoreSettings core =
        new CoreSettings(
            4_000, 8_000, 400, 9_000, 99, 99, 9, 999, 99, 9_999, 999, 9_999, 999, 9, 1);
    SnapshotSettings snapshots =
        new SnapshotSettings("store", "directory", 0, 10, 1_000, time, 1.0, 2, 99, 999, time, time);
    return new PartitionSettings(
        core,
        1_000,
        time,
        time,
        time,
        "journal",
        "snapshots",
        "queries",
        "dispatcher",
        snapshots,
        10,
        new SavedSnapshot.Retention(1, 1, 1, 1),
        16);
  }

  static ReplicaSpec replica(PartitionId partition, List<ReplicaId> voters) {
    ReplicaSpec first = new ReplicaSpec("orders", partition, voters.get(0), voters);
    return new ReplicaSpec(
        first.clusterId(), partition, first.self(), voters, new LogPosition(1, 1));
  }

  /** Builds a replica's status by hand, as a user's test does for a stub. */
  static PartitionStatus status(Token token, List<ReplicaId> voters) {
    return new PartitionStatus(
        token.partition(),
        voters.get(0),
        PartitionStatus.State.RUNNING,
        "",
        Role.LEADER,
        token.term(),
        Optional.of(voters.get(0)),
        true,
        token.index(),
        token.index(),
        token.index(),
        token.index(),
        new PartitionStatus.Snapshots(0, 0, false, 0, 0),
        voters,
        List.of(),
        true,
        List.of(new PartitionStatus.Peer(voters.get(0), "REPLICATE", 7, 0)));
  }
}
