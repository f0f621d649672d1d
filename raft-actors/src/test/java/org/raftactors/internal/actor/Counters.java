package org.raftactors.internal.actor;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** Counts the commands of each key. */
final class Counters implements StateMachine<String, String, String> {

  final Map<String, Long> counts = new TreeMap<>();

  private static final AtomicLong INSTANCES = new AtomicLong();

  /** The hash that the key "differing" reports as its writes. */
  private final long identity = INSTANCES.incrementAndGet();

  @Override
  public String apply(ApplyContext context, String key) {
    if (key.startsWith("reported") || key.equals("differing")) {
      context.wrote(key.startsWith("reported") ? 1 : identity);
    }
    return counts.merge(key, 1L, Long::sum) + " in generation " + context.generation();
  }

  @Override
  public String query(String all) {
    return counts.toString();
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Counters split(KeyRange moving) {
    Counters part = new Counters();
    for (String key : counts.keySet().stream().filter(moving::contains).toList()) {
      part.counts.put(key, counts.remove(key));
    }
    return part;
  }

  @Override
  public void merge(StateMachine<String, String, String> other) {
    counts.putAll(((Counters) other).counts);
  }

  @Override
  public SnapshotView snapshot() {
    Map<String, Long> copy = new TreeMap<>(counts);
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(copy.size());
      for (Map.Entry<String, Long> count : copy.entrySet()) {
        data.writeUTF(count.getKey());
        data.writeLong(count.getValue());
      }
    };
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    DataInputStream data = new DataInputStream(in.state());
    counts.clear();
    for (int left = data.readInt(); left > 0; left--) {
      counts.put(data.readUTF(), data.readLong());
    }
  }
}
