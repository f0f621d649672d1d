package org.raftactors.examples.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes directories so that any change of a name, a byte or a mode shows. */
final class FileHashes {

  private FileHashes() {}

  /** Returns the mode of each file and directory, and the hash of each file, by their paths. */
  static Map<String, String> of(Path... roots) throws IOException, NoSuchAlgorithmException {
    Map<String, String> all = new TreeMap<>();
    for (Path root : Stream.of(roots).filter(Files::exists).toList()) {
      try (Stream<Path> paths = Files.walk(root)) {
        for (Path path : paths.toList()) {
          String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
          all.put(path.toString(), Files.isDirectory(path) ? mode : mode + " " + hash(path));
        }
      }
    }
    return all;
  }

  private static String hash(Path file) throws IOException, NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
  }
}
