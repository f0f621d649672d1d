package org.raftactors.cluster.internal.runtime.state;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.support.settings.RosterNode;

/**
 * The addresses at which the other nodes of this cluster were last heard. A sighting comes from a
 * hello that shows this cluster's record, so it is the only evidence of who is at an address.
 * Nothing is durable. The node's actor writes, and any thread may read.
 */
public final class Sightings {

  /** Most nodes that are remembered; beyond this, silent nodes are forgotten. */
  private static final int MOST = 4_096;

  /**
   * The last hello of a node.
   *
   * @param place the address that the hello named
   * @param silentFor hello intervals since the hello
   */
  private record Sighting(Optional<RosterNode> place, int silentFor) {

    boolean isRecent() {
      return silentFor <= Presence.MISSED_HELLOS;
    }
  }

  private final Map<NodeId, Sighting> last = new ConcurrentHashMap<>();
  private final AtomicLong changes = new AtomicLong();

  /**
   * Notes a hello. A node is not followed to a new address while it is still heard at the old one:
   * the second process runs on a copy of the node's disk, and must not draw its traffic away.
   */
  public void heard(NodeId node, Optional<RosterNode> place) {
    Sighting before = last.get(node);
    boolean stays = before != null && before.isRecent();
    if (before != null && stays && !before.place().equals(place)) {
      return;
    }
    if (before == null && last.size() >= MOST && !last.values().removeIf(old -> !old.isRecent())) {
      return;
    }
    last.put(node, new Sighting(place, 0));
    if (before == null || !stays) {
      changes.incrementAndGet();
    }
  }

  /** A hello interval is over. */
  public void tick() {
    last.forEach(
        (node, old) -> {
          if (old.isRecent()) {
            Sighting older = new Sighting(old.place(), old.silentFor() + 1);
            last.put(node, older);
            if (!older.isRecent()) {
              changes.incrementAndGet();
            }
          }
        });
  }

  /** Returns the address at which a node was last heard. */
  public Optional<RosterNode> place(NodeId node) {
    Sighting known = last.get(node);
    return known == null ? Optional.empty() : known.place();
  }

  /** Tells whether a node was heard within the last few intervals. */
  public boolean isRecent(NodeId node) {
    Sighting known = last.get(node);
    return known != null && known.isRecent();
  }

  /** Returns a number that grows whenever one of the answers above changes. */
  public long changes() {
    return changes.get();
  }
}
