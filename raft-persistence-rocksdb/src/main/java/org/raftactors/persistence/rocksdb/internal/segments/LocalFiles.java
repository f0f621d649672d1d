package org.raftactors.persistence.rocksdb.internal.segments;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.FreeSpace;
import org.raftactors.persistence.rocksdb.internal.files.OwnerOnly;

/** The files of a real directory. */
public record LocalFiles(Path directory) implements SegmentFiles {

  private interface Call<T> {
    T call() throws IOException;
  }

  private interface Action {
    void run() throws IOException;
  }

  private static <T> T call(Call<T> call) {
    try {
      return call.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(Action action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public List<String> names() {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Open open(String name, Mode mode) {
    OpenOption[] options =
        switch (mode) {
          case READ -> new OpenOption[] {READ};
          case WRITE -> new OpenOption[] {WRITE};
          case CREATE -> new OpenOption[] {WRITE, CREATE, TRUNCATE_EXISTING};
        };
    return new Channel(call(() -> OwnerOnly.open(directory.resolve(name), options)));
  }

  @Override
  public void rename(String from, String to) {
    run(
        () ->
            Files.move(
                directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE));
  }

  @Override
  public void delete(String name) {
    run(() -> Files.deleteIfExists(directory.resolve(name)));
  }

  @Override
  public void syncNames() {
    run(() -> Directories.sync(directory));
  }

  @Override
  public long usableBytes() {
    try {
      return FreeSpace.usableBytes(directory);
    } catch (IOException e) {
      return Long.MAX_VALUE; // FreeSpace reports that the file system does not tell.
    }
  }

  private record Channel(FileChannel channel) implements Open {
    @Override
    public void read(ByteBuffer target, long position) {
      while (target.hasRemaining()
          && call(() -> channel.read(target, position + target.position())) > 0) {
        // Reads on until the buffer is full or the file ends.
      }
    }

    @Override
    public void write(ByteBuffer source, long position) {
      while (source.hasRemaining()) {
        run(() -> channel.write(source, position + source.position()));
      }
    }

    @Override
    public void sync() {
      run(() -> channel.force(false));
    }

    @Override
    public long size() {
      return call(channel::size);
    }

    @Override
    public void close() {
      run(channel::close);
    }
  }
}
