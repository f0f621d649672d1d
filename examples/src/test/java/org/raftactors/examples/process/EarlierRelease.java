package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.fixtures.FileTrees;
import org.raftactors.fixtures.Installed;

/**
 * The key-value node of an earlier release, with its own scripts, built from the history of this
 * repository against today's libraries, but with the RocksDB of the last release. The jars are kept
 * in {@code target}.
 */
enum EarlierRelease {
  /** Release 0.1.0. */
  FIRST("906509b"),

  /** Release 0.6.0. */
  SIXTH("71d54452"),

  /** Release 0.8.0, which is the only release that a node can run beside. */
  EIGHTH("af206c722");

  /** A service that records needs only these modules. */
  private static final List<String> CORE =
      List.of(
          "raft-actors",
          "raft-persistence-rocksdb",
          "raft-cluster-bridge/state",
          "raft-cluster-bridge");

  private static final List<String> FURTHER =
      List.of(
          "raft-cluster-bridge/admin",
          "raft-cluster-bridge/metrics",
          "raft-cluster-bridge/persistence",
          "examples");
  private static final Pattern NOT_OF_A_NODE =
      Pattern.compile(
          "/(testkit|benchmark|chaos|simulation|embedding|examples/process|demo|recipes|billing)/"
              + "|/ThrowAwayCa|/DiskSimulation|/MachineTestKit|/RaftTracing");

  /** {@link SwitchOverIT} runs this recipe as the release has taught it. */
  private static final String LEDGER = "recipes/Ledger.java";

  /** Replaces the only class that needs the optional Pekko Discovery, which the examples lack. */
  private static final String WITHOUT_DISCOVERY =
      """
      final class PekkoLookup {
        static java.util.concurrent.CompletionStage<java.util.List<ContactPoints.Point>> lookUp(
            Object system, String service) {
          throw new UnsupportedOperationException("this build has no discovery");
        }
      }
      """;

  private final String commit;

  EarlierRelease(String commit) {
    this.commit = commit;
  }

  private Path root() {
    return Path.of("target", "release-" + commit).toAbsolutePath();
  }

  private Path lib() {
    return root().resolve("examples/target/lib");
  }

  /** Returns its {@code kv-node}. A history without the release counts as a missing program. */
  Path script() throws IOException, InterruptedException {
    buildOnce(CORE);
    buildOnce(FURTHER);
    return root().resolve("examples/bin/kv-node");
  }

  private synchronized void buildOnce(List<String> modules)
      throws IOException, InterruptedException {
    // Tests in other JVMs may need the same release. Closing the channel releases the lock.
    Path lock = root().resolveSibling("release-" + commit + ".lock");
    try (FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var unused = channel.lock();
      unpackOnce();
      for (String module : modules) {
        Path jar = jarOf(module);
        if (Files.exists(root().resolve(module)) && !Files.exists(jar)) {
          Path draft = root().resolve("draft.jar");
          build(module, draft);
          Files.move(draft, jar);
        }
      }
    }
  }

  private Path jarOf(String module) {
    return module.equals("examples")
        ? examples()
        : lib().resolve(module.replace('/', '-') + "-" + commit + ".jar");
  }

  private void unpackOnce() throws IOException, InterruptedException {
    Path built = root().resolve("built-against");
    List<Path> libraries = libraries();
    if (!Files.exists(built) || !Files.readString(built).equals(libraries.toString())) {
      unpack();
      for (Path library : libraries) {
        Files.createSymbolicLink(lib().resolve(library.getFileName()), library);
      }
      Files.writeString(built, libraries.toString());
    }
  }

  /** Returns a class path for a service that records, and builds no other module. */
  String coreClassPath() throws IOException, InterruptedException {
    buildOnce(CORE);
    return lib() + "/*";
  }

  /** Returns the class path of its modules and their libraries. */
  String classPath() throws IOException, InterruptedException {
    script();
    return lib() + "/*";
  }

  /** Returns the jar of its key-value service. */
  Path examples() {
    return lib().resolveSibling("raft-actors-examples-" + commit + ".jar");
  }

  private List<Path> libraries() throws IOException {
    Stream<Path> shared =
        files(root().resolveSibling("lib"), ".jar").stream()
            .filter(jar -> !jar.getFileName().toString().matches("(raft|rocksdbjni)-.*"));
    List<Path> own = files(root().resolveSibling("lib-of-earlier-releases"), ".jar");
    return Stream.concat(shared, own.stream()).toList();
  }

  private void unpack() throws IOException, InterruptedException {
    Installed.program("git");
    Installed.program("tar");
    Programs.Result found = Programs.run("git", "cat-file", "-e", commit + "^{commit}");
    Installed.require(
        found.status() == 0,
        "the history of this copy lacks commit " + commit + ": " + found.output());
    FileTrees.deleteIfExists(root());
    Files.createDirectories(lib());
    String archive = root().resolve("sources.tar").toString();
    succeed("git", "-C", "..", "archive", "-o", archive, commit);
    succeed("tar", "-xf", archive, "-C", root().toString());
    for (Path lookup : files(root(), "/PekkoLookup.java")) {
      String ofPackage = Files.readAllLines(lookup).get(0);
      Files.writeString(lookup, ofPackage + "\n" + WITHOUT_DISCOVERY);
    }
  }

  private static void succeed(String... command) throws IOException, InterruptedException {
    Programs.Result result = Programs.run(command);
    assertThat(result.status()).as(result.output()).isZero();
  }

  private void build(String module, Path jar) throws IOException {
    Path main = root().resolve(module).resolve("src/main");
    String classes = root().resolve(module).resolve("classes").toString();
    String path =
        files(lib(), ".jar").stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    Stream<String> options =
        Stream.of(
            "-parameters",
            "-proc:none",
            "-nowarn",
            "-XDstringConcat=inline",
            "-encoding",
            "UTF-8",
            "-cp",
            path,
            "-d",
            classes);
    Stream<String> sources =
        files(main, ".java").stream()
            .filter(
                file ->
                    file.endsWith(LEDGER)
                        || !NOT_OF_A_NODE.matcher(main.relativize(file).toString()).find())
            .map(Path::toString);
    tool("javac", Stream.concat(options, sources).toArray(String[]::new));
    tool("jar", "c0f", jar.toString(), "-C", classes, ".");
    if (Files.exists(main.resolve("resources"))) {
      tool("jar", "u0f", jar.toString(), "-C", main + "/resources", ".");
    }
  }

  private static void tool(String name, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    int status = ToolProvider.findFirst(name).orElseThrow().run(writer, writer, arguments);
    assertThat(status).as("%s: %s", name, output).isZero();
  }

  private static List<Path> files(Path directory, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
    }
  }
}
