package org.raftactors.examples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.testkit.internal.ports.FreePorts;

/** A primary of PostgreSQL on loopback, and two standbys of which one must sync each commit. */
final class PostgresServers {

  private static final String USER = "postgres";
  private static final List<String> PROGRAMS =
      List.of("initdb", "pg_ctl", "pg_basebackup", "psql", "pgbench");
  private static final String SETTINGS =
      """
      listen_addresses = '127.0.0.1'
      unix_socket_directories = ''
      synchronous_standby_names = 'ANY 1 (s1, s2)'
      shared_buffers = 512MB
      max_wal_size = 4GB
      checkpoint_timeout = 15min
      max_connections = 300
      """;

  private final boolean isRoot = "root".equals(System.getProperty("user.name"));
  private final String password = UUID.randomUUID().toString();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final Path programs;
  private final Path root;
  private int port;

  PostgresServers(Path programs, Path root) {
    this.programs = programs.toAbsolutePath();
    this.root = root;
  }

  /** Looks for the programs in a given directory, or else on the PATH and in Debian's places. */
  static Optional<Path> find(@Nullable Path given) {
    File[] versions =
        Objects.requireNonNullElse(new File("/usr/lib/postgresql").listFiles(), new File[0]);
    Stream<Path> usual =
        Stream.concat(
            Machine.searchPath(),
            Stream.of(versions)
                .sorted(Comparator.reverseOrder())
                .map(each -> each.toPath().resolve("bin")));
    return (given == null ? usual : Stream.of(given))
        .filter(place -> PROGRAMS.stream().map(place::resolve).allMatch(Files::isExecutable))
        .findFirst();
  }

  /** The working directory of all programs. */
  Path home() {
    return root.resolve("postgres");
  }

  void start() throws IOException, InterruptedException {
    Files.createDirectory(
        home(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path secret = Files.writeString(home().resolve("password"), password);
    if (isRoot) { // PostgreSQL refuses to run as root.
      var owner = root.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER);
      Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwx--x--x"));
      Files.setOwner(secret, owner);
      Files.setOwner(home(), owner);
    }
    List<Integer> ports = FreePorts.find(3);
    port = ports.get(0);
    // SCRAM would spend seconds of each turn on opening the connections.
    call("", "initdb", "-Ds0", "-U" + USER, "--auth=md5", "--pwfile=password", "--no-sync");
    Files.writeString(home().resolve("s0/postgresql.conf"), SETTINGS, StandardOpenOption.APPEND);
    for (int i = 0; i < ports.size(); i++) {
      String name = "s" + i;
      if (i > 0) {
        call("", "pg_basebackup", "-D" + name, "-R", "--checkpoint=fast", "--no-sync");
      }
      started.add(name);
      call(
          "",
          "pg_ctl",
          "start",
          "-D" + name,
          "-l" + name + ".log",
          "-o",
          "-p " + ports.get(i) + " --cluster_name=" + name);
    }
    await("SELECT count(*) = 2 FROM pg_stat_replication WHERE sync_state = 'quorum'");
  }

  /** Waits until a query gives true. */
  void await(String query) throws IOException, InterruptedException {
    LongPredicate inTime = Callers.during(300);
    while (!sql(query).equals("t")) {
      if (!inTime.test(0)) {
        throw new IllegalStateException("PostgreSQL's standbys are not ready: " + query);
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }

  /** Runs the statements of a resource. */
  void runResource(String name) throws IOException, InterruptedException {
    try (InputStream in = PostgresServers.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException(
            name + " is not on the class path, so run 'mvn package -Punchecked'");
      }
      sql(new String(in.readAllBytes(), UTF_8));
    }
  }

  /** Returns the address of the primary, with the password. */
  String jdbcUrl() {
    return "jdbc:postgresql://127.0.0.1:%s/postgres?user=%s&password=%s"
        .formatted(port, USER, password);
  }

  String sql(String text) throws IOException, InterruptedException {
    return call(text, "psql", "-XqAt", "-vON_ERROR_STOP=1");
  }

  /** Runs one of PostgreSQL's programs to its end, and returns its output. */
  String call(String input, String program, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    if (isRoot) {
      command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
    }
    command.add(programs.resolve(program).toString());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).directory(home().toFile()).redirectErrorStream(true);
    // The caller's variables could name another database.
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder
        .environment()
        .putAll(
            Map.of(
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                "" + port,
                "PGUSER",
                USER,
                "PGPASSWORD",
                password,
                "LC_ALL",
                "C"));
    Process process = builder.start();
    try (var in = process.outputWriter(UTF_8)) {
      in.write(input);
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IllegalStateException(program + " has failed in " + home() + ": " + output);
    }
    return output;
  }

  void stop() {
    for (String name : started) {
      try {
        call("", "pg_ctl", "stop", "-D" + name, "--mode=immediate");
      } catch (IOException | IllegalStateException e) {
        System.err.println("benchmark: " + e.getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
