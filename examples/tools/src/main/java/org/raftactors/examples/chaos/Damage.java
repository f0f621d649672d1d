package org.raftactors.examples.chaos;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Damages files of a node that is down, as a bad disk would: a bit in the middle, or the end is
 * missing. It strikes RocksDB's log and data files, the segments of the store, and snapshots.
 */
final class Damage {

  private static final String SEGMENT = ".segment";
  private static final int BLOCK = 4096;
  private static final List<String> KINDS = List.of(".log", SEGMENT, ".sst", ".snapshot");

  /** Beside segments, RocksDB's log holds only a new store's id, whose loss cannot be undone. */
  private static final List<String> KINDS_BESIDE_FRAMES = List.of(SEGMENT, ".sst", ".snapshot");

  /** The database of a state store has no log. Its manifest lists its data files. */
  private static final List<String> KINDS_OF_STATE = List.of(".sst", "MANIFEST-");

  private static final int AT_MOST = 3;

  private Damage() {}

  /** A damaged file, with its content before and after the damage. */
  static final class Wound {
    private final Path file;
    private final String text;
    private final byte[] before;
    private final byte[] after;

    private Wound(Path file, String text, byte[] before) throws IOException {
      this.file = file;
      this.text = text;
      this.before = before;
      this.after = Files.readAllBytes(file);
    }

    /** Puts the original back, unless the node has changed the file: it would be an older copy. */
    boolean undo() throws IOException {
      boolean unchanged = Files.exists(file) && Arrays.equals(Files.readAllBytes(file), after);
      if (unchanged) {
        Files.write(file, before);
      }
      return unchanged;
    }

    /** Describes the damage, for people. */
    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * Damages one to three files. The first damage lies in the frames of a segment, if there are any,
   * because most other bytes of a segment are never read.
   *
   * @param directory directory of all files of the node
   * @param random says which files, and how
   * @return each damage; empty if there was nothing to damage
   * @throws IOException if that fails
   */
  static List<Wound> strike(Path directory, Random random) throws IOException {
    List<Wound> done = new ArrayList<>();
    List<Path> written = new ArrayList<>();
    for (Path segment : files(directory, List.of(SEGMENT))) {
      if (bytesOfFrames(segment) > 0) {
        written.add(segment);
      }
    }
    int count = 1 + random.nextInt(AT_MOST);
    if (!written.isEmpty()) {
      Path segment = written.get(random.nextInt(written.size()));
      done.add(wound(directory, segment, bytesOfFrames(segment), random));
    }
    List<String> kinds = written.isEmpty() ? KINDS : KINDS_BESIDE_FRAMES;
    done.addAll(strike(directory, kinds, count - done.size(), random));
    return done;
  }

  /** Damages one to three files of the database in a state store. */
  static List<String> strikeState(Path database, Random random) throws IOException {
    return strike(database, KINDS_OF_STATE, 1 + random.nextInt(AT_MOST), random).stream()
        .map(wound -> "state: " + wound)
        .toList();
  }

  private static List<Wound> strike(Path directory, List<String> kinds, int count, Random random)
      throws IOException {
    List<Wound> done = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      List<Path> files = files(directory, List.of(kinds.get(random.nextInt(kinds.size()))));
      files = files.isEmpty() ? files(directory, kinds) : files;
      if (!files.isEmpty()) {
        Path file = files.get(random.nextInt(files.size()));
        done.add(wound(directory, file, Files.size(file), random));
      }
    }
    return done;
  }

  private static Wound wound(Path directory, Path file, long firstBytes, Random random)
      throws IOException {
    byte[] before = Files.readAllBytes(file);
    String name = directory.relativize(file).toString();
    long at = random.nextLong(firstBytes);
    String text =
        random.nextInt(3) == 0 ? cut(file, name, at) : flip(file, name, at, random.nextInt(8));
    return new Wound(file, text, before);
  }

  /** Each block of a frame begins with the number in the segment's name. */
  private static long bytesOfFrames(Path segment) throws IOException {
    long generation = Long.parseLong(String.valueOf(segment.getFileName()).replace(SEGMENT, ""));
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
    int end = 0;
    while (end + BLOCK <= bytes.limit() && bytes.getLong(end) == generation) {
      end += BLOCK;
    }
    return end;
  }

  /** Removes all that is in a directory, as a new disk would. */
  static void wipe(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
          if (!file.equals(directory)) { // it may be a mount point
            Files.delete(file);
          }
        }
      }
    }
  }

  private static List<Path> files(Path directory, List<String> kinds) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        String name = String.valueOf(file.getFileName());
        if (kinds.stream().anyMatch(kind -> name.endsWith(kind) || name.startsWith(kind))
            && Files.size(file) > 0) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static String cut(Path file, String name, long left) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      long size = open.length();
      open.setLength(left);
      return "%s cut from %d to %d bytes".formatted(name, size, left);
    }
  }

  private static String flip(Path file, String name, long at, int bit) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.seek(at);
      int before = open.read();
      open.seek(at);
      open.write(before ^ (1 << bit));
      return "%s has another bit in byte %d of %d".formatted(name, at, open.length());
    }
  }
}
