package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * The names of one cluster's objects, of which only a limited number is in memory. If all names
 * fit, the store is listed once. Otherwise each pass lists it again. Belongs to one thread.
 *
 * <p>The names take at most their share of the heap, at about 200 bytes each, if the store
 * overrides {@code forEachName}. Several passes delay the first point after a change of leader. The
 * commands for operators hold all names instead, at about 300 bytes each.
 */
final class Inventory {

  /** A listing gets so many names even if other listings have used up the share of the heap. */
  private static final int LEAST_NAMES = 4096;

  /** The heap for a name here and in a {@link Chain}. */
  private static final int NAME_BYTES = 200;

  /** Takes a {@link SegmentName} or a {@link BaseName}. */
  interface Visitor {
    void visit(Object name) throws IOException;
  }

  /** Lists the names of a store, or some of them. */
  interface Source {
    void forEachName(Consumer<String> action) throws IOException;
  }

  final Archive archive;
  final int limit;
  private Source source;
  private LongConsumer holds = bytes -> {};
  private @Nullable List<Object> all;

  Inventory(Archive archive, int limit) {
    this.archive = archive;
    this.limit = limit;
    this.source = archive.store()::forEachName;
  }

  Inventory listedBy(Source other) {
    source = other;
    return this;
  }

  static Inventory ofNode(Archive archive, HeapShare.Holding heap) {
    long limit = Math.max(LEAST_NAMES, heap.room() / NAME_BYTES);
    Inventory inventory = new Inventory(archive, (int) Math.min(Integer.MAX_VALUE, limit));
    inventory.holds = heap::set;
    return inventory;
  }

  /** Passes over all names, in any order. */
  void forEach(Visitor visitor) throws IOException {
    Consumer<Object> visit =
        name -> {
          try {
            visitor.visit(name);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    try {
      if (all != null) {
        all.forEach(visit);
        return;
      }
      List<Object> kept = new ArrayList<>();
      Consumer<Object> keep =
          name -> {
            if (kept.size() < limit) {
              kept.add(name);
              holds.accept((long) kept.size() * NAME_BYTES);
            }
          };
      source.forEachName(name -> parse(name).ifPresent(keep.andThen(visit)));
      all = kept.size() < limit ? kept : null;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private Optional<Object> parse(String name) {
    String prefix = archive.cluster() + ".";
    String rest = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
    return SegmentName.parse(rest).<Object>map(each -> each).or(() -> BaseName.parse(rest));
  }
}
