package org.raftactors.cluster.internal.support.settings;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.raftactors.cluster.NodeId;

/** The initial nodes in the order of their ids, whatever the order in the configuration. */
public final class Roster {

  /** The roster of a process that takes all its contact points from discovery. */
  static final Roster EMPTY = new Roster(List.of());

  private final List<RosterNode> nodes;

  private Roster(List<RosterNode> nodes) {
    this.nodes = nodes;
  }

  /**
   * Reads and checks a list of nodes.
   *
   * @param key the configuration key, for error messages
   * @param entries of the form node-id@host:port
   */
  public static Roster parse(String key, List<String> entries) {
    return parse(key, entries, entries.size() == 1);
  }

  /**
   * The same.
   *
   * @param alone true if nobody has to reach the node
   */
  static Roster parse(String key, List<String> entries, boolean alone) {
    if (entries.isEmpty()) {
      throw new IllegalArgumentException(
          key + " = [] must name all initial nodes of the cluster, each as node-id@host:port");
    }
    List<RosterNode> nodes = new ArrayList<>();
    Set<NodeId> ids = new HashSet<>();
    Set<String> places = new HashSet<>();
    for (String entry : entries) {
      RosterNode node = parse(key, entry, alone);
      if (!ids.add(node.id())) {
        throw broken(key, entry, "a node id must not occur twice");
      }
      if (!places.add(HostRule.usual(node.host()) + ":" + node.port())) {
        throw broken(key, entry, "an address must not occur twice");
      }
      nodes.add(node);
    }
    nodes.sort(Comparator.comparing(RosterNode::id));
    return new Roster(List.copyOf(nodes));
  }

  /**
   * Reads one entry.
   *
   * @param key the configuration key, for error messages
   * @param entry of the form node-id@host:port
   * @param alone true if nobody has to reach the node
   */
  public static RosterNode parse(String key, String entry, boolean alone) {
    if (entry.contains("://")) {
      throw broken(
          key,
          entry,
          "the form is node-id@host:port, as in n1@10.0.0.1:2551. Write the node's"
              + " raft-actors.node.node-id instead of a scheme and the name of an actor system");
    }
    int at = entry.indexOf('@');
    int colon = entry.lastIndexOf(':');
    if (at < 1 || colon < at + 2) {
      throw broken(key, entry, "the form is node-id@host:port");
    }
    int port;
    try {
      port = Integer.parseInt(entry.substring(colon + 1));
    } catch (NumberFormatException e) {
      throw broken(key, entry, "the port must be a number");
    }
    if (port < 1 || port > 65535) {
      throw broken(key, entry, "the port must be from 1 to 65535");
    }
    String host = entry.substring(at + 1, colon);
    Optional<String> rule = alone ? Optional.empty() : HostRule.broken(host);
    if (rule.isPresent()) {
      throw broken(key, entry, rule.get());
    }
    try {
      return new RosterNode(new NodeId(entry.substring(0, at)), host, port);
    } catch (IllegalArgumentException e) {
      throw broken(key, entry, String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException broken(String key, String entry, String rule) {
    return new IllegalArgumentException(key + " holds '" + entry + "': " + rule);
  }

  /**
   * Corrects a list that spells this node's host otherwise than its remoting does. Such a list
   * probably does the same to the other hosts, so they get their usual spelling.
   */
  Roster spelledLike(NodeId self, String canonical) {
    String listed = node(self).map(RosterNode::host).orElse(canonical);
    if (listed.equals(canonical) || !HostRule.spellings(listed).contains(canonical)) {
      return this;
    }
    List<RosterNode> corrected = new ArrayList<>();
    for (RosterNode each : nodes) {
      String host = each.id().equals(self) ? canonical : HostRule.usual(each.host());
      corrected.add(new RosterNode(each.id(), host, each.port()));
    }
    return new Roster(List.copyOf(corrected));
  }

  /** All nodes, by id. */
  public List<RosterNode> nodes() {
    return nodes;
  }

  /** The ids of all nodes, sorted. */
  public List<String> ids() {
    return nodes.stream().map(node -> node.id().value()).toList();
  }

  /** The nodes apart from one. */
  public List<RosterNode> othersThan(NodeId id) {
    return nodes.stream().filter(node -> !node.id().equals(id)).toList();
  }

  /** A node by its id. */
  public Optional<RosterNode> node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  @Override
  public String toString() {
    return nodes.toString();
  }
}
