package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;

/** The callers of a server on loopback, which write their requests by hand. */
final class Sockets implements AutoCloseable {

  private final List<Socket> all = new ArrayList<>();
  private final int port;

  Sockets(int port) {
    this.port = port;
  }

  static String head(String request, String... headers) {
    var head = new StringBuilder(request + " HTTP/1.1\r\nHost: a\r\n");
    List.of(headers).forEach(header -> head.append(header).append("\r\n"));
    return head + "\r\n";
  }

  static String post(String path, int bytes) {
    return head("POST " + path, "Content-Length: " + bytes) + "x".repeat(bytes);
  }

  /** Reads until the server closes or resets the connection. */
  static String rest(Socket socket) throws IOException {
    try {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (SocketException reset) {
      return "";
    }
  }

  String ask(String request, String... headers) throws IOException {
    return rest(send(head(request, headers).replace("Host:", "Connection: close\r\nHost:")));
  }

  /** Sends the text on a new connection, as far as the server lets it. */
  Socket send(String text) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    all.add(socket);
    socket.setSoTimeout(50_000); // The server itself closes an idle connection after a minute.
    try {
      socket.getOutputStream().write(text.getBytes(UTF_8));
    } catch (SocketException refused) {
      // The test sees that when it reads.
    }
    return socket;
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : all) {
      socket.close();
    }
    all.clear();
  }
}
