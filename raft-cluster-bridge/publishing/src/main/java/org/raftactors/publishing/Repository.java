package org.raftactors.publishing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A folder in the layout of a Maven repository. */
final class Repository {

  private final Path root;

  private Repository(Path root) {
    this.root = root;
  }

  /** Returns an empty repository, and deletes what an earlier run has left in the folder. */
  static Repository create(Path root) throws IOException {
    Files.createDirectories(root);
    try (Stream<Path> old = Files.walk(root)) {
      for (Path file : old.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    return new Repository(root);
  }

  void addPom(Pom pom) throws IOException {
    Files.writeString(file(pom, ".pom"), pom.xml());
  }

  /** Adds the three jars of a module under the name that the pom gives. */
  void addJars(Pom pom, BuiltModule module) throws IOException {
    for (String suffix : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
      Files.copy(module.jar(suffix), file(pom, suffix));
    }
    // The Javadoc plugin packs no resources, so its jar lacks the licence that the others have.
    try (FileSystem classes = FileSystems.newFileSystem(module.jar(".jar"));
        FileSystem javadoc = FileSystems.newFileSystem(file(pom, "-javadoc.jar"))) {
      Path from = classes.getPath("META-INF/LICENSE");
      Path to = Files.write(javadoc.getPath("META-INF/LICENSE"), Files.readAllBytes(from));
      Files.setLastModifiedTime(to, Files.getLastModifiedTime(from));
    }
  }

  /** Writes the checksums of all poms and jars. */
  void addChecksums() throws IOException, NoSuchAlgorithmException {
    for (Path file : artifacts()) {
      byte[] content = Files.readAllBytes(file);
      for (String algorithm : List.of("MD5", "SHA-1", "SHA-256", "SHA-512")) {
        Files.writeString(
            Path.of(file + "." + algorithm.replace("-", "").toLowerCase(Locale.ROOT)),
            HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(content)));
      }
    }
  }

  /** Signs all poms and jars with the program {@code gpg}, whose agent asks for the passphrase. */
  void sign(String key) throws IOException, InterruptedException {
    for (Path file : artifacts()) {
      Process gpg =
          new ProcessBuilder(
                  "gpg",
                  "--batch",
                  "--armor",
                  "--local-user",
                  key,
                  "--detach-sign",
                  file.toString())
              .redirectErrorStream(true)
              .start();
      String output = new String(gpg.getInputStream().readAllBytes(), UTF_8);
      if (gpg.waitFor() != 0) {
        throw new IOException(
            "gpg cannot sign with the key '%s' of the property publish.key: %s"
                .formatted(key, output.strip()));
      }
    }
  }

  /** Packs all files into one archive. */
  void zip(Path archive) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
      for (Path file : files()) {
        zip.putNextEntry(new ZipEntry(root.relativize(file).toString().replace('\\', '/')));
        Files.copy(file, zip);
      }
    }
  }

  private Path file(Pom pom, String suffix) throws IOException {
    Path folder =
        root.resolve(Pom.GROUP.replace('.', '/')).resolve(pom.artifact()).resolve(pom.version());
    return Files.createDirectories(folder).resolve(pom.artifact() + "-" + pom.version() + suffix);
  }

  private List<Path> artifacts() throws IOException {
    return files().stream().filter(file -> file.toString().matches(".*\\.(pom|jar)")).toList();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
