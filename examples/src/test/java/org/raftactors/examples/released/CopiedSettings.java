package org.raftactors.examples.released;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.Stream;

/**
 * The class path of an application that has copied all configuration files of a release, and now
 * runs today's code. The files for its includes hide today's files of those names. Its {@code
 * application.conf} and {@code raft-persistence.conf} begin with all {@code reference.conf} files
 * of the release. Until it is closed, it is the context class loader of the thread that made it.
 */
final class CopiedSettings extends ClassLoader implements AutoCloseable {

  private static final String REFERENCE = "reference";

  /** The changelog tells users to delete these settings. */
  private static final String UPGRADE_STEPS =
      """
      raft-actors.background-work.enabled = null
      raft-actors.codecs.changed-values = null
      raft-actors.determinism = null
      """;

  private final Path copies;

  CopiedSettings(String release, Path copies) throws IOException {
    super(Thread.currentThread().getContextClassLoader());
    this.copies = copies;
    try (InputStream files = Files.newInputStream(zip(release))) {
      Zip.unpack(files, copies);
    }
    StringBuilder defaults = new StringBuilder();
    for (Path file : filesIn(copies.resolve(REFERENCE))) {
      defaults.append(Files.readString(file)).append('\n');
    }
    defaults.append(UPGRADE_STEPS);
    Files.writeString(
        copies.resolve("application.conf"), defaults + "include classpath(\"raft-node.conf\")\n");
    Path journal = copies.resolve("raft-persistence.conf");
    if (Files.exists(journal)) {
      Files.writeString(journal, defaults + Files.readString(journal));
    }
    Thread.currentThread().setContextClassLoader(this);
  }

  /** Records the configuration files of today's libraries as those of a release. */
  static void record(String release, Path copies) throws IOException {
    Files.createDirectories(copies.resolve(REFERENCE));
    String pattern = "\\.\\./raft-[^/]+(/[^/]+)?/src/main/resources/[^/]+\\.conf";
    try (Stream<Path> found =
        Files.find(Path.of(".."), 6, (file, any) -> file.toString().matches(pattern))) {
      for (Path file : found.toList()) {
        String module = file.getName(file.getNameCount() - 5).toString();
        Files.copy(
            file,
            file.endsWith("reference.conf")
                ? copies.resolve(REFERENCE).resolve(module + ".conf")
                : copies.resolve(file.getFileName()));
      }
    }
    Zip.pack(copies, zip(release));
  }

  private static Path zip(String release) {
    return Released.file("conf-files-" + release + ".zip");
  }

  /** Returns the files that the application can load or include. */
  List<Path> files() throws IOException {
    return filesIn(copies);
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    Path copy = copies.resolve(name);
    return Files.isRegularFile(copy)
        ? Collections.enumeration(List.of(copy.toUri().toURL()))
        : super.getResources(name);
  }

  @Override
  public void close() {
    Thread.currentThread().setContextClassLoader(getParent());
  }
}
