package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupStore;

/** A store on the heap, whose failures a test controls. Only reads may run at once. */
public final class MemoryStore implements BackupStore {

  public final NavigableMap<String, byte[]> objects = new TreeMap<>();

  /** While this is true, all calls fail. */
  public boolean isAway;

  /** The number of further objects of which only half is stored, without an error. */
  public int tears;

  /** While this is true, every second object is stored whole, and yet its upload fails. */
  public boolean losesAnswers;

  /** If this is set, each stream throws it instead of giving bytes. */
  public @Nullable IOException streamFailure;

  /** Listings lack the names that pass this test. */
  public Predicate<String> unlisted = any -> false;

  /** Tells which calls fail, by texts such as "get NAME" and "delete NAME". */
  public Predicate<String> refuses = call -> false;

  public int listings;
  public int reads;

  private int uploads;

  @Override
  public void put(String name, InputStream content, long size) throws IOException {
    check();
    byte[] bytes = content.readAllBytes();
    assertThat(bytes).hasSize((int) size);
    assertThat(objects.keySet()).doesNotContain(name);
    if (name.contains("newest")) { // The tests aim their faults at segments and bases.
      objects.put(name, bytes);
      return;
    }
    objects.put(name, tears > 0 ? Arrays.copyOf(bytes, bytes.length / 2) : bytes);
    tears = Math.max(0, tears - 1);
    if (losesAnswers && uploads++ % 2 == 0) {
      throw new IOException("the answer is lost");
    }
  }

  @Override
  public synchronized InputStream get(String name) throws IOException {
    check("get " + name);
    reads++;
    byte[] bytes = objects.get(name);
    if (bytes == null) {
      throw new NoSuchFileException(name);
    }
    IOException failure = streamFailure;
    return failure == null
        ? new ByteArrayInputStream(bytes)
        : new InputStream() {
          @Override
          public int read() throws IOException {
            throw failure;
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            throw failure;
          }
        };
  }

  @Override
  public List<String> list() throws IOException {
    check();
    listings++;
    return objects.keySet().stream().filter(unlisted.negate()).toList();
  }

  @Override
  public void delete(String name) throws IOException {
    check("delete " + name);
    objects.remove(name);
  }

  private void check(String call) throws IOException {
    check();
    if (refuses.test(call)) {
      throw new IOException("the bucket refuses to " + call);
    }
  }

  private void check() throws IOException {
    if (isAway) {
      throw new IOException("the bucket is away");
    }
  }

  /** Returns the names that contain a text, in their order. */
  public List<String> named(String part) {
    return objects.keySet().stream().filter(name -> name.contains(part)).toList();
  }

  @Override
  public String toString() {
    return "memory";
  }
}
