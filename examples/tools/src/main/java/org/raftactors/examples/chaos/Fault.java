package org.raftactors.examples.chaos;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Something that happens to the cluster for a while.
 *
 * @param number its place in the schedule
 * @param kind kind of fault
 * @param atMillis when, from the start of the load
 * @param forMillis duration in milliseconds
 * @param nodes places of the nodes that it strikes, from 0
 * @param links which connections, if it strikes connections
 * @param manner treatment of the bytes on these connections
 * @param delayMillis by how much they are late, or the time that a narrow link takes for a MiB
 */
record Fault(
    int number,
    Kind kind,
    long atMillis,
    long forMillis,
    List<Integer> nodes,
    List<Direction> links,
    Link.Mode manner,
    long delayMillis) {

  enum Kind {
    /** SIGKILL, started again afterwards. */
    KILL,
    /** SIGTERM, started again afterwards. */
    TERMINATE,
    /** SIGSTOP, SIGCONT afterwards. */
    PAUSE,
    /** Connections between nodes, in one or both directions. */
    CUT,
    /** Connections between nodes are slow. */
    SLOW,
    /** Connections between nodes carry few bytes a second. */
    NARROW,
    /** A disk of its own that takes no write for a while. */
    HANG,
    /** SIGKILL, then files are damaged, started again afterwards. */
    DAMAGE,
    /** A disk of its own that fills up, with room again afterwards. */
    FULL,
    /** Nodes join, leave, or lose their disk and are replaced. */
    MEMBERS,
    /** Partitions are split, merged and moved, and their leaders change. */
    RESHAPE;

    /** False of changes that follow each other at their own pace, and hold no message up. */
    boolean isScheduled() {
      return this != MEMBERS && this != RESHAPE;
    }

    /** Default kinds: those that any machine permits, and that leave no lasting damage. */
    static Set<Kind> usual() {
      return EnumSet.of(KILL, TERMINATE, PAUSE, CUT, SLOW);
    }
  }

  /**
   * One direction between two nodes.
   *
   * @param from place of the sending node
   * @param to place of the receiving node
   */
  record Direction(int from, int to) {
    @Override
    public String toString() {
      return "n" + (from + 1) + "→n" + (to + 1);
    }
  }

  Fault {
    nodes = List.copyOf(nodes);
    links = List.copyOf(links);
  }

  /** For people. */
  String text() {
    String what = kind.name().toLowerCase(Locale.ROOT);
    if (links.isEmpty()) {
      return what + " " + String.join(" ", nodes.stream().map(n -> "n" + (n + 1)).toList());
    }
    String how =
        switch (kind) {
          case SLOW -> " by " + delayMillis + " ms";
          case NARROW -> " to " + 1_024_000 / delayMillis + " KiB/s";
          default -> " (" + manner.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ")";
        };
    return what + " " + String.join(" ", links.stream().map(Direction::toString).toList()) + how;
  }
}
