package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.commands.backup.VersionedStore;

class PointerWriterTest {

  private final Map<String, Integer> versions = new HashMap<>();
  private final Archive archive = new Archive(new Bucket(), "c");
  private final PointerWriter writer = new PointerWriter(archive);

  @ParameterizedTest
  @ValueSource(ints = {5, 10, 30})
  void dayOfPoints_addsFewVersionsAndKeepsThePointerRecent(int every) throws IOException {
    for (int second = 0; second < 86_400; second += every) {
      long millis = second * 1_000L;
      writer.offer(pointer(second / every, millis, second % 3_600 == 0, true), 0, false);
      assertThat(millis - stored().pointMillis()).isLessThanOrEqualTo(150_000);
    }
    assertThat(versions.values()).hasSize(3).allMatch(count -> count < 400);
  }

  @Test
  void demandLossAndRepair_areWrittenAtOnce() throws IOException {
    writer.offer(pointer(1, 1_000, true, true), 0, false);
    writer.offer(pointer(2, 2_000, false, true), 0, false);
    assertThat(stored().segment().number()).isEqualTo(1);
    writer.offer(pointer(3, 3_000, false, true), 0, true);
    assertThat(stored().segment().number()).isEqualTo(3);
    writer.offer(pointer(4, 3_000, false, false), 4_000, false);
    assertThat(stored().segment().number()).isEqualTo(4);
    writer.offer(pointer(5, 5_000, false, true), 4_000, false);
    assertThat(stored().segment().number()).isEqualTo(5);
  }

  @Test
  void pointer_staysRecent_whenEveryPointHasAnEvenNumber() throws IOException {
    for (int round = 1; round < 100; round++) {
      long millis = round * 10_000L;
      writer.offer(pointer(2 * round, millis, false, true), 0, false);
      writer.offer(pointer(2 * round + 1, millis, false, false), 0, false);
      assertThat(millis - stored().pointMillis()).isLessThanOrEqualTo(150_000);
    }
  }

  private Pointer stored() throws IOException {
    return Pointer.read(archive).orElseThrow();
  }

  private static Pointer pointer(int number, long millis, boolean isFull, boolean isPoint) {
    return new Pointer(
        new SegmentName(new Stamp(1, number), millis, 0, 0, isFull, isPoint), millis);
  }

  /** Counts each upload and each delete marker as a version. */
  private final class Bucket implements VersionedStore {
    private final MemoryStore current = new MemoryStore();

    @Override
    public void put(String name, InputStream content, long size) throws IOException {
      versions.merge(name, 1, Integer::sum);
      current.objects.put(name, content.readAllBytes());
    }

    @Override
    public void delete(String name) throws IOException {
      versions.merge(name, 1, Integer::sum);
      current.delete(name);
    }

    @Override
    public InputStream get(String name) throws IOException {
      return current.get(name);
    }

    @Override
    public List<String> list() throws IOException {
      return current.list();
    }
  }
}
