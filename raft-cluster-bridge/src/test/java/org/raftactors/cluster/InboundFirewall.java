package org.raftactors.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntPredicate;

/** Stands at the port that others know a node by, and passes their bytes on unless it blocks. */
final class InboundFirewall implements AutoCloseable {

  private static final class Connection {
    private volatile int stream;
    private volatile boolean isForgotten;
  }

  /** Artery begins a connection with four fixed bytes and the number of its stream. */
  private static final int HEADER_BYTES = 5;

  private final List<Connection> connections = new CopyOnWriteArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final ServerSocket server;
  private final int target;
  private volatile CompletableFuture<?> open = CompletableFuture.completedFuture(true);

  InboundFirewall(int port, int target) throws IOException {
    this.server = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
    this.target = target;
    var unused = threads.submit(this::accept);
  }

  /** Holds all bytes back until a future completes. The node's own connections go on. */
  void blockUntil(CompletableFuture<?> opened) {
    open = opened;
  }

  private Void accept() throws IOException {
    while (true) {
      Socket outside = server.accept();
      var unused = threads.submit(() -> pass(outside));
    }
  }

  /** Drops everything that the present connections carry from now on. New connections work. */
  void forget() {
    forget(stream -> true);
  }

  /** The same for connections without TLS, by Artery's number of their stream. */
  void forget(IntPredicate streams) {
    connections.stream()
        .filter(each -> streams.test(each.stream))
        .forEach(each -> each.isForgotten = true);
  }

  private boolean pass(Socket outside) throws IOException {
    Connection connection = new Connection();
    connections.add(connection);
    try (outside;
        Socket inside = new Socket(InetAddress.getLoopbackAddress(), target)) {
      inside.setTcpNoDelay(true);
      // Only the handshake of TLS goes the other way.
      var unused =
          threads.submit(() -> inside.getInputStream().transferTo(outside.getOutputStream()));
      byte[] header = outside.getInputStream().readNBytes(HEADER_BYTES);
      connection.stream = header.length == 0 ? 0 : header[header.length - 1];
      inside.getOutputStream().write(header);
      byte[] bytes = new byte[1 << 16];
      for (int count; (count = outside.getInputStream().read(bytes)) >= 0; ) {
        open.join();
        if (!connection.isForgotten) {
          inside.getOutputStream().write(bytes, 0, count);
        }
      }
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdown();
  }
}
