package org.raftactors.cluster.testkit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Keeps TCP ports for the nodes of a cluster, also while a node is down. The ports lie below the
 * range that systems use for outgoing connections. A UDP socket with the same number marks each
 * port as taken for other test clusters, in any JVM.
 */
final class PortReservation {
  private static final int FIRST = 10_000;
  private static final int COUNT = 5_000;

  private final List<DatagramSocket> marks = new ArrayList<>();

  @SuppressWarnings("AddressSelection") // The host is a literal address.
  int reserve() {
    int offset = ThreadLocalRandom.current().nextInt(COUNT);
    IOException last = null;
    for (int i = 0; i < COUNT; i++) {
      InetSocketAddress address =
          new InetSocketAddress(TestNode.HOST, FIRST + (offset + i) % COUNT);
      try {
        marks.add(mark(address));
        return address.getPort();
      } catch (IOException taken) {
        last = taken;
      }
    }
    throw new IllegalStateException(
        "no port from %d to %d is free on %s".formatted(FIRST, FIRST + COUNT - 1, TestNode.HOST),
        last);
  }

  private static DatagramSocket mark(InetSocketAddress address) throws IOException {
    DatagramSocket mark = new DatagramSocket(address);
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(address);
      return mark;
    } catch (IOException e) {
      mark.close();
      throw e;
    }
  }

  void release() {
    marks.forEach(DatagramSocket::close);
    marks.clear();
  }
}
