package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.internal.storage.Database;
import org.raftactors.state.internal.storage.MemoryDisk;

/** The work of another thread is played between a call of the store and its return to the cache. */
class CachedRowsTest {

  private final Database store = new MemoryDisk(1).open();
  private final HeapShare share = HeapShare.of(256 << 10);
  private final Database cached = CachedRows.of(watched(Database.class, store), share);
  private final SplittableRandom random = new SplittableRandom(1);
  private Runnable meanwhile = () -> {};
  private int misses;

  private <T> T watched(Class<T> type, T real) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("verify")) {
            return null; // A read during a write may get the old value.
          }
          try {
            Object result = method.invoke(real, arguments);
            misses += method.getName().equals("get") ? 1 : 0;
            if (List.of("get", "write").contains(method.getName())) {
              meanwhile.run();
            }
            return result instanceof Database.Batch batch
                ? watched(Database.Batch.class, batch)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static byte[] row(int number) {
    return Layout.start(1, number);
  }

  private void write(Consumer<Database.Batch> changes) {
    try (Database.Batch batch = cached.batch()) {
      changes.accept(batch);
      batch.write();
    }
  }

  private void randomChange(Database.Batch batch) {
    byte[] key = row(random.nextInt(3));
    byte[] value = new byte[random.nextInt(8) == 0 ? 2000 : random.nextInt(3)];
    random.nextBytes(value);
    switch (random.nextInt(6)) {
      case 0 -> batch.delete(key);
      case 1 -> batch.deleteRange(key, row(random.nextInt(4)));
      default -> batch.put(key, value);
    }
  }

  private void randomCall() {
    if (random.nextBoolean()) {
      cached.get(row(random.nextInt(3)));
    } else {
      write(batch -> IntStream.range(0, random.nextInt(1, 3)).forEach(i -> randomChange(batch)));
    }
  }

  @Test
  void overlappingCalls_leaveNoStaleRow() {
    meanwhile = () -> IntStream.range(0, random.nextInt(4) == 0 ? 3 : 0).forEach(i -> randomCall());
    for (int step = 0; step < 20_000; step++) {
      randomCall();
      byte[] key = row(random.nextInt(3));
      byte[] stored = store.get(key);
      assertThat(cached.get(key)).as("step %d", step).isEqualTo(stored);
    }
  }

  @Test
  void failedWrite_isVisible_ifTheStoreHasTakenIt() {
    assertThat(cached.get(row(1))).isNull();
    meanwhile =
        () -> {
          throw new StorageFailure("late");
        };
    assertThatThrownBy(() -> write(batch -> batch.put(row(1), new byte[] {1}))).hasMessage("late");
    meanwhile = () -> {};
    assertThat(cached.get(row(1))).containsExactly(1);
  }

  @Test
  void load_replacesAbsentRows_whileAnOlderViewKeepsThem() {
    IntStream.range(0, 3).forEach(i -> cached.get(row(i)));
    try (Database.View view = cached.view();
        Database.Load load = cached.load()) {
      IntStream.range(0, 3).forEach(i -> load.add(row(i), new byte[] {1}));
      load.finish();
      for (int i = 0; i < 6; i++) {
        assertThat(view.get(row(i % 3))).isNull();
        assertThat(cached.get(row(i % 3))).containsExactly(1);
      }
    }
  }

  @Test
  void value_belongsToItsReader() {
    write(batch -> batch.put(row(1), new byte[] {1}));
    assertThat(share.used()).as("a write adds no row").isZero();
    for (int i = 0; i < 3; i++) {
      assertThat(cached.get(row(1)))
          .containsExactly(1)
          .satisfies(value -> Arrays.fill(value, (byte) 9));
    }
    write(batch -> batch.put(row(1), new byte[] {2}));
    assertThat(cached.get(row(1))).containsExactly(2);
    assertThat(misses).isOne();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ROWS")
  void otherSections_pushOutNoRowsOfTheApplication(Section section) {
    IntStream.range(0, 100).forEach(i -> cached.get(row(i)));
    long space = section.of(1);
    IntStream.range(0, 20_000).forEach(i -> cached.get(Layout.start(space, i)));
    write(batch -> batch.deleteRange(Layout.start(space, 0), Layout.end(space, -1)));
    misses = 0;
    IntStream.range(0, 100).forEach(i -> cached.get(row(i)));
    assertThat(misses).isZero();
  }

  @Test
  void cache_staysWithinItsShareAndEndsWithItsOpening() {
    for (int i = 0; i < 20_000; i++) {
      cached.get(row(0));
      cached.get(row(i));
      cached.get(Layout.start(Section.SENT.of(1), i));
    }
    assertThat(misses).as("the busy row has stayed").isEqualTo(40_000);
    assertThat(share.used()).isBetween(share.size() * 9 / 10, share.size());
    cached.revoke();
    assertThatThrownBy(() -> cached.get(row(0))).isInstanceOf(StorageFailure.class);
    assertThat(share.used()).isZero();
  }
}
