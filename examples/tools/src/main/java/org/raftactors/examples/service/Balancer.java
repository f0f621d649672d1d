package org.raftactors.examples.service;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses a random node that is in service for each attempt. Thread-safe. */
public final class Balancer {

  /** A node for as long as it is in service. Each return to service has new connections. */
  static final class Target {
    final Node node;
    volatile boolean isWrittenOff;

    private Target(Node node) {
      this.node = node;
    }
  }

  private final List<Target> serving = new ArrayList<>();

  Balancer(List<Node> nodes) {
    nodes.forEach(this::add);
  }

  public synchronized void add(Node node) {
    serving.add(new Target(node));
  }

  /** The node gets no further requests. */
  public synchronized void remove(Node node) {
    serving.removeIf(target -> target.node.equals(node));
  }

  /** Removes a node that is about to be killed, so that its open requests count as no errors. */
  public synchronized void writeOff(Node node) {
    serving.stream().filter(each -> each.node.equals(node)).forEach(t -> t.isWrittenOff = true);
    remove(node);
  }

  synchronized Target any() {
    return serving.get(ThreadLocalRandom.current().nextInt(serving.size()));
  }
}
