package org.raftactors.persistence.rocksdb.internal.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ChecksumType;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Fixes the format of RocksDB's data files, and tells files that this RocksDB cannot read from
 * damaged files. RocksDB reports both as a corruption, but the remedy for damage would replace
 * healthy data by an older copy.
 *
 * <p>The methods only read. They leave a file that cannot be read to the opening of the store,
 * which reports it.
 */
public final class RocksDbFormat {

  /**
   * The {@code format_version} of new data files, which every supported RocksDB reads. Without this
   * choice, each upgrade of RocksDB could close the way back.
   */
  public static final int WRITTEN = 6;

  /** The default of RocksDB 11, which stores of release 0.6.0 and older have. */
  private static final int RELEASED = 7;

  /** A data file ends with its format in four bytes, and with this number. */
  private static final long MAGIC = 0x88e241b785f4cff7L;

  private static final int TAIL = Integer.BYTES + Long.BYTES;

  private static final String VERSION_LINE = "rocksdb_version=";

  private RocksDbFormat() {}

  /** Makes the table options on which every store builds. */
  public static BlockBasedTableConfig tables() {
    return new BlockBasedTableConfig()
        .setFormatVersion(WRITTEN)
        .setChecksumType(ChecksumType.kXXH3);
  }

  /**
   * Gives the refusal of a database that has a data file in a format which the running RocksDB
   * lacks. An opening might not read that file, and a later read would take it for damage.
   */
  public static Optional<String> refusal(Path directory) {
    TreeMap<Integer, Path> samples = new TreeMap<>();
    files(directory, OwnFiles.TABLES).forEach(file -> samples.putIfAbsent(formatOf(file), file));
    for (var sample : samples.tailMap(WRITTEN, false).descendingMap().entrySet()) {
      int format = sample.getKey();
      if ((!isDamaged(format) || laterWriter(directory).isPresent())
          && isUnknown(sample.getValue())) {
        String detail = sample.getValue().getFileName() + " has the format_version " + format;
        return Optional.of(
            sentence(directory, detail, format <= RELEASED ? RocksDbVersion.BUILT_WITH : null));
      }
    }
    return Optional.empty();
  }

  /** Gives the refusal for a failed opening whose cause is, or may be, the running RocksDB. */
  public static Optional<String> refusal(Path directory, RocksDBException failure) {
    boolean isUnreadable =
        is(failure, Status.Code.Corruption) || is(failure, Status.Code.NotSupported);
    boolean isCertainDamage = says(failure, "checksum mismatch", "no such file", "size mismatch");
    return lacksFeature(failure)
            || (isUnreadable && !isCertainDamage && laterWriter(directory).isPresent())
        ? Optional.of(sentence(directory, String.valueOf(failure.getMessage()), null))
        : Optional.empty();
  }

  /**
   * Tells whether RocksDB lacks a compression or another feature. It finds that out after it has
   * verified the checksum of the block. An opening wraps such errors in a corruption, so only their
   * words are left.
   */
  public static boolean lacksFeature(RocksDBException failure) {
    return says(
        failure,
        "not linked with the binary",
        "unsupported compression",
        "not supported in this build",
        "not supported or not built-in",
        "not recognized/supported",
        "unsupported blockbasedtable format_version",
        "future feature",
        "unrecognized feature",
        "newer version of rocksdb");
  }

  /** Gives the sentences that follow an error of which {@link #lacksFeature} is true. */
  public static String remedyForFeature() {
    return "The cause is this build of RocksDB %s, and not the data. %s"
        .formatted(RocksDbVersion.running(), RocksDbVersion.BUILT_WITH.remedy());
  }

  private static String sentence(Path directory, String detail, @Nullable RocksDbVersion reader) {
    RocksDbVersion running = RocksDbVersion.running();
    Optional<RocksDbVersion> writer = laterWriter(directory);
    String remedy =
        writer
            .or(() -> Optional.ofNullable(reader))
            .or(() -> Optional.of(RocksDbVersion.BUILT_WITH).filter(running::isBefore))
            .map(RocksDbVersion::remedy)
            .orElse("Use the version and the build of RocksDB that has written the store");
    return ("This application has RocksDB %s, which cannot read the store in %s%s (%s). Raft Actors"
            + " is built with RocksDB %s. Nothing was changed, so keep the directory as it is. %s")
        .formatted(
            running,
            directory,
            writer.map(version -> ", last used by RocksDB " + version).orElse(""),
            detail,
            RocksDbVersion.BUILT_WITH,
            remedy);
  }

  /** The format has no checksum that an older RocksDB could verify, so its number must tell. */
  private static boolean isDamaged(int format) {
    boolean hasFlippedBit =
        Integer.bitCount(format ^ WRITTEN) == 1 || Integer.bitCount(format ^ RELEASED) == 1;
    return format > RELEASED && (hasFlippedBit || format > Byte.MAX_VALUE);
  }

  private static boolean isUnknown(Path file) {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      return false;
    } catch (RocksDBException e) {
      return says(e, "unsupported format_version") || lacksFeature(e);
    }
  }

  /** Gives 0 for a file that does not end as a data file does, such as an unfinished file. */
  private static int formatOf(Path file) {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[TAIL];
      in.seek(Math.max(0, in.length() - TAIL));
      in.readFully(bytes);
      ByteBuffer tail = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      return tail.getLong(Integer.BYTES) == MAGIC ? tail.getInt(0) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  /** Each opening that succeeds writes its version into a new file of options. */
  private static Optional<RocksDbVersion> laterWriter(Path directory) {
    return files(directory, OwnFiles.OPTIONS).stream()
        .flatMap(file -> writerOf(file).stream())
        .reduce((one, other) -> one.isBefore(other) ? other : one)
        .filter(RocksDbVersion.running()::isBefore);
  }

  private static Optional<RocksDbVersion> writerOf(Path options) {
    try {
      return Files.readAllLines(options, ISO_8859_1).stream()
          .map(String::strip)
          .filter(line -> line.startsWith(VERSION_LINE))
          .findFirst()
          .flatMap(line -> RocksDbVersion.parse(line.substring(VERSION_LINE.length())));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static List<Path> files(Path directory, OwnFiles kind) {
    try {
      return kind.in(directory);
    } catch (IOException e) {
      return List.of();
    }
  }

  private static boolean is(RocksDBException failure, Status.Code code) {
    return failure.getStatus() != null && failure.getStatus().getCode() == code;
  }

  private static boolean says(RocksDBException failure, String... phrases) {
    String text = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
    return Stream.of(phrases).anyMatch(text::contains);
  }
}
