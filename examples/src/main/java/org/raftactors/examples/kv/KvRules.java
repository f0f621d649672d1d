package org.raftactors.examples.kv;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The meaning of the commands, which is the same on the heap and on disk. The rules use no clock
 * and no randomness. A compare-and-set is decided when it is applied, so every replica decides it
 * alike.
 */
final class KvRules {

  /**
   * What a key holds.
   *
   * @param value the bytes of the last write
   * @param index the log index of that write
   * @param version the number of writes since the key was created
   */
  record Stored(ByteString value, long index, long version) {

    static Stored after(@Nullable Stored before, ByteString value, long index) {
      return new Stored(value, index, before == null ? 1 : before.version() + 1);
    }
  }

  /** The place of the keys, during one command. */
  interface Store {

    /** Returns what a key holds, or null if it is absent. */
    @Nullable Stored get(String key);

    /** Stores a value, and returns the key's new version. */
    long write(String key, ByteString value);

    /** Removes a key, and tells whether it was there. */
    boolean remove(String key);

    /** Adds the hash of the command to the history. It is called once for each command. */
    void remember(long hash);
  }

  private KvRules() {}

  static KvResult apply(KvCommand command, Store store) {
    if (command instanceof KvCommand.Put put) {
      store.remember(hash('P', put.key(), put.value()));
      return new KvResult.Written(store.write(put.key(), put.value()));
    }
    if (command instanceof KvCommand.Delete delete) {
      store.remember(hash('D', delete.key(), ByteString.emptyByteString()));
      return new KvResult.Deleted(store.remove(delete.key()));
    }
    if (command instanceof KvCommand.Add add) {
      store.remember(hash('A', add.key(), Decimal.format(add.by())));
      return add(add.key(), add.by(), store);
    }
    return compareAndSet((KvCommand.CompareAndSet) command, store);
  }

  private static KvResult add(String key, long by, Store store) {
    Stored stored = store.get(key);
    OptionalLong actual = stored == null ? OptionalLong.of(0) : Decimal.parse(stored.value());
    if (actual.isEmpty()) {
      return new KvResult.NotANumber();
    }
    long sum;
    try {
      sum = Math.addExact(actual.getAsLong(), by);
    } catch (ArithmeticException overflow) {
      return new KvResult.Overflow(actual.getAsLong());
    }
    return new KvResult.Added(sum, store.write(key, Decimal.format(sum)));
  }

  private static KvResult compareAndSet(KvCommand.CompareAndSet command, Store store) {
    ByteString update = ByteString.fromString(command.update(), StandardCharsets.UTF_8);
    Stored stored = store.get(command.key());
    String actual = stored == null ? null : Utf8.decode(stored.value());
    boolean isBinary = stored != null && actual == null;
    boolean swapped = !isBinary && Objects.equals(actual, command.expect());
    if (swapped) {
      store.write(command.key(), update);
    }
    store.remember(hash(swapped ? 'C' : 'c', command.key(), update));
    return isBinary ? new KvResult.NotText() : new KvResult.Compared(swapped, actual);
  }

  static KvResult found(@Nullable Stored stored) {
    return stored == null
        ? new KvResult.Absent()
        : new KvResult.Found(stored.value(), stored.index(), stored.version());
  }

  /** Continues the hash of a partition's content with its next key. */
  static long content(long before, String key, Stored stored) {
    long sum = before * 31 + hash('V', key, stored.value());
    return (sum * 31 + stored.index()) * 31 + stored.version();
  }

  private static long hash(char kind, String key, ByteString value) {
    byte[] text = key.getBytes(StandardCharsets.UTF_8);
    CRC32C crc = new CRC32C();
    crc.update(kind);
    crc.update(text);
    // The length keeps the key and the value apart.
    crc.update(text.length);
    crc.update(value.toArrayUnsafe());
    return crc.getValue();
  }
}
