package org.raftactors.cluster.internal.runtime.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts.Ignored;

/**
 * The nodes that this node has heard recently and does not listen to, for explanations. Nothing is
 * durable. For any thread.
 */
public final class IgnoredNodes {

  /** Most nodes that are kept; the node that has been silent longest makes room. */
  public static final int MOST = 16;

  /** Hello intervals for which a node is reported after its last hello. */
  static final int REPORTED_FOR = 2 * Presence.MISSED_HELLOS;

  /** Any process can send a hello, with texts of any length. */
  private static final int LONGEST_TEXT = 1_000;

  private record Entry(Ignored ignored, long at) {}

  private final LongSupplier intervals;
  private final Map<List<String>, Entry> entries = new LinkedHashMap<>();

  /** The argument counts the hello intervals of this node. */
  IgnoredNodes(LongSupplier intervals) {
    this.intervals = intervals;
  }

  /**
   * Notes a hello that is not listened to.
   *
   * @param cluster of the sender, if that is another cluster
   */
  public void add(String node, String address, Optional<String> cluster, String reason) {
    note(node, address, cluster, reason, false);
  }

  /** Notes a request to join that is not granted. */
  public void addJoiner(String node, String address, String reason) {
    note(node, address, Optional.empty(), "it asks to join, but " + reason, true);
  }

  private synchronized void note(
      String node, String address, Optional<String> cluster, String reason, boolean joiner) {
    accepted(node, address);
    if (entries.size() >= MOST) {
      entries.remove(entries.keySet().iterator().next());
    }
    Ignored ignored =
        new Ignored(
            cut(node),
            cut(address),
            cluster.map(IgnoredNodes::cut),
            cut(reason),
            Optional.of(joiner));
    entries.put(key(node, address), new Entry(ignored, intervals.getAsLong()));
  }

  /** The node at an address is listened to from now on. */
  public synchronized void accepted(String node, String address) {
    entries.remove(key(node, address));
  }

  public synchronized List<Ignored> recent() {
    long now = intervals.getAsLong();
    return entries.values().stream()
        .filter(entry -> now - entry.at() <= REPORTED_FOR)
        .map(Entry::ignored)
        .toList();
  }

  private static List<String> key(String node, String address) {
    return List.of(cut(node), cut(address));
  }

  private static String cut(String text) {
    return text.length() > LONGEST_TEXT ? text.substring(0, LONGEST_TEXT) : text;
  }
}
