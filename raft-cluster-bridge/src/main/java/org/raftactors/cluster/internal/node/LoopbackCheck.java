package org.raftactors.cluster.internal.node;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/**
 * Finds a node that listens where no other machine can reach it, which nothing else would tell: on
 * Debian and Ubuntu, a machine's own name has the address 127.0.1.1.
 */
final class LoopbackCheck {

  /** Looks up the address of a host. */
  @FunctionalInterface
  interface Names {
    InetAddress find(String host) throws UnknownHostException;
  }

  private LoopbackCheck() {}

  /**
   * Compares the address that remoting listens at with those of the other nodes. Blocks.
   *
   * @param bind the setting {@code pekko.remote.artery.bind.hostname}
   * @param settings of the node
   * @param names looks up hosts
   * @return the problem and what to do; empty if there is none, or hosts are not known
   */
  static String problem(String bind, NodeSettings settings, Names names) {
    InetAddress own = listensAt(bind, settings, names);
    if (own == null || !own.isLoopbackAddress()) {
      return "";
    }
    for (RosterNode other : settings.roster().othersThan(settings.self())) {
      InetAddress there = find(other.host(), names);
      if (there != null && !there.isLoopbackAddress()) {
        return "node %s listens at %s, where other machines cannot reach it, but node %s is at %s. Most likely /etc/hosts gives this machine's own name that address, as on Debian and Ubuntu: correct it there, or set pekko.remote.artery.bind.hostname = \"0.0.0.0\""
            .formatted(settings.self(), own.getHostAddress(), other.id(), there.getHostAddress());
      }
    }
    return "";
  }

  private static @Nullable InetAddress listensAt(String bind, NodeSettings settings, Names names) {
    if (bind.startsWith("<")) { // remoting takes the machine's own address or name
      return find("", any -> InetAddress.getLocalHost());
    }
    return bind.isEmpty()
        ? settings.roster().node(settings.self()).map(own -> find(own.host(), names)).orElse(null)
        : find(bind, names);
  }

  private static @Nullable InetAddress find(String host, Names names) {
    try {
      return names.find(host);
    } catch (UnknownHostException e) {
      return null; // remoting says so itself
    }
  }
}
