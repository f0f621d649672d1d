package org.raftactors.persistence.rocksdb.internal.segments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A directory in memory that knows what is durable. At a power cut, each block that was not synced
 * meets its own fate, and each change of a name that was not synced is kept or lost on its own.
 */
final class ModelFiles implements SegmentFiles {

  /** What becomes of a block that was written but not synced. */
  enum Fate {
    LOST,
    STORED,
    /** Some of its sectors are stored. */
    TORN,
    RUBBISH
  }

  private static final int SECTOR = 512;

  /** The arrays are replaced and never changed, so copies of the disk can share them. */
  private static final class Content {
    byte[] durable = {};
    byte[] cached = {};
  }

  /** Creates a name, moves it, or removes it. An empty text stands for no name. */
  private record Naming(String from, String to, Content content) {
    void applyTo(Map<String, Content> names) {
      names.remove(from, content);
      if (!to.isEmpty()) {
        names.put(to, content);
      }
    }
  }

  /** Is told after each change, and before each read. */
  Consumer<String> observer = operation -> {};

  /** Is told the name of a file before each read of it. */
  Consumer<String> beforeRead = name -> {};

  /** Tells which blocks of which files read as an error. */
  BiPredicate<String, Long> isUnreadable = (name, block) -> false;

  long usableBytes = Long.MAX_VALUE;

  private final Map<String, Content> names = new TreeMap<>();
  private final Map<String, Content> durableNames = new TreeMap<>();
  private final List<Naming> unsynced = new ArrayList<>();

  /** Returns the disk as a killed process leaves it: nothing is lost, and nothing is synced. */
  ModelFiles copy() {
    Map<Content, Content> copies = new HashMap<>();
    java.util.function.UnaryOperator<Content> copyOf =
        content ->
            copies.computeIfAbsent(
                content,
                original -> {
                  Content copy = new Content();
                  copy.durable = original.durable;
                  copy.cached = original.cached;
                  return copy;
                });
    ModelFiles copy = new ModelFiles();
    names.forEach((name, content) -> copy.names.put(name, copyOf.apply(content)));
    durableNames.forEach((name, content) -> copy.durableNames.put(name, copyOf.apply(content)));
    unsynced.forEach(
        each ->
            copy.unsynced.add(new Naming(each.from(), each.to(), copyOf.apply(each.content()))));
    return copy;
  }

  int unsyncedBlocks() {
    int[] count = {0};
    afterPowerCut(
        block -> {
          count[0]++;
          return Fate.LOST;
        },
        new SplittableRandom(0));
    return count[0];
  }

  /** Returns the disk after a power cut. The unsynced blocks are numbered from 0. */
  ModelFiles afterPowerCut(java.util.function.IntFunction<Fate> fates, SplittableRandom random) {
    Map<String, Content> kept = new TreeMap<>(durableNames);
    unsynced.stream().filter(each -> random.nextBoolean()).forEach(each -> each.applyTo(kept));
    ModelFiles after = new ModelFiles();
    int[] number = {0};
    kept.forEach(
        (name, content) ->
            after.put(name, survivors(content, () -> fates.apply(number[0]++), random)));
    return after;
  }

  private static byte[] survivors(Content content, Supplier<Fate> fates, SplittableRandom random) {
    byte[] cached = content.cached;
    if (Arrays.equals(cached, content.durable)) {
      return cached;
    }
    byte[] bytes = Arrays.copyOf(content.durable, cached.length);
    int size = Math.min(content.durable.length, cached.length);
    for (int at = 0; at < cached.length; at += Stamp.BLOCK) {
      int end = Math.min(cached.length, at + Stamp.BLOCK);
      Fate fate = Arrays.equals(bytes, at, end, cached, at, end) ? Fate.LOST : fates.get();
      for (int sector = at; sector < end && fate != Fate.LOST; sector += SECTOR) {
        int length = Math.min(SECTOR, end - sector);
        if (fate == Fate.RUBBISH) {
          byte[] rubbish = new byte[length];
          random.nextBytes(rubbish);
          System.arraycopy(rubbish, 0, bytes, sector, length);
        } else if (fate == Fate.STORED || random.nextBoolean()) {
          System.arraycopy(cached, sector, bytes, sector, length);
        }
        size = Math.max(size, end);
      }
    }
    return Arrays.copyOf(bytes, size);
  }

  byte[] bytes(String name) {
    return content(name).cached.clone();
  }

  /** Creates or replaces a file durably. */
  void put(String name, byte[] bytes) {
    Content content = new Content();
    content.durable = bytes;
    content.cached = bytes;
    names.put(name, content);
    durableNames.put(name, content);
  }

  private Content content(String name) {
    Content content = names.get(name);
    if (content == null) {
      throw new UncheckedIOException(new NoSuchFileException(name));
    }
    return content;
  }

  private void name(String from, String to, Content content) {
    Naming naming = new Naming(from, to, content);
    naming.applyTo(names);
    unsynced.add(naming);
    observer.accept("naming " + from + " as " + to);
  }

  @Override
  public Path directory() {
    return Path.of("model");
  }

  @Override
  public List<String> names() {
    return List.copyOf(names.keySet());
  }

  @Override
  public void rename(String from, String to) {
    name(from, to, content(from));
  }

  @Override
  public void delete(String name) {
    if (names.containsKey(name)) {
      name(name, "", content(name));
    }
  }

  @Override
  public void syncNames() {
    durableNames.clear();
    durableNames.putAll(names);
    unsynced.clear();
  }

  @Override
  public long usableBytes() {
    return usableBytes;
  }

  @Override
  public Open open(String name, Mode mode) {
    if (mode == Mode.CREATE) {
      name("", name, new Content());
    }
    Content content = content(name);
    return new Open() {
      @Override
      public void read(ByteBuffer target, long position) {
        observer.accept("reading");
        beforeRead.accept(name);
        int length = (int) Math.min(target.remaining(), content.cached.length - position);
        for (long at = position; at < position + length; at += Stamp.BLOCK) {
          if (isUnreadable.test(name, at / Stamp.BLOCK)) {
            throw new UncheckedIOException(new IOException("Input/output error"));
          }
        }
        target.put(content.cached, (int) position, length);
      }

      @Override
      public void write(ByteBuffer source, long position) {
        int end = (int) position + source.remaining();
        byte[] bytes = Arrays.copyOf(content.cached, Math.max(end, content.cached.length));
        source.get(bytes, (int) position, source.remaining());
        content.cached = bytes;
        observer.accept("writing " + name);
      }

      @Override
      public void sync() {
        content.durable = content.cached;
        observer.accept("syncing " + name);
      }

      @Override
      public long size() {
        return content.cached.length;
      }

      @Override
      public void close() {}
    };
  }
}
