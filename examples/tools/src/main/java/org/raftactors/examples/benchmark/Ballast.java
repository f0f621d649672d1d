package org.raftactors.examples.benchmark;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyRange;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/**
 * A divisible map of any size. The command {@code KEY BYTES} gives a key a value of so many bytes,
 * so a large state needs no large log.
 */
final class Ballast implements StateMachine<String, String, String> {

  static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);

  /** Values of this size are one array in memory, so that snapshots can exceed the heap. */
  static final int SHARED_BYTES = 1 << 20;

  private static final byte[] NOISE = noise();

  private final Map<String, byte[]> values = new HashMap<>();

  private static byte[] noise() {
    byte[] noise = new byte[SHARED_BYTES];
    new Random(1).nextBytes(noise);
    return noise;
  }

  @Override
  public String apply(ApplyContext context, String command) {
    int blank = command.indexOf(' ');
    int bytes = Integer.parseInt(command.substring(blank + 1));
    values.put(
        command.substring(0, blank), bytes == SHARED_BYTES ? NOISE : Arrays.copyOf(NOISE, bytes));
    return "";
  }

  /** Returns the size of a value, 0 if there is none. */
  @Override
  public String query(String key) {
    return Integer.toString(values.getOrDefault(key, new byte[0]).length);
  }

  @Override
  public boolean isDivisible() {
    return true;
  }

  @Override
  public Ballast split(KeyRange moving) {
    Ballast child = new Ballast();
    values.forEach(
        (key, value) -> {
          if (moving.contains(key)) {
            child.values.put(key, value);
          }
        });
    child.values.keySet().forEach(values::remove);
    return child;
  }

  @Override
  public void merge(StateMachine<String, String, String> other) {
    values.putAll(((Ballast) other).values);
  }

  @Override
  public SnapshotView snapshot() {
    Map<String, byte[]> copy = new HashMap<>(values);
    return stream -> {
      DataOutputStream out = new DataOutputStream(stream);
      out.writeInt(copy.size());
      for (Map.Entry<String, byte[]> each : copy.entrySet()) {
        out.writeUTF(each.getKey());
        out.writeInt(each.getValue().length);
        out.write(each.getValue());
      }
    };
  }

  @Override
  public void restore(SnapshotReader snapshot) throws IOException {
    DataInputStream in = new DataInputStream(snapshot.state());
    for (int left = in.readInt(); left > 0; left--) {
      String key = in.readUTF();
      byte[] value = new byte[in.readInt()];
      in.readFully(value);
      values.put(key, Arrays.equals(value, NOISE) ? NOISE : value);
    }
  }
}
