package org.raftactors.internal.support.security;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Set;

/** The rule for listeners without TLS beyond loopback. Immutable. */
final class PlainText {

  private static final String KEY = "raft-actors.security.plain-text";

  private final boolean isAllowed;

  PlainText(Config config) {
    String decision = config.getString(KEY);
    if (!Set.of("", "allowed", "refused").contains(decision)) {
      throw new IllegalArgumentException(KEY + " = " + decision + " must be allowed or refused");
    }
    isAllowed = decision.equals("allowed");
  }

  /** Blocks while the host is looked up. */
  void check(String name, String host) {
    if (!isAllowed && !isLoopback(host)) {
      throw new IllegalArgumentException(
          "%s at %s would speak plain text beyond loopback, where strangers could read and change all data: set up raft-actors.security.tls, or set %s = allowed if only trusted machines reach that address"
              .formatted(name, host, KEY));
    }
  }

  private static boolean isLoopback(String host) {
    try {
      // Remoting writes <getHostAddress> or <getHostName> for the machine's own.
      return host.startsWith("<")
          ? InetAddress.getLocalHost().isLoopbackAddress()
          : Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
