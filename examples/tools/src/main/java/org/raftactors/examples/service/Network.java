package org.raftactors.examples.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.raftactors.examples.service.Commands.words;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.raftactors.examples.process.Folders;

/**
 * Machines with Linux's real TCP, and a router between them that makes faults with nftables.
 *
 * <p>Each has a network namespace, which belongs to a new user namespace. So this needs no root,
 * and cannot change the network of this process. The namespaces have no names, and end with their
 * processes. Callers reach a machine through a socket file, which no fault affects. Thread-safe.
 */
public final class Network implements AutoCloseable {

  private static final List<String> PROGRAMS =
      List.of("unshare", "nsenter", "ip", "tc", "nft", "conntrack", "socat");
  private static final String NEW_ROUTER = "unshare --user --map-root-user --net";

  /** Says that its namespace exists, and keeps it until its input ends. */
  private static final List<String> HOLD = List.of("sh", "-c", "echo held && exec cat");

  private final List<Machine> machines = new ArrayList<>();
  private final Process router = hold(words(NEW_ROUTER));
  private final Path folder;

  /** Makes a router without machines. */
  public Network() throws IOException {
    folder = Files.createTempDirectory("raft-network-");
    onRouter(List.of("sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"));
  }

  /** Says why no network can be made here, if that is so. */
  public static Optional<String> obstacle() {
    for (String program : PROGRAMS) {
      if (Commands.failureOf(List.of("sh", "-c", "command -v " + program)).isPresent()) {
        return Optional.of(
            "a network with faults needs the program '"
                + program
                + "'. On Debian, install iproute2, nftables, conntrack and socat");
      }
    }
    return Commands.failureOf(words(NEW_ROUTER + " nft list tables"))
        .map(
            failure ->
                "a network with faults needs the right to make user and network namespaces, and"
                    + " to use nftables in them, but "
                    + failure);
  }

  /** Adds a machine with a new address. */
  public synchronized Machine addMachine() {
    Machine machine = new Machine(machines.size() + 1);
    machines.add(machine);
    return machine;
  }

  /** Drops all packets between the machines. */
  public void cutAll() {
    filter("cut", "drop");
  }

  /** Drops all packets from and to a machine. */
  public void isolate(Host machine) {
    String address = machine.address();
    filter("cut", "ip saddr " + address + " drop", "ip daddr " + address + " drop");
  }

  /**
   * Makes the router a stateful firewall that has just lost its table, as after its restart. It
   * lets each new connection pass, and silently drops the packets of all older ones.
   */
  public void forgetConnections() {
    onRouter(words("conntrack -F"));
    filter(
        "firewall", "ct state established accept", "tcp flags & (syn|ack) == syn accept", "drop");
  }

  /** Lets all packets pass again, and leaves narrow cables as they are. */
  public void reconnect() {
    onRouter(words("nft flush ruleset"));
  }

  /** Ends all faults. */
  public synchronized void repair() {
    reconnect();
    machines.forEach(Machine::widen);
  }

  private void filter(String chain, String... rules) {
    String script =
        "table ip faults { chain %s { type filter hook forward priority 0; %s; }; }"
            .formatted(chain, String.join("; ", rules));
    onRouter(List.of("nft", script));
  }

  private void onRouter(List<String> words) {
    Commands.run(enter(namespace(router, "net"), words));
  }

  private List<String> enter(Path network, List<String> words) {
    String user = "--user=" + namespace(router, "user");
    return join(List.of("nsenter", "--preserve-credentials", user, "--net=" + network), words);
  }

  private static Path namespace(Process process, String kind) {
    return Path.of("/proc/" + process.pid() + "/ns/" + kind);
  }

