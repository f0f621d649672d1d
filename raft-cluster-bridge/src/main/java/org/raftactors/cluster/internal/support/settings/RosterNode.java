package org.raftactors.cluster.internal.support.settings;

import java.util.stream.Stream;
import org.raftactors.cluster.NodeId;

/**
 * One initial node.
 *
 * @param id its name
 * @param host host name or address of its remoting
 * @param port the port of its remoting
 */
public record RosterNode(NodeId id, String host, int port) {

  /** Tells whether this node has an address, however its host is spelled. */
  public boolean isAt(String otherHost, int otherPort) {
    return port == otherPort && HostRule.isSame(host, otherHost);
  }

  /** Returns this node under each spelling that its canonical host is likely to have. */
  public Stream<RosterNode> spellings() {
    return HostRule.spellings(host).stream().map(each -> new RosterNode(id, each, port));
  }

  @Override
  public String toString() {
    return id + "@" + host + ":" + port;
  }
}
