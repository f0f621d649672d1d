package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.FixedKey;
import org.raftactors.internal.commands.backup.SizedListing;
import org.raftactors.internal.commands.backup.StoreProvider;

/**
 * Names the newest segment that was read back, so that a listing that ends too early is noticed.
 * The objects {@code CLUSTER.newest.0} and {@code .1} take turns, so one of them survives a crash.
 * The archive may be ahead of its pointer, because release 0.4.0 writes none, and {@link
 * PointerWriter} skips some.
 *
 * <p>Each pointer is one line of text. The object {@code newest-cluster} names the cluster of the
 * last full segment.
 *
 * @param pointMillis the time of the newest restore point, or 0
 */
public record Pointer(SegmentName segment, long pointMillis) {

  private static final String LAST_CLUSTER = "newest-cluster";

  void write(Archive archive) throws IOException {
    key(archive, segment.number() % 2).write(segment + " " + pointMillis);
    if (segment.isFull()) {
      new FixedKey(archive.store(), LAST_CLUSTER).write(archive.cluster());
    }
  }

  /** Returns the cluster that has stored the last full segment. Its objects may be gone. */
  static Optional<String> lastCluster(BackupStore store) throws IOException {
    return new FixedKey(store, LAST_CLUSTER).read().filter(StoreProvider::isName);
  }

  /** Tells whether that cluster still has a pointer, whatever a listing says. */
  public static boolean existsIn(BackupStore store) throws IOException {
    Optional<String> cluster = lastCluster(store);
    return cluster.isPresent() && read(new Archive(store, cluster.get())).isPresent();
  }

  /** Finds the newest point with three reads, unless the archiver has found a loss since then. */
  public static Optional<Instant> newestPoint(BackupStore store, String id) throws IOException {
    Archive archive = new Archive(store, id);
    Pointer pointer = read(archive).orElse(null);
    if (pointer == null) {
      return Optional.empty();
    }
    Table table = archive.table(pointer.segment);
    return Optional.of(Instant.ofEpochMilli(pointer.pointMillis))
        .filter(any -> table.name().isPoint() || table.gapMillis() < pointer.pointMillis);
  }

  static Optional<Pointer> read(Archive archive) throws IOException {
    return Stream.of(key(archive, 0).read(), key(archive, 1).read())
        .flatMap(text -> text.flatMap(Pointer::parse).stream())
        .max(Comparator.comparing(each -> each.segment.stamp()));
  }

  private static FixedKey key(Archive archive, long turn) {
    return new FixedKey(archive.store(), archive.cluster() + ".newest." + turn);
  }

  private static Optional<Pointer> parse(String text) {
    String[] words = text.split(" ", -1);
    return SegmentName.parse(words[0])
        .filter(any -> words.length > 1 && words[1].matches("-?\\d{1,18}"))
        .map(name -> new Pointer(name, Long.parseLong(words[1])));
  }

  boolean isAfter(@Nullable SegmentName head) {
    return head == null || head.stamp().isBefore(segment.stamp());
  }

  /**
   * Describes the loss or damage of the segment, after a later listing has ended before it.
   *
   * @throws IOException if the segment is whole, so that the listing is wrong
   */
  String loss(Archive archive) throws IOException {
    try {
      var unused = archive.segment(segment);
    } catch (DamagedObjectException e) {
      return String.valueOf(e.getMessage());
    } catch (IOException | RuntimeException e) {
      if (archive.store() instanceof SizedListing) {
        throw e; // Only the library's own stores tell a missing object from a failure.
      }
      return "%s is neither listed nor readable: %s".formatted(segment, Problems.describe(e));
    }
    throw new IOException(
        "the listing of %s is incomplete: it lacks %s.%s of %s, which can be read. Some servers end a listing at the delete markers of a versioned bucket. Remove those markers, or copy the objects to another place"
            .formatted(archive.store(), archive.cluster(), segment, segment.time()));
  }
}
