package org.raftactors.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rosters on ports of this machine that nobody uses: below the range from which systems take the
 * local ports of outgoing connections, and for each JVM that runs tests from a range of its own.
 * Otherwise somebody could take the port of a node that is down for a moment.
 */
public final class Ports {

  private static final int FIRST = 15_000;
  private static final int FORK = Integer.parseInt(System.getProperty("test.fork", "0"));
  private static final int FOR_EACH_JVM = 1_000;
  private static final int FROM = FIRST + FORK % 16 * FOR_EACH_JVM;

  /** Ports are given in turn: one that looks free may belong to a node that is down. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(FOR_EACH_JVM));

  private Ports() {}

  /** Node ids with free ports. */
  public static List<String> roster(String... ids) {
    return Stream.of(ids)
        .map(id -> id + "@127.0.0.1:" + free())
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns the next free port. */
  public static int free() {
    for (int attempt = 0; attempt < FOR_EACH_JVM; attempt++) {
      int port = FROM + NEXT.getAndIncrement() % FOR_EACH_JVM;
      if (isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("too few free ports from " + FROM);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
