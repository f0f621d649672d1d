package org.raftactors.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands at the port that others know a node by, and passes their bytes on unless it blocks. */
final class InboundFirewall implements AutoCloseable {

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

  /** Remoting uses a connection in one direction only. */
  private boolean pass(Socket outside) throws IOException {
    try (outside;
        Socket inside = new Socket(InetAddress.getLoopbackAddress(), target)) {
      inside.setTcpNoDelay(true);
      byte[] bytes = new byte[1 << 16];
      for (int count; (count = outside.getInputStream().read(bytes)) >= 0; ) {
        open.join();
        inside.getOutputStream().write(bytes, 0, count);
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
