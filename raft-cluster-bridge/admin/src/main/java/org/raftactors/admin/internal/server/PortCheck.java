package org.raftactors.admin.internal.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;

/**
 * Checks a port before a server binds it, because Pekko reports a port that is in use with a page
 * of stack traces.
 */
public final class PortCheck {

  private PortCheck() {}

  /**
   * Makes sure that this process can listen at a port.
   *
   * @param argument the option or setting that names the port
   * @param host the name or address to bind, or what remoting takes for one, as {@code
   *     <getHostAddress>}, which is not looked at
   * @param port 0 for any
   * @throws IllegalArgumentException naming all of them, if it cannot
   */
  public static void require(String argument, String host, int port) {
    if (host.isEmpty() || host.startsWith("<")) {
      return;
    }
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("the host " + host + " is not known to this machine", e);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot listen at %s:%s (%s). Choose another %s, or stop what listens there"
              .formatted(host, port, e.getMessage(), argument),
          e);
    }
  }
}
