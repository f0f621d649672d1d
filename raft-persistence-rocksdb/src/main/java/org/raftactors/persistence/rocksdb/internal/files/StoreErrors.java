package org.raftactors.persistence.rocksdb.internal.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns what went wrong into a message that names the place, the cause and what to do. */
public final class StoreErrors {

  /** Less room than this for a file of a few pages. */
  private static final long FULL = 64 << 10;

  private StoreErrors() {}

  public static RocksDbStoreException opening(StoreSettings settings, RocksDBException cause) {
    String at = "The RocksDB store at " + settings.directory();
    String key = settings.configPath() + ".directory";
    String detail = cause.getMessage();
    if (isLock(detail)) {
      return locked(settings, String.valueOf(detail), cause);
    }
    if (isNoSpace(cause)) {
      return full(settings.directory(), cause);
    }
    Optional<String> refusal = RocksDbFormat.refusal(settings.directory(), cause);
    if (refusal.isPresent()) {
      return otherRocksDb(settings.directory(), refusal.get(), cause);
    }
    Reason reason = reason(cause);
    return switch (reason) {
      case CORRUPTED -> damagedFiles(settings, String.valueOf(detail), cause);
      case FORMAT ->
          error(
              reason,
              settings.directory(),
              at
                  + " does not hold the data of this plugin ("
                  + detail
                  + "). Point "
                  + key
                  + " at another directory, or use the program that wrote it.",
              cause);
      default ->
          error(
              reason,
              settings.directory(),
              at
                  + " cannot be opened ("
                  + detail
                  + "). Check that the disk is mounted, has space, and lets this user write.",
              cause);
    };
  }

  /** Anything that an opening has thrown. */
  public static RocksDbStoreException notOpened(Path directory, Throwable cause) {
    if (cause instanceof IncompatibleClassChangeError missing) {
      return otherRocksDb(directory, RocksDbVersion.running().lacks(missing), cause);
    }
    return cause instanceof RocksDbStoreException known ? known : unavailable(directory, cause);
  }

  /** A failed opening without the right to write. */
  public static RocksDbStoreException openingToRead(Path directory, RocksDBException cause) {
    return RocksDbFormat.refusal(directory, cause)
        .map(refusal -> otherRocksDb(directory, refusal, cause))
        .orElseGet(() -> reading(directory, "its files", cause));
  }

  /** Fails, before a database is opened, if the running RocksDB cannot read its data files. */
  public static void refuseLaterFormat(Path directory) {
    Optional<String> refusal = RocksDbFormat.refusal(directory);
    if (refusal.isPresent()) {
      throw otherRocksDb(directory, refusal.get(), null);
    }
  }

  /** The reason is not {@code FORMAT}, because a replica treats that reason as damage. */
  public static RocksDbStoreException otherRocksDb(
      @Nullable Path directory, String refusal, @Nullable Throwable cause) {
    return error(Reason.CONFIGURATION, directory, refusal + ".", cause);
  }

  public static RocksDbStoreException locked(
      StoreSettings settings, String detail, @Nullable Throwable cause) {
    return error(
        Reason.LOCKED,
        settings.directory(),
        "The RocksDB store at "
            + settings.directory()
            + " is locked by another process or actor system ("
            + detail
            + "). Stop the other one, or give this one a directory of its own with "
            + settings.configPath()
            + ".directory.",
        cause);
  }

  public static RocksDbStoreException damagedFiles(
      StoreSettings settings, String detail, @Nullable Throwable cause) {
    return error(
        Reason.CORRUPTED,
        settings.directory(),
        "The RocksDB store at "
            + settings.directory()
            + " is damaged ("
            + detail
            + "). Nothing was changed. "
            + (MarkFile.isKept(settings)
                ? "Acknowledged writes may be unreadable: restore the directory from a copy that"
                    + " has all of them. An older copy would open without an error and have"
                    + " forgotten the rest."
                : "With "
                    + settings.configPath()
                    + ".sync = off a power failure can do that: restore the directory from a copy,"
                    + " or delete it to begin with nothing."),
        cause);
  }

  public static RocksDbStoreException reading(Path directory, String what, RocksDBException cause) {
    return error(
        reason(cause),
        directory,
        "The RocksDB store at "
            + directory
            + " could not read "
            + what
            + " ("
            + cause.getMessage()
            + ")."
            + (RocksDbFormat.lacksFeature(cause)
                ? " " + RocksDbFormat.remedyForFeature() + "."
                : ""),
        cause);
  }

  public static RocksDbStoreException files(
      Path directory, String what, UncheckedIOException cause) {
    return error(
        Reason.IO,
        directory,
        "The RocksDB store at %s could not read or write the files of %s (%s)."
            .formatted(directory, what, cause.getCause()),
        cause);
  }

  public static RocksDbStoreException damaged(
      Path directory, String what, DamagedRecordException cause) {
    return new RocksDbStoreException(
        cause.reason(),
        directory,
        "The RocksDB store at "
            + directory
            + " holds "
            + what
            + " but cannot read it: "
            + cause.getMessage()
            + ".",
        cause,
        null,
        cause.damage());
  }

  public static RocksDbStoreException missing(Path directory, String what, String detail) {
    return error(
        Reason.CORRUPTED,
        directory,
        "The RocksDB store at " + directory + " has lost " + what + ": " + detail + ".",
        null);
  }

