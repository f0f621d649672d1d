package org.raftactors.examples.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Ports to listen on. Below the range from which systems take the local ports of outgoing
 * connections: otherwise one of those could take the port of a node that is down for a moment.
 * Tests that run side by side, in JVMs numbered by {@code test.fork}, have a range each.
 */
public final class FreePorts {

  private static final int FORK = Integer.parseInt(System.getProperty("test.fork", "0"));
  private static final int FOR_EACH_JVM = 1_000;
  private static final int FROM = 15_000 + FORK % 16 * FOR_EACH_JVM;
  private static final int TO = FROM + FOR_EACH_JVM;

  /** Ports are given in turn: one that looks free may belong to a node that is down. */
  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(FOR_EACH_JVM));

  private FreePorts() {}

  /**
   * Finds some.
   *
   * @param count number of ports
   * @return different ones
   */
  public static List<Integer> find(int count) {
    List<Integer> found = new ArrayList<>();
    for (int attempt = 0; attempt < FOR_EACH_JVM && found.size() < count; attempt++) {
      int port = FROM + NEXT.getAndIncrement() % FOR_EACH_JVM;
      if (isFree(port)) {
        found.add(port);
      }
    }
    if (found.size() < count) {
      throw new IllegalStateException("no " + count + " free ports from " + FROM + " to " + TO);
    }
    return found;
  }

  /**
   * Finds ports in a row.
   *
   * @param count number of ports
   * @return the first of them
   */
  public static int findBlock(int count) {
    return findBlock(count, FROM, TO);
  }

  /**
   * Finds ports in a row within a range.
   *
   * @param count number of ports
   * @param from the lowest
   * @param to above the highest
   * @return the first of them
   */
  public static int findBlock(int count, int from, int to) {
    for (int attempt = 0; attempt < 1000; attempt++) {
      int first = ThreadLocalRandom.current().nextInt(from, to - count);
      if (IntStream.range(first, first + count).allMatch(FreePorts::isFree)) {
        return first;
      }
    }
    throw new IllegalStateException("no " + count + " free ports from " + from + " to " + to);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
