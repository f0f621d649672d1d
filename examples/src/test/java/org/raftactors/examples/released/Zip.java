package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Directories as one small file. */
final class Zip {

  private static final Set<String> WITHOUT_DATA = Set.of("LOG", "LOCK");

  private Zip() {}

  static void pack(Path root, Path file) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(root)) {
      files = all.filter(Files::isRegularFile).filter(Zip::hasData).sorted().toList();
    }
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (Path each : files) {
        zip.putNextEntry(new ZipEntry(root.relativize(each).toString()));
        Files.copy(each, zip);
      }
    }
  }

  static void unpack(InputStream stream, Path root) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(stream)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = root.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }

  static boolean hasData(Path file) {
    return !WITHOUT_DATA.contains(String.valueOf(file.getFileName()));
  }
}
