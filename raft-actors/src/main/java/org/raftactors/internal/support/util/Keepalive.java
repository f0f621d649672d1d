package org.raftactors.internal.support.util;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Map;

/**
 * Lets the operating system close a connection whose other end has been gone for 90 s. A side that
 * only receives has no other way to notice that. A process that is only paused keeps its
 * connections, because its machine still answers.
 */
public final class Keepalive {

  /** By name, because the constants are in the module jdk.net, which a runtime image may lack. */
  private static final Map<String, Integer> TIMING =
      Map.of("TCP_KEEPIDLE", 30, "TCP_KEEPINTERVAL", 10, "TCP_KEEPCOUNT", 6);

  private Keepalive() {}

  /** Where the JVM cannot set the timing, that of the operating system applies. */
  @SuppressWarnings("unchecked") // The three options take integers.
  public static void enable(SocketChannel channel) throws IOException {
    for (SocketOption<?> option : channel.supportedOptions()) {
      Integer value = TIMING.get(option.name());
      if (value != null) {
        channel.setOption((SocketOption<Integer>) option, value);
      }
    }
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
  }
}