  private static Process hold(List<String> maker) {
    Process holder = Commands.start(join(maker, HOLD));
    try {
      String said = holder.inputReader(UTF_8).readLine();
      if (!"held".equals(said)) {
        throw new IllegalStateException("no network namespace was made: " + said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return holder;
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Kills all processes on the machines. */
  @Override
  public synchronized void close() {
    machines.forEach(Machine::killProcesses);
    machines.clear();
    router.destroyForcibly();
    try {
      Folders.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A machine with a cable to the router. One thread at a time may use it. */
  public final class Machine implements Host {

    private final String subnet;
    private final String cable;

    /** A link to the current namespace, so that a command line stays valid across reboots. */
    private final Path namespace;

    private final List<Integer> reachedPorts = new ArrayList<>();
    private boolean isNarrow;

    private Machine(int number) {
      subnet = "10.77." + number;
      cable = "m" + number;
      namespace = folder.resolve(cable);
      boot();
    }

    @Override
    public String address() {
      return subnet + ".2";
    }

    @Override
    public List<String> command(List<String> words) {
      return enter(namespace, words);
    }

    @Override
    public SocketAddress reach(int port) {
      if (!reachedPorts.contains(port)) {
        reachedPorts.add(port);
        relay(port);
      }
      return UnixDomainSocketAddress.of(socketFile(port));
    }

    /**
     * Kills the machine's processes and forgets their sockets, so that no peer is told. The machine
     * is back at once with the same address, and the caller starts its programs again.
     */
    public void reboot() {
      onRouter(words("ip link delete " + cable));
      killProcesses();
      boot();
      reachedPorts.forEach(this::relay);
    }

    /** Limits the cable to 1 Mbit/s in each direction, with a queue of 200 ms. */
    public void narrow() {
      shape("replace", " tbf rate 1mbit burst 8kb latency 200ms");
      isNarrow = true;
    }

    private void widen() {
      if (isNarrow) {
        shape("delete", "");
        isNarrow = false;
      }
    }

    private void shape(String verb, String queue) {
      onRouter(words("tc qdisc " + verb + " dev " + cable + " root" + queue));
      Commands.run(command(words("tc qdisc " + verb + " dev eth0 root" + queue)));
    }

    private void boot() {
      isNarrow = false;
      Process holder = hold(enter(namespace(router, "net"), words("unshare --net")));
      try {
        Files.deleteIfExists(namespace);
        Files.createSymbolicLink(namespace, namespace(holder, "net"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      onRouter(
          words("ip link add " + cable + " up type veth peer name eth0 netns " + holder.pid()));
      onRouter(words("ip address add " + subnet + ".1/24 dev " + cable));
      for (String step :
          List.of(
              "link set lo up",
              "address add " + address() + "/24 dev eth0",
              "link set eth0 up",
              "route add default via " + subnet + ".1")) {
        Commands.run(command(words("ip " + step)));
      }
    }

    private Path socketFile(int port) {
      return folder.resolve(cable + "-" + port);
    }

    private void relay(int port) {
      String from = "UNIX-LISTEN:" + socketFile(port) + ",fork,unlink-early,backlog=512";
      // Otherwise a relay would go on connecting to a busy node for minutes after its caller has
      // gone.
      String to = "TCP4:" + LOOPBACK + ":" + port + ",nodelay,connect-timeout=1";
      Commands.start(command(List.of("socat", "-lf/dev/null", "-t0", from, to)));
    }

    private void killProcesses() {
      Optional<Path> own = target(namespace).flatMap(Machine::target);
      // A relay may fork while the list is made, and its child then ends with its connection.
      List<ProcessHandle> inside =
          ProcessHandle.current()
              .descendants()
              .filter(each -> own.isPresent() && own.equals(namespaceOf(each)))
              .toList();
      inside.forEach(ProcessHandle::destroyForcibly);
      inside.stream()
          .filter(each -> each.parent().equals(Optional.of(ProcessHandle.current())))
          .forEach(each -> each.onExit().join());
    }

    private static Optional<Path> namespaceOf(ProcessHandle process) {
      return target(Path.of("/proc/" + process.pid() + "/ns/net"));
    }

    private static Optional<Path> target(Path link) {
      try {
        return Optional.of(Files.readSymbolicLink(link));
      } catch (IOException ended) {
        return Optional.empty();
      }
    }
  }
}
