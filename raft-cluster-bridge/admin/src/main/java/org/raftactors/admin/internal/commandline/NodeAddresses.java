package org.raftactors.admin.internal.commandline;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Addresses of nodes as a user types them. */
public final class NodeAddresses {

  private static final String ORIGIN = "(?i:https?)://[^/?#\\s]+";

  private NodeAddresses() {}

  /**
   * Reads a list such as {@code http://n1:8081,http://n2:8081}. Blanks around an address and a
   * slash behind it do no harm. {@code HOST:PORT} gets the scheme https if the environment has
   * {@code RAFT_CA}, or a token for another host than this machine, and otherwise http.
   *
   * @param name of the setting or argument, for the message
   * @param list as it was typed
   * @return each as {@code http://HOST:PORT}
   * @throws IllegalArgumentException naming the address and the rule
   */
  public static List<String> parse(String name, String list) {
    return parse(name, list, ORIGIN, "http://HOST:PORT");
  }

  /** Reads a list whose addresses may end with the path below which a service has its routes. */
  public static List<String> parseWithPaths(String name, String list) {
    return parse(name, list, ORIGIN + "(/[^?#\\s]+)?", "http://HOST:PORT or http://HOST:PORT/PATH");
  }

  private static List<String> parse(String name, String list, String pattern, String form) {
    if (list.contains("@")) { // The messages would repeat it.
      throw new BadArgumentException(
          name
              + " has a user or password before an @, but a node is written "
              + form
              + ", and its token belongs in RAFT_TOKEN or RAFT_TOKEN_FILE");
    }
    List<String> nodes = new ArrayList<>();
    for (String text : list.split(",", -1)) {
      String node = text.strip().replaceFirst("/+$", "");
      if (node.matches("[^/@]+:\\d+(/.*)?")) {
        node = new ClientCredentials(System.getenv()).withScheme(node);
      }
      if (!node.matches(pattern)) {
        throw new BadArgumentException(name + " has '" + text + "', but a node is written " + form);
      }
      try {
        if (new URI(node).getHost() == null) {
          throw new BadArgumentException(
              name
                  + " has '"
                  + text
                  + "': a host is a name of letters, digits, hyphens and dots (no underscores), or"
                  + " an address, with IPv6 in brackets");
        }
      } catch (URISyntaxException e) {
        throw new BadArgumentException(name + " has '" + text + "': " + e.getReason());
      }
      int colon = node.indexOf(':');
      nodes.add(node.substring(0, colon).toLowerCase(Locale.ROOT) + node.substring(colon));
    }
    return List.copyOf(nodes);
  }
}
