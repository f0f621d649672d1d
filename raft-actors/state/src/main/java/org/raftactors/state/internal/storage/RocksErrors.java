package org.raftactors.state.internal.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.StorageFailure;
import org.raftactors.persistence.rocksdb.internal.files.RocksDbFormat;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns the exceptions of RocksDB and of the file system into classified failures. */
final class RocksErrors {

  /** With less free space than this, any error of the file system counts as a full disk. */
  private static final long NO_ROOM = 64 << 10;

  private RocksErrors() {}

  static StorageFailure failure(Path directory, String action, RocksDBException cause) {
    StorageFailure failure = failure(directory, action, faultOf(cause), cause);
    return RocksDbFormat.lacksFeature(cause)
        ? Fault.OTHER.failure(failure.getMessage() + ". " + RocksDbFormat.remedyForFeature(), cause)
        : failure;
  }

  /** Java reports a full disk only in the language of the system, so the free space decides. */
  static StorageFailure failure(Path directory, String action, IOException cause) {
    boolean full = saysFull(cause) || Room.freeBytes(directory) < NO_ROOM;
    return failure(directory, action, full ? Fault.FULL : Fault.OTHER, cause);
  }

  private static StorageFailure failure(
      Path directory, String action, Fault fault, Exception cause) {
    String detail = cause instanceof IOException ? cause.toString() : cause.getMessage();
    return fault.failure(
        "The state store in %s could not %s (%s)".formatted(directory, action, detail), cause);
  }

  /**
   * A database that cannot be opened counts as damaged, unless the cause lies outside it. The
   * operating system reports such a cause, for example a lock or a missing permission. The version
   * of RocksDB can be such a cause, too.
   */
  static StorageFailure opening(Path directory, RocksDBException cause) {
    Fault fault = faultOf(cause);
    Optional<String> refusal = RocksDbFormat.refusal(new Folders(directory).current(), cause);
    if (fault != Fault.FULL && refusal.isPresent()) {
      return Fault.OTHER.failure(refusal.get(), cause);
    }
    boolean isOutside = is(cause, Status.Code.IOError) || isOfTheProcess(cause);
    return failure(
        directory, "be opened", fault == Fault.OTHER && !isOutside ? Fault.DAMAGED : fault, cause);
  }

  static boolean is(RocksDBException exception, Status.Code code) {
    return exception.getStatus() != null && exception.getStatus().getCode() == code;
  }

  private static boolean has(RocksDBException exception, Status.SubCode subCode) {
    return exception.getStatus() != null && exception.getStatus().getSubCode() == subCode;
  }

  /**
   * The codes decide where they can, since the operating system's part of a message may be in any
   * language. Java has the one sub-code {@code Undefined} for a missing file and for the limit of
   * space, so RocksDB's own words tell these two apart. A failed read has no sub-code.
   */
  static Fault faultOf(RocksDBException cause) {
    if (has(cause, Status.SubCode.NoSpace) || saysFull(cause)) {
      return Fault.FULL;
    } else if (RocksDbFormat.lacksFeature(cause)) {
      return Fault.OTHER;
    }
    if (is(cause, Status.Code.Corruption)) {
      return isOfTheProcess(cause) ? Fault.OTHER : Fault.DAMAGED;
    }
    boolean isMissing = is(cause, Status.Code.IOError) && has(cause, Status.SubCode.Undefined);
    return isMissing || says(cause, "no such file", "while pread", "while reading")
        ? Fault.DAMAGED
        : Fault.OTHER;
  }

  /**
   * RocksDB also calls it a corruption if a limit or a permission keeps it from opening a file.
   * Only the text of the first error is left then.
   */
  private static boolean isOfTheProcess(RocksDBException cause) {
    return says(cause, "too many open files", "permission denied", "read-only file system");
  }

  /** A quota has no sub-code, and an error that RocksDB has wrapped has lost its sub-code. */
  private static boolean saysFull(Exception cause) {
    return says(cause, "no space left", "quota exceeded", "max allowed space");
  }

  private static boolean says(Exception cause, String... phrases) {
    String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    return Stream.of(phrases).anyMatch(text::contains);
  }
}
