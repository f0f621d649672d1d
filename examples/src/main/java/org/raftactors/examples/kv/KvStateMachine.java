package org.raftactors.examples.kv;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.FrozenMap;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.examples.kv.KvRules.Stored;

/**
 * One partition's keys and values, in memory. Nothing here is durable: after a restart the newest
 * snapshot is restored and the log after it applied again.
 */
final class KvStateMachine implements StateMachine<KvCommand, KvQuery, KvResult>, KvRules.Store {

  private static final int SNAPSHOT_VERSION = 1;

  private final FrozenMap<String, Stored> store = FrozenMap.create();
  private long lastIndex;
  private long commands;
  private long history;

  @Override
  public KvResult apply(ApplyContext context, KvCommand command) {
    lastIndex = context.index();
    commands++;
    return KvRules.apply(command, this);
  }

  @Override
  public @Nullable Stored get(String key) {
    return store.get(key);
  }

  @Override
  public boolean remove(String key) {
    return store.remove(key) != null;
  }

  @Override
  public long write(String key, ByteString value) {
    return store.update(key, before -> Stored.after(before, value, lastIndex)).version();
  }

  @Override
  public KvResult query(KvQuery query) {
    if (query instanceof KvQuery.Get get) {
      return KvRules.found(store.get(get.key()));
    }
    return digest();
  }

  private KvResult.Digest digest() {
    long[] content = {0};
    store.forEach((key, stored) -> content[0] = KvRules.content(content[0], key, stored));
    return new KvResult.Digest(lastIndex, commands, store.size(), history, content[0]);
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  /** A key takes its version and the index of its last write along. */
  @Override
  public KvStateMachine split(KeyRange moving) {
    KvStateMachine child = new KvStateMachine();
    store.moveTo(child.store, moving::contains);
    child.history = history;
    return child;
  }

  @Override
  public void merge(StateMachine<KvCommand, KvQuery, KvResult> other) {
    KvStateMachine source = (KvStateMachine) other;
    source.store.forEach(store::put);
    commands += source.commands;
    history = history * 31 + source.history;
  }

  @Override
  public SnapshotView snapshot() {
    FrozenMap.Frozen<String, Stored> frozen = store.freeze();
    long[] counters = {lastIndex, commands, history, store.size()};
    return new SnapshotView() {
      @Override
      public void writeTo(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(SNAPSHOT_VERSION);
        for (long counter : counters) {
          data.writeLong(counter);
        }
        for (Map.Entry<String, Stored> entry : frozen.asMap().entrySet()) {
          write(data, entry.getKey().getBytes(StandardCharsets.UTF_8));
          write(data, entry.getValue().value().toArrayUnsafe());
          data.writeLong(entry.getValue().index());
          data.writeLong(entry.getValue().version());
        }
      }

      @Override
      public void close() {
        frozen.close();
      }
    };
  }

  private static void write(DataOutputStream data, byte[] bytes) throws IOException {
    data.writeInt(bytes.length);
    data.write(bytes);
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    DataInputStream data = new DataInputStream(in.state());
    int version = data.readInt();
    if (version != SNAPSHOT_VERSION) {
      throw new IllegalArgumentException(
          "the snapshot has version " + version + ", this release reads " + SNAPSHOT_VERSION);
    }
    lastIndex = data.readLong();
    commands = data.readLong();
    history = data.readLong();
    for (long left = data.readLong(); left > 0; left--) {
      String key = new String(readBytes(data), StandardCharsets.UTF_8);
      ByteString value = ByteString.fromArrayUnsafe(readBytes(data));
      store.put(key, new Stored(value, data.readLong(), data.readLong()));
    }
  }

  private static byte[] readBytes(DataInputStream data) throws IOException {
    byte[] bytes = new byte[data.readInt()];
    data.readFully(bytes);
    return bytes;
  }

  @Override
  public void remember(long hash) {
    history = (history * 31 + hash) * 31 + lastIndex;
  }
}
