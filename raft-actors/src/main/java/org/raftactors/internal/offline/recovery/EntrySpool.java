package org.raftactors.internal.offline.recovery;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Entries in a temporary file, on their way from a store that is open for reading to the same store
 * when it is open for writing. All are added first, then read in the same order. The file goes when
 * it is closed, or with the process.
 */
public final class EntrySpool implements Closeable {

  private final FileChannel file;
  private final DataOutputStream out;
  private @Nullable DataInputStream in;

  private EntrySpool(ProcessEnvironment process, Path directory) throws IOException {
    file =
        FileChannel.open(
            process.createTempFile(directory, "recovery", ".tmp"),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
  }

  /**
   * Takes the entries of some logs. Configurations become empty entries, since they name replicas
   * of the old cluster; those that change the fence stay.
   *
   * @param directory with room for the entries
   * @param logs of a store that is still open
   * @return the entries, to be closed
   * @throws IOException if they cannot be read or written
   */
  public static EntrySpool of(ProcessEnvironment process, Path directory, List<UsableLog> logs)
      throws IOException {
    EntrySpool spool = new EntrySpool(process, directory);
    try {
      for (UsableLog log : logs) {
        spool.add(log);
      }
    } catch (IOException | RuntimeException e) {
      spool.close();
      throw e;
    }
    return spool;
  }

  private void add(UsableLog log) throws IOException {
    if (log.last().index() > log.start().index()) {
      Set<Long> fencing =
          log.fenceChanges().stream().map(LogEntry::index).collect(Collectors.toSet());
      try {
        log.replica()
            .entries(
                log.start().index() + 1,
                log.last().index(),
                entry -> add(entry, fencing.contains(entry.index())));
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
  }

  private void add(LogEntry entry, boolean changesFence) {
    EntryKind kind =
        switch (entry.kind()) {
          case COMMAND, HOSTED -> entry.kind();
          case NO_OP, CONFIGURATION -> changesFence ? entry.kind() : EntryKind.NO_OP;
        };
    Payload payload = kind == EntryKind.NO_OP ? Payload.EMPTY : entry.payload();
    try {
      out.writeLong(entry.index());
      out.writeLong(entry.term());
      out.writeLong(entry.timestampMillis());
      out.writeUTF(kind.name());
      out.writeInt(payload.length());
      out.write(payload.bytes(), payload.offset(), payload.length());
      out.writeInt(payload.crc32c());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the next entry, which must have the given index. */
  LogEntry next(long expected) throws IOException {
    if (in == null) {
      out.flush();
      in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
    }
    long index = in.readLong();
    long term = in.readLong();
    long millis = in.readLong();
    EntryKind kind = EntryKind.valueOf(in.readUTF());
    Payload payload = Payload.of(in.readNBytes(in.readInt()));
    if (index != expected || payload.crc32c() != in.readInt()) {
      throw new IOException("entry " + expected + " was damaged in a temporary file");
    }
    return new LogEntry(index, term, millis, kind, payload);
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