  /** The store as a whole is not what it was when it acknowledged its writes. */
  public static RocksDbStoreException verdict(Path directory, StoreVerdict verdict) {
    return new RocksDbStoreException(
        Reason.CORRUPTED,
        directory,
        "The RocksDB store at "
            + directory
            + " cannot be trusted: "
            + verdict.detail()
            + ". Nothing was changed. Restore what it has lost, or replace the store by a new one"
            + " under a new identity.",
        null,
        verdict,
        null);
  }

  /** RocksDB has met damaged files: it takes no more writes, nor can it be trusted with any. */
  public static RocksDbStoreException writeMetDamage(Path directory, Throwable cause) {
    String detail = "a write met damage (" + cause.getMessage() + "), so the store stays closed";
    return new RocksDbStoreException(
        Reason.CORRUPTED,
        directory,
        "The RocksDB store at "
            + directory
            + " is damaged: "
            + detail
            + ". Whether the write is stored is unknown.",
        cause,
        new StoreVerdict(Kind.DAMAGED_FILES, detail),
        null);
  }

  /** While it is closed because the disk was full: nothing is written. */
  public static RocksDbStoreException full(Path directory, Throwable cause) {
    return error(
        Reason.NO_SPACE,
        directory,
        "The disk of the RocksDB store at "
            + directory
            + " is full ("
            + cause.getMessage()
            + "). Nothing is stored until there is room and the store has opened again.",
        cause);
  }

  public static RocksDbStoreException noRoomTo(String action, Path directory) {
    String text =
        "The RocksDB store at %s has too little room beyond min-free-disk to %s. Nothing is lost."
            + " Free some space, or enlarge the volume.";
    return error(Reason.NO_SPACE, directory, text.formatted(directory, action), null);
  }

  public static RocksDbStoreException writeFailed(Path directory, Throwable cause) {
    return error(
        Reason.WRITE_FAILED,
        directory,
        "A write or sync of the RocksDB store at "
            + directory
            + " failed ("
            + cause.getMessage()
            + "). Whether it is stored is known after the next recovery. The store closes and opens"
            + " again.",
        cause);
  }

  public static RocksDbStoreException unavailable(Path directory, Throwable cause) {
    return error(
        Reason.UNAVAILABLE,
        directory,
        "The RocksDB store at " + directory + " is not open: " + cause.getMessage(),
        cause);
  }

  /** The rest of the disk is kept for those who may use it. */
  public static RocksDbStoreException reserved(StoreSettings settings) {
    return error(
        Reason.NO_SPACE,
        settings.directory(),
        "The disk of the RocksDB store at "
            + settings.directory()
            + " is nearly full: what "
            + settings.configPath()
            + ".min-free-disk = "
            + settings.minFreeDisk()
            + " keeps free is reserved. It was not stored. Make room.",
        null);
  }

  public static RocksDbStoreException tooLarge(StoreSettings settings, long bytes) {
    return error(
        Reason.TOO_LARGE,
        settings.directory(),
        "A write of "
            + bytes
            + " bytes is larger than "
            + settings.configPath()
            + ".max-queued-bytes = "
            + settings.maxQueuedBytes()
            + ". It was not stored. Write less at a time, or raise the limit.",
        null);
  }

  public static RocksDbStoreException queueFull(StoreSettings settings, long bytes) {
    String path = settings.configPath();
    return error(
        Reason.QUEUE_FULL,
        settings.directory(),
        "The RocksDB store at "
            + settings.directory()
            + " has too much waiting to take an operation of "
            + bytes
            + " bytes that nobody waits for ("
            + path
            + ".max-queued-writes = "
            + settings.maxQueuedWrites()
            + ", "
            + path
            + ".max-queued-bytes = "
            + settings.maxQueuedBytes()
            + "). It was not stored. Write less at a time, or raise the limit.",
        null);
  }

  public static RocksDbStoreException closed(Path directory) {
    return error(
        Reason.CLOSED,
        directory,
        "The RocksDB store at " + directory + " is closed: its actor system is terminating.",
        null);
  }

  public static RocksDbStoreException error(
      Reason reason, @Nullable Path directory, String message, @Nullable Throwable cause) {
    return new RocksDbStoreException(reason, directory, message, cause);
  }

  private static boolean isLock(@Nullable String detail) {
    if (detail == null) {
      return false;
    }
    String lower = detail.toLowerCase(Locale.ROOT);
    return lower.contains("lock file") || lower.contains("lock hold by");
  }

  public static boolean isCorruption(Throwable cause) {
    return cause instanceof RocksDBException rocks && reason(rocks) == Reason.CORRUPTED;
  }

  /**
   * Also by the free space: Java tells a full disk in words alone, which are those of the system's
   * language.
   */
  public static boolean isNoSpace(Path directory, Throwable cause) {
    if (isNoSpace(cause)) {
      return true;
    }
    try {
      return (cause instanceof IOException || cause instanceof UncheckedIOException)
          && FreeSpace.usableBytes(directory) < FULL;
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isNoSpace(Throwable cause) {
    if (cause instanceof RocksDBException rocks
        && rocks.getStatus() != null
        && rocks.getStatus().getSubCode() == Status.SubCode.NoSpace) {
      return true;
    }
    String detail = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    return detail.contains("no space left") || detail.contains("quota exceeded");
  }

  private static Reason reason(RocksDBException cause) {
    Status status = cause.getStatus();
    if (status == null) {
      return Reason.IO;
    } else if (RocksDbFormat.lacksFeature(cause)) {
      return Reason.CONFIGURATION;
    }
    return switch (status.getCode()) {
      case Corruption -> Reason.CORRUPTED;
      case InvalidArgument, NotSupported -> Reason.FORMAT;
      default -> Reason.IO;
    };
  }
}
