package org.raftactors.admin.internal.auth;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.OwnActors;
import org.slf4j.LoggerFactory;

/**
 * The admin token of a server for operators that has no file of tokens. The server writes it to
 * {@code /tmp/raft-actors-USER/ADDRESS-PORT.token}, where the same user's command line finds it.
 * The file is not among the node's data, because the server must answer while that disk is missing,
 * full or hanging, and a client without a replica has no data. Thread-safe.
 *
 * <p>No other process gets the token. The file is written only once its server holds the port, it
 * is used only for that address and port, and only while the process that the token names is alive.
 * Each start makes a new token, so the file that a crash leaves opens nothing.
 */
public final class LocalToken {

  private static final boolean IS_POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");
  private static final String USER = System.getProperty("user.name");

  /** Systems delete old files in {@code /tmp}, some of them after three days. */
  private static final Duration REWRITE = Duration.ofMinutes(10);

  private final Path file;
  private final String token;
  private boolean isWithdrawn;

  /** Makes a new token for the server at this address, and writes nothing yet. */
  public LocalToken(InetAddress address, int port) {
    this(directory(), address, port);
  }

  LocalToken(Path directory, InetAddress address, int port) {
    byte[] random = new byte[24];
    new SecureRandom().nextBytes(random);
    file = file(directory, address, port);
    token = ProcessHandle.current().pid() + "." + HexFormat.of().formatHex(random);
  }

  /** Prefers {@code /tmp}, because a node and a command often differ in {@code java.io.tmpdir}. */
  private static Path directory() {
    boolean hasTmp = IS_POSIX && Files.isWritable(Path.of("/tmp"));
    String name = "raft-actors-" + USER.replaceAll("[^\\w.@-]", "_");
    return Path.of(hasTmp ? "/tmp" : System.getProperty("java.io.tmpdir"), name);
  }

  private static Path file(Path directory, InetAddress address, int port) {
    String host = address.isAnyLocalAddress() ? "0.0.0.0" : address.getHostAddress();
    return directory.resolve(host.replace(':', '_') + "-" + port + ".token");
  }

  /** {@return the file that holds the token while the server listens} */
  public Path file() {
    return file;
  }

  String secret() {
    return token;
  }

  /**
   * Writes the file, unless the token is withdrawn. The server must hold its port.
   *
   * @throws IOException if the directory cannot be written, or is open to another user
   */
  public synchronized void publish() throws IOException {
    if (isWithdrawn) {
      return;
    }
    Path directory = file.resolveSibling("");
    if (!IS_POSIX) {
      Files.createDirectories(directory);
    } else {
      try {
        Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
      } catch (FileAlreadyExistsException e) {
        requirePrivate(directory);
      }
    }
    Path draft = Files.createTempFile(directory, "", ".draft"); // only its owner can read it
    try {
      Files.move(Files.writeString(draft, token + "\n"), file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /**
   * Publishes the token until it is withdrawn or the actor system ends. A failure does not stop the
   * node, because any user of the machine could cause it.
   */
  public void keepPublished(ActorSystem<?> system) {
    Runnable write =
        () -> {
          try {
            publish();
          } catch (IOException e) {
            LoggerFactory.getLogger(LocalToken.class)
                .error(
                    "The server for operators cannot write its admin token to {} ({}), so nobody"
                        + " can use it. Correct that, or name a file of tokens in {}.",
                    file,
                    e.toString(),
                    TokenGuard.SETTING);
          }
        };
    write.run();
    system.classicSystem().registerOnTermination(this::withdraw);
    var blocking = OwnActors.blocking(system);
    system.scheduler().scheduleWithFixedDelay(REWRITE, REWRITE, write, blocking);
  }

  /** Deletes the file for good, unless it is that of a later server at the same port. */
  public synchronized void withdraw() {
    isWithdrawn = true;
    if (read(file).equals(Optional.of(token))) {
      var unused = file.toFile().delete();
    }
  }

  /** Another user may have made the directory first. The JVM calls a user without a name "?". */
  private static void requirePrivate(Path directory) throws IOException {
    if (IS_POSIX) {
      var found = Files.readAttributes(directory, PosixFileAttributes.class, NOFOLLOW_LINKS);
      if (!found.isDirectory()
          || !found.permissions().equals(OWNER_ONLY)
          || !(found.owner().getName().equals(USER) || USER.equals("?"))) {
        throw new IOException(directory + " must be a directory of " + USER + " with mode 700");
      }
    }
  }

  /**
   * Finds the token of the server that a request will reach.
   *
   * @param target its host must be {@code localhost} or an IP address, because the name server can
   *     give the HTTP client another address for any other name
   * @return empty unless this user runs that server on this machine, and no proxy stands before it
   */
  public static Optional<String> find(URI target) {
    return find(directory(), target, ProxySelector.getDefault());
  }

  static Optional<String> find(Path directory, URI target, @Nullable ProxySelector proxies) {
    String host = String.valueOf(target.getHost());
    if (!host.matches("(?i)localhost|\\d+(\\.\\d+){3}|\\[.*]")
        || (proxies != null && !proxies.select(target).stream().allMatch(Proxy.NO_PROXY::equals))) {
      return Optional.empty();
    }
    int usual = "https".equals(target.getScheme()) ? 443 : 80;
    int port = target.getPort() < 0 ? usual : target.getPort();
    try {
      InetAddress address = InetAddress.getByName(host);
      // A server at all addresses may have left those of IPv6 to another process.
      boolean isCovered =
          address instanceof Inet4Address
              && (address.isLoopbackAddress()
                  || NetworkInterface.getByInetAddress(address) != null);
      InetAddress any = InetAddress.getByAddress(new byte[4]);
      return read(file(directory, address, port))
          .or(() -> isCovered ? read(file(directory, any, port)) : Optional.empty());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Optional<String> read(Path file) {
    try {
      requirePrivate(file.resolveSibling(""));
      return Optional.of(Files.readString(file).strip())
          .filter(text -> text.matches("\\d{1,18}\\.\\p{XDigit}+"))
          .filter(text -> ProcessHandle.of(Long.parseLong(text.split("\\.", 2)[0])).isPresent());
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
