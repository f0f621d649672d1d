package org.raftactors.examples.kv;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.examples.kv.KvRow.Tally;
import org.raftactors.examples.kv.KvRules.Stored;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/**
 * One partition's keys and values, in rows on disk.
 *
 * <p>The digest counts all commands, but every row belongs to a key. So the row of a value also
 * counts the commands that wrote it, and a write touches only that row. A command that writes no
 * value is counted in a second row. When a key is absent after a command, the next key of the
 * partition takes over its counts, so that deleted keys leave nothing on disk.
 *
 * <p>To change a cluster between the heap and the disk, create a new cluster and copy the keys with
 * a client. On disk, {@code kv-admin get} needs room for the partition in the directory for
 * temporary files, and {@code GET /kv-digest} holds up the replica until it has read all its rows.
 *
 * @param partition the partition whose log the indexes of new commands belong to
 */
record KvDiskMachine(PartitionId partition) implements DiskMachine<KvCommand, KvQuery, KvResult> {

  private static final byte[] VALUE = {'v'};
  private static final byte[] OTHER_COMMANDS = {'o'};
  private static final int PAGE = 1_000;

  @Override
  public KvResult apply(ApplyContext context, KvCommand command, DiskState state) {
    Rows rows = state.of(command.key());
    Optional<KvRow> before = rows.get(VALUE, KvRow.CODEC);
    Change change = new Change(context.index(), before.map(KvRow::stored).orElse(null));
    KvResult result = KvRules.apply(command, change);
    Tally tally = Tally.of(partition, context.index(), change.hash);
    if (change.stored == null) {
      tally = tally.plus(before).plus(rows.get(OTHER_COMMANDS, KvRow.CODEC));
      rows.delete(VALUE);
      rows.delete(OTHER_COMMANDS);
      count(tally, state.of(heirOf(command.key(), state)));
    } else if (change.isWritten) {
      rows.put(VALUE, KvRow.CODEC, new KvRow(tally.plus(before), change.stored));
    } else {
      count(tally, rows);
    }
    return result;
  }

  /** Only the last key of a partition keeps its own counts. */
  private static String heirOf(String key, DiskState state) {
    List<String> next = state.keysAfter(key, 1);
    return (next.isEmpty() ? state.keys(1) : next).stream().findFirst().orElse(key);
  }

  private static void count(Tally tally, Rows rows) {
    Tally sum = tally.plus(rows.get(OTHER_COMMANDS, KvRow.CODEC));
    rows.put(OTHER_COMMANDS, KvRow.CODEC, new KvRow(sum, null));
  }

  @Override
  public KvResult query(KvQuery query, DiskState state) {
    if (query instanceof KvQuery.Get get) {
      return KvRules.found(
          state.of(get.key()).get(VALUE, KvRow.CODEC).map(KvRow::stored).orElse(null));
    }
    KvResult.Digest digest = new KvResult.Digest(0, 0, 0, 0, 0);
    List<String> keys = state.keys(PAGE);
    while (!keys.isEmpty()) {
      for (String key : keys) {
        for (Row row : state.of(key).scan(RowRange.all(), 2)) {
          digest = including(digest, key, row.value(KvRow.CODEC));
        }
      }
      keys = state.keysAfter(keys.get(keys.size() - 1), PAGE);
    }
    return digest;
  }

  private KvResult.Digest including(KvResult.Digest digest, String key, KvRow row) {
    Tally tally = row.tally();
    Stored stored = row.stored();
    return new KvResult.Digest(
        Math.max(digest.index(), tally.partition() == partition.value() ? tally.index() : 0),
        digest.commands() + tally.commands(),
        digest.keys() + (stored == null ? 0 : 1),
        digest.history() + tally.history(),
        stored == null ? digest.content() : KvRules.content(digest.content(), key, stored));
  }

  /** Collects what one command does to its key. */
  private static final class Change implements KvRules.Store {
    private final long index;
    private @Nullable Stored stored;
    private boolean isWritten;
    private long hash;

    Change(long index, @Nullable Stored stored) {
      this.index = index;
      this.stored = stored;
    }

    @Override
    public @Nullable Stored get(String key) {
      return stored;
    }

    @Override
    public long write(String key, ByteString value) {
      stored = Stored.after(stored, value, index);
      isWritten = true;
      return stored.version();
    }

    @Override
    public boolean remove(String key) {
      boolean existed = stored != null;
      stored = null;
      return existed;
    }

    @Override
    public void remember(long hash) {
      this.hash = hash;
    }
  }
}
