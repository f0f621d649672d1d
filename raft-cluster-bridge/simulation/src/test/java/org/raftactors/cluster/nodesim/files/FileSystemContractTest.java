package org.raftactors.cluster.nodesim.files;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same operations on the real file system and on a simulated disk, and compares them. */
class FileSystemContractTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "a/a", "a/b", "b/a", "a/a/a");
  private static final List<Set<OpenOption>> MODES =
      List.of(
          Set.of(READ),
          Set.of(WRITE),
          Set.of(READ, WRITE, CREATE),
          Set.of(READ, WRITE, CREATE_NEW),
          Set.of(WRITE, CREATE, TRUNCATE_EXISTING),
          Set.of(CREATE, APPEND),
          Set.of(READ, WRITE, CREATE, DELETE_ON_CLOSE));

  private final SimulatedDisk disk = new SimulatedDisk("n1", () -> 0);

  private interface Step {
    @Nullable Object run(Path root) throws IOException;
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void operations_giveTheResultsAndErrorsOfLinux(@TempDir Path temporary) throws IOException {
    for (int seed = 0; seed < 60; seed++) {
      Path real = Files.createDirectory(temporary.resolve("s" + seed));
      Path simulated = Files.createDirectory(disk.path("/s" + seed));
      SplittableRandom random = new SplittableRandom(seed);
      for (int i = 0; i < 60; i++) {
        int kind = random.nextInt(14);
        String one = NAMES.get(random.nextInt(NAMES.size()));
        String other = NAMES.get(random.nextInt(NAMES.size()));
        int number = random.nextInt(1000);
        // The model follows JDK 17. Later JDKs report some paths below a file as missing.
        if (Runtime.version().feature() > 17
            && (isBelowAFile(real.resolve(one)) || isBelowAFile(real.resolve(other)))) {
          continue;
        }
        Step step = root -> run(kind, root.resolve(one), root.resolve(other), number);
        assertThat(outcome(step, simulated) + tree(simulated))
            .as("seed %d, step %d of kind %d with %s, %s, %d", seed, i, kind, one, other, number)
            .isEqualTo(outcome(step, real) + tree(real));
      }
    }
  }

  private static boolean isBelowAFile(Path path) {
    Path parent = path.getParent();
    return parent != null && (Files.isRegularFile(parent) || isBelowAFile(parent));
  }

  private static Object run(int kind, Path one, Path other, int number) throws IOException {
    return switch (kind) {
      case 0 -> Files.createDirectory(one).endsWith("a");
      case 1 -> Files.writeString(one, "text " + number).endsWith("a");
      case 2 -> Files.deleteIfExists(one);
      case 3 -> Files.move(one, other, ATOMIC_MOVE).endsWith("a");
      case 4 -> Files.move(one, other).endsWith("a");
      case 5 -> Files.createLink(one, other).endsWith("a");
      case 6 -> Files.readAttributes(one, BasicFileAttributes.class).isDirectory();
      case 7 -> List.of(Files.exists(one), Files.notExists(one), Files.isWritable(one));
      case 8 -> Files.isSameFile(one, other);
      case 9 -> Files.readString(one);
      case 10 -> {
        try (Stream<Path> entries = Files.list(one)) {
          yield entries.count();
        }
      }
      default -> useChannel(one, number);
    };
  }

  private static Object useChannel(Path file, int number) throws IOException {
    Set<OpenOption> mode = MODES.get(number % MODES.size());
    try (FileChannel channel = FileChannel.open(file, mode)) {
      List<Object> seen = new ArrayList<>();
      if (Files.isDirectory(file)) {
        channel.force(true);
        return seen;
      }
      ByteBuffer read = ByteBuffer.allocate(6);
      seen.add(outcome(unused -> channel.write(ascii("w" + number)), file));
      seen.add(outcome(unused -> channel.write(ascii("p"), number % 17), file));
      seen.add(outcome(unused -> channel.read(read, number % 11), file));
      seen.add(outcome(unused -> channel.truncate(number % 23).size(), file));
      seen.add(outcome(unused -> channel.read(read), file));
      seen.add(outcome(unused -> channel.tryLock().isValid(), file));
      seen.add(outcome(unused -> channel.tryLock().isValid(), file));
      return List.of(seen, channel.position(), Arrays.toString(read.array()), Files.exists(file));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void paths_behaveLikeUnixPaths() {
    List<String> texts = List.of("", "/", "a", "/a", "a/b", "/a//b/", "/a/./b/../c", "/..", "b");
    for (String one : texts) {
      for (String other : texts) {
        assertThat(describe(disk.path(one), disk.path(other)))
            .as("'%s' and '%s'", one, other)
            .isEqualTo(describe(Path.of(one), Path.of(other)));
      }
    }
  }

  private static String describe(Path one, Path other) {
    return Arrays.asList(
            one,
            one.getParent(),
            one.getFileName(),
            one.getRoot(),
            one.getNameCount(),
            one.normalize(),
            one.resolve(other),
            one.resolveSibling(other),
            one.startsWith(other),
            one.endsWith(other),
            one.equals(other),
            outcome(one::relativize, other))
        .toString();
  }

  private static String outcome(Step step, Path root) {
    try {
      return String.valueOf(step.run(root));
    } catch (FileSystemException e) {
      // The reasons depend on the locale.
      return e.getClass().getSimpleName();
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      return e.getClass().getName();
    }
  }

  private static Map<String, String> tree(Path root) throws IOException {
    Map<String, String> tree = new TreeMap<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path each : all.toList()) {
        tree.put(
            root.relativize(each).toString(),
            Files.isDirectory(each) ? "/" : Files.readString(each));
      }
    }
    return tree;
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }
}
