package org.raftactors.state.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The kinds of RocksDB's errors, also where the operating system does not speak English. */
class RocksErrorsTest {

  @ParameterizedTest
  @CsvSource({
    "IOError, NoSpace, While appending to file: Kein Platz, FULL, FULL",
    "IOError, Undefined, Max allowed space was reached, FULL, FULL",
    "IOError, None, While appending to file: Disk quota exceeded, FULL, FULL",
    "IOError, Undefined, While open a file for random read: Nicht gefunden, DAMAGED, DAMAGED",
    "IOError, None, While pread offset 0 len 4: Eingabefehler, DAMAGED, DAMAGED",
    "IOError, None, While open a file for appending: Keine Berechtigung, OTHER, OTHER",
    "IOError, None, While lock file: Nicht bereit, OTHER, OTHER",
    "Corruption, None, block checksum mismatch, DAMAGED, DAMAGED",
    "Corruption, None, IO error: Too many open files, OTHER, OTHER",
    "NotSupported, None, Unsupported compression method for this build: LZ4, OTHER, OTHER",
    "Corruption, None, Compression type not supported or not built-in: LZ4, OTHER, OTHER",
    "InvalidArgument, None, Compression type LZ4 is not linked with the binary., OTHER, OTHER",
    "InvalidArgument, None, Column families not opened, OTHER, DAMAGED"
  })
  void error_hasItsKind(
      Status.Code code, Status.SubCode subCode, String text, Fault inUse, Fault atOpening) {
    RocksDB.loadLibrary();
    RocksDBException error = new RocksDBException(new Status(code, subCode, text));

    assertThat(RocksErrors.faultOf(error)).isEqualTo(inUse);
    assertThat(Fault.of(RocksErrors.opening(Path.of("state"), error))).isEqualTo(atOpening);
  }

  @Test
  void missingFile_hasTheUndefinedSubCode(@TempDir Path directory) {
    RocksDB.loadLibrary();
    String missing = directory.resolve("missing/current").toString();

    Status status =
        catchThrowableOfType(RocksDBException.class, () -> RocksDB.open(missing).close())
            .getStatus();

    assertThat(status.getCode()).isEqualTo(Status.Code.IOError);
    assertThat(status.getSubCode()).isEqualTo(Status.SubCode.Undefined);
  }
}
