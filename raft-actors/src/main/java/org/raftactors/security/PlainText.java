package org.raftactors.security;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rule for listeners without TLS beyond loopback. Thread-safe. */
final class PlainText {

  private static final String KEY = "raft-actors.security.plain-text";

  private static final Logger logger = LoggerFactory.getLogger(Security.class);

  private final String decision;
  private final Set<String> undeclared = new LinkedHashSet<>();

  /** A security setting that is in use; empty if there is none. */
  private String securedBy = "";

  PlainText(Config config) {
    decision = config.getString(KEY);
    if (!Set.of("", "allowed", "refused").contains(decision)) {
      throw new IllegalArgumentException(KEY + " = " + decision + " must be allowed or refused");
    }
  }

  synchronized void securedBy(String setting) {
    securedBy = setting;
    if (!undeclared.isEmpty()) {
      throw refusal(String.join(" and ", undeclared));
    }
  }

  /** Blocks while the host is looked up. */
  void check(String name, String host) {
    if (!decision.equals("allowed") && !isLoopback(host)) {
      add(name + " at " + host);
    }
  }

  private synchronized void add(String listener) {
    if (decision.equals("refused") || !securedBy.isEmpty()) {
      throw refusal(listener);
    }
    if (undeclared.add(listener)) {
      logger.warn(
          "plain text beyond loopback: whoever reaches {} can read and change all data. Set up"
              + " raft-actors.security.tls, or write the decision down: {} = allowed",
          listener,
          KEY);
    }
  }

  private IllegalArgumentException refusal(String listener) {
    return new IllegalArgumentException(
        "%s would speak plain text beyond loopback, although %s: use TLS there, or write the decision down: %s = allowed"
            .formatted(
                listener, decision.isEmpty() ? securedBy + " is set" : KEY + " = refused", KEY));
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

  synchronized List<String> undeclared() {
    return List.copyOf(undeclared);
  }
}
