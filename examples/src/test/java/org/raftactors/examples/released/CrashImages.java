package org.raftactors.examples.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies of a directory in which a node runs, each as a kill at one moment would leave it. The node
 * goes on writing, so its files are read until two readings in a row are equal.
 */
final class CrashImages {

  private final Path source;
  private final Path target;
  private final List<Path> taken = new ArrayList<>();
  private Map<Path, ByteBuffer> last = Map.of();

  CrashImages(Path source, Path target) {
    this.source = source;
    this.target = target;
  }

  synchronized List<Path> taken() {
    return List.copyOf(taken);
  }

  /** Adds an image, unless it equals the last one. */
  synchronized void take() {
    try {
      Map<Path, ByteBuffer> files = atOneMoment();
      if (!files.equals(last)) {
        last = files;
        taken.add(write(files, target.resolve("image-" + taken.size())));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<Path, ByteBuffer> atOneMoment() throws IOException {
    Optional<Map<Path, ByteBuffer>> before;
    Optional<Map<Path, ByteBuffer>> now = read();
    do {
      before = now;
      now = read();
    } while (now.isEmpty() || !now.equals(before));
    return now.get();
  }

  /** Returns nothing if a file has vanished meanwhile. */
  private Optional<Map<Path, ByteBuffer>> read() throws IOException {
    Map<Path, ByteBuffer> files = new HashMap<>();
    try (Stream<Path> all = Files.walk(source)) {
      // Closing a lock file would release the node's lock, so only files with data are read.
      for (Path file : all.filter(Zip::hasData).filter(each -> !Files.isDirectory(each)).toList()) {
        files.put(source.relativize(file), ByteBuffer.wrap(Files.readAllBytes(file)));
      }
      return Optional.of(files);
    } catch (NoSuchFileException vanished) {
      return Optional.empty();
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static Path write(Map<Path, ByteBuffer> files, Path image) throws IOException {
    for (Map.Entry<Path, ByteBuffer> file : files.entrySet()) {
      Path copy = image.resolve(file.getKey());
      Files.createDirectories(copy.getParent());
      byte[] bytes = new byte[file.getValue().remaining()];
      file.getValue().get(0, bytes);
      Files.write(copy, bytes);
    }
    return image;
  }
}
