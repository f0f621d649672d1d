package org.raftactors.examples.kv;

import java.util.Locale;

/** Names that remoting and HTTP clients accept for a machine. */
final class HostName {

  static final String RULE =
      "a host is a name of letters, digits, hyphens and dots (no underscores), or an address,"
          + " with IPv6 in brackets";

  private static final String NAME = "[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?\\.?";
  private static final String IPV6 = "\\[[0-9A-Fa-f:.]+(%[A-Za-z0-9]+)?]";

  private HostName() {}

  /** Returns a name in lower case and without a final dot. */
  static String usual(String host) {
    return host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }

  static boolean isValid(String host) {
    return host.matches(NAME) || host.matches(IPV6);
  }
}
