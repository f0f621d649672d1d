package org.raftactors.state.storage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.raftactors.StorageFailure;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns the exceptions of RocksDB and of the file system into classified failures. */
final class RocksErrors {

  /** With less free space than this, any error of the file system counts as a full disk. */
  private static final long NO_ROOM = 64 << 10;

  private RocksErrors() {}

  static StorageFailure failure(Path directory, String action, RocksDBException cause) {
    return failure(directory, action, faultOf(cause), cause);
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

  /** A database that cannot be opened counts as damaged, unless the cause lies outside it. */
  static StorageFailure opening(Path directory, RocksDBException cause) {
    Fault fault = faultOf(cause);
    boolean unusable = fault == Fault.OTHER && !isOfTheProcess(cause);
    return failure(directory, "be opened", unusable ? Fault.DAMAGED : fault, cause);
  }

  static boolean is(RocksDBException exception, Status.Code code) {
    return exception.getStatus() != null && exception.getStatus().getCode() == code;
  }

  static Fault faultOf(RocksDBException cause) {
    Status status = cause.getStatus();
    if ((status != null && status.getSubCode() == Status.SubCode.NoSpace) || saysFull(cause)) {
      return Fault.FULL;
    }
    String text = String.valueOf(cause.getMessage());
    // RocksDB also calls it a corruption if a limit or a permission keeps it from opening a file.
    if (isOfTheProcess(cause)) {
      return Fault.OTHER;
    }
    boolean unreadable = text.contains("No such file") || text.contains("While pread");
    return is(cause, Status.Code.Corruption) || unreadable ? Fault.DAMAGED : Fault.OTHER;
  }

  private static boolean isOfTheProcess(RocksDBException cause) {
    String text = String.valueOf(cause.getMessage());
    return Stream.of(
            "Too many open files",
            "Permission denied",
            "Read-only file system",
            "lock file",
            "lock hold by")
        .anyMatch(text::contains);
  }

  private static boolean saysFull(Exception cause) {
    String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
    return text.contains("no space left")
        || text.contains("quota exceeded")
        || text.contains("max allowed space");
  }
}
