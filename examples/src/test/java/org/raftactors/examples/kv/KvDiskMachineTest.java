package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.examples.embedding.SharingMachine;
import org.raftactors.internal.support.util.KeySpace;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** The state machine on disk answers like the state machine on the heap. */
class KvDiskMachineTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final int KEYS = 12;
  private static final int COMMANDS = 2_000;
  private static final List<String> TEXTS = List.of("1", "text", "" + Long.MAX_VALUE);

  private final Random random = new Random(1);
  private int keysWithRows;

  @Test
  void randomCommands_giveTheSameResultsAndCountsAndLeaveNoRowsOfDeletedKeys(@TempDir Path folder)
      throws Exception {
    KeySpace keys = new KeySpace(1);
    ReplicaSpec spec = new ReplicaSpec("c", P1, new ReplicaId(1), List.of(new ReplicaId(1)));
    KvStateMachine heap = new KvStateMachine();
    try (StateStore store = StateStore.temporary(folder)) {
      var disk =
          store
              .recording(new SharingMachine<>(new Observed()))
              .create(ReplicaContext.of(spec, keys));
      for (int index = 1; index <= COMMANDS + KEYS; index++) {
        String key = "k" + (index > COMMANDS ? index % KEYS : random.nextInt(KEYS));
        KvCommand command = index > COMMANDS ? new KvCommand.Delete(key) : anyCommand(key);
        ApplyContext context = new FixedContext(index, 1);
        assertThat(disk.apply(context, command)).isEqualTo(heap.apply(context, command));
        disk.endBatch(index);
        KvQuery get = new KvQuery.Get(key);
        assertThat(disk.query(get)).isEqualTo(heap.query(get));
        assertThat(counts(disk.query(new KvQuery.Digest())))
            .isEqualTo(counts(heap.query(new KvQuery.Digest())));
      }
      disk.close();
    }
    assertThat(keysWithRows).isEqualTo(1);
  }

  private static List<Long> counts(KvResult result) {
    KvResult.Digest digest = (KvResult.Digest) result;
    return List.of(digest.index(), digest.commands(), digest.keys());
  }

  private KvCommand anyCommand(String key) {
    String text = TEXTS.get(random.nextInt(TEXTS.size()));
    return switch (random.nextInt(6)) {
      case 0 -> new KvCommand.Put(key, ByteString.fromString(text));
      case 1 -> new KvCommand.Put(key, ByteString.fromInts(0xff));
      case 2 -> new KvCommand.Add(key, 1);
      case 3 -> new KvCommand.CompareAndSet(key, random.nextBoolean() ? null : text, "1");
      default -> new KvCommand.Delete(key);
    };
  }

  /** Counts the keys that have rows at each query. */
  private final class Observed implements DiskMachine<KvCommand, KvQuery, KvResult> {
    private final KvDiskMachine machine = new KvDiskMachine(P1);

    @Override
    public KvResult apply(ApplyContext context, KvCommand command, DiskState state) {
      return machine.apply(context, command, state);
    }

    @Override
    public KvResult query(KvQuery query, DiskState state) {
      keysWithRows = state.keys(KEYS).size();
      return machine.query(query, state);
    }
  }
}
