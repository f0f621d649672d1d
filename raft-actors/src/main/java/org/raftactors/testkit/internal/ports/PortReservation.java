package org.raftactors.testkit.internal.ports;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps TCP ports of 127.0.0.1 for servers, also while a server is down. A UDP socket with the same
 * number marks each port as taken for all other reservations, in any JVM. The operating system
 * removes the marks of a process that ends. This class is thread-safe.
 */
public final class PortReservation {
  private static final String HOST = "127.0.0.1";

  private final int lowest;
  private final int highest;
  private final List<DatagramSocket> marks = new ArrayList<>();

  /**
   * Takes its ports from an inclusive range. The range should end below 32768, because outgoing
   * connections take their local ports from there upwards, and ignore the marks.
   */
  public PortReservation(int lowest, int highest) {
    this.lowest = lowest;
    this.highest = highest;
  }

  /** Reserves consecutive ports, and returns the first. */
  public synchronized int reserve(int count) {
    int choices = highest - lowest + 2 - count;
    int offset = ThreadLocalRandom.current().nextInt(highest - lowest + 1);
    int earlier = marks.size();
    IOException last = null;
    for (int i = 0; i < choices; i++) {
      int first = lowest + (offset + i) % choices;
      try {
        for (int port = first; port < first + count; port++) {
          mark(port);
        }
        return first;
      } catch (IOException taken) {
        last = taken;
        close(marks.subList(earlier, marks.size()));
      }
    }
    String wanted = count == 1 ? "port" : "block of " + count + " ports";
    throw new IllegalStateException(
        "no %s from %d to %d is free on %s".formatted(wanted, lowest, highest, HOST), last);
  }

  /** Marks before it probes, so that the probe never occupies the port of another reservation. */
  @SuppressWarnings("AddressSelection") // The host is a literal address.
  private void mark(int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(HOST, port);
    marks.add(new DatagramSocket(address));
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address);
    }
  }

  /** Gives all ports back. */
  public synchronized void release() {
    close(marks);
  }

  private static void close(List<DatagramSocket> sockets) {
    sockets.forEach(DatagramSocket::close);
    sockets.clear();
  }
}
