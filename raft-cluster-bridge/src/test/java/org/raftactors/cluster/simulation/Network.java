package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.raftactors.cluster.NodeId;

/** Loses, delays, reorders and doubles messages between nodes, until it is healed. */
final class Network {

  private record Cut(Set<NodeId> side, boolean bothWays) {
    boolean separates(NodeId from, NodeId to) {
      return side.contains(from) != side.contains(to) && (bothWays || side.contains(from));
    }
  }

  private final Timeline time;
  private final List<Cut> cuts = new ArrayList<>();
  private int lost;
  private int late;
  private int doubled;

  Network(Timeline time) {
    this.time = time;
    lost = time.oneOf(List.of(0, 1, 10));
    late = time.oneOf(List.of(0, 1, 10));
    doubled = time.oneOf(List.of(0, 1, 10));
  }

  /** Delivers to the process that runs on a node when the message arrives, if any does. */
  void send(Host from, Host to, Consumer<NodeProcess> message) {
    for (Cut cut : cuts) {
      if (cut.separates(from.id(), to.id())) {
        return;
      }
    }
    int copies = time.percent(lost) ? 0 : time.percent(doubled) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      time.after(time.upTo(time.percent(late) ? 15_000 : 20), () -> to.deliver(message));
    }
  }

  void cut(Set<NodeId> side, long duration) {
    Cut cut = new Cut(side, time.percent(70));
    time.note(cut + " for " + duration);
    cuts.add(cut);
    time.after(duration, () -> cuts.remove(cut));
  }

  void heal() {
    cuts.clear();
    lost = 0;
    late = 0;
    doubled = 0;
  }
}
