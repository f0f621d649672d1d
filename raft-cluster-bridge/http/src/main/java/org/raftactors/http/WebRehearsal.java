package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/**
 * Lets the JVM load and compile the code of a request before the first caller arrives. Without
 * that, a new process answers slowly in its first seconds.
 */
public final class WebRehearsal {

  private static final int MOST_REQUESTS = 1_000;
  private static final String HEAD = "GET %s HTTP/1.0\r\nRequest-Timeout-Ms: %s\r\n\r\n";

  private WebRehearsal() {}

  /**
   * Sends up to 1,000 requests with the method {@code GET} to the real routes, through a temporary
   * port on loopback. It ignores their replies, and only logs a failure. Call it in {@link
   * org.raftactors.cluster.RaftNode#serve}, before the server opens.
   *
   * @param routes answer the requests
   * @param longest requests begin for at most this time, and none with zero
   * @param paths take turns, and must be safe to read
   */
  public static void run(WebRoutes routes, Duration longest, List<String> paths) {
    if (longest.toMillis() <= 0 || paths.isEmpty()) {
      return;
    }
    long end = System.nanoTime() + longest.toNanos();
    InetAddress host = InetAddress.getLoopbackAddress();
    try (var server = WebServer.open(host.getHostAddress(), 0, routes)) {
      for (int i = 0; i < MOST_REQUESTS && end - System.nanoTime() > 0; i++) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
          int millis = (int) Math.min(60_000, (end - System.nanoTime()) / 1_000_000) + 100;
          socket.connect(new InetSocketAddress(host, server.port()), millis);
          socket.setSoTimeout(millis + 1_000);
          String head = HEAD.formatted(paths.get(i % paths.size()), millis);
          socket.getOutputStream().write(head.getBytes(UTF_8));
          socket.getInputStream().readAllBytes();
        }
      }
    } catch (IOException e) {
      WebRoutes.LOG.warn("the rehearsal has failed, so the server opens without it", e);
    }
  }
}
