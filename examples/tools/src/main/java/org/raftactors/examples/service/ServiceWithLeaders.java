package org.raftactors.examples.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** A service whose nodes tell what they lead, so that a fault can hit a leader. */
public abstract class ServiceWithLeaders extends Service {

  ServiceWithLeaders(String name, int accounts) {
    super(name, accounts);
  }

  abstract int partitionsLedBy(Node node) throws IOException;

  /** Returns the node that leads the most partitions. */
  public Node leader() throws Exception {
    List<Integer> counts = new ArrayList<>();
    await(
        "a leader",
        () -> {
          counts.clear();
          for (Node node : nodes) {
            counts.add(partitionsLedBy(node));
          }
          return Collections.max(counts) > 0;
        });
    return nodes.get(counts.indexOf(Collections.max(counts)));
  }
}
