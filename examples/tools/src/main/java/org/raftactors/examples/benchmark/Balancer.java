package org.raftactors.examples.benchmark;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.raftactors.examples.chaos.HttpConnection;
import org.raftactors.examples.process.NodeProcess;

/**
 * Sends each attempt to a random node that is in service, on a kept-alive connection. Thread-safe.
 */
final class Balancer implements AutoCloseable {

  /** A server closes a connection that is idle for a minute, which must not count as its error. */
  private static final long MOST_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private record Idle(HttpConnection connection, long since) {}

  /** The connections to one process of a node. */
  private record Pool(NodeProcess node, Deque<Idle> idle, AtomicBoolean isKilled) {}

  private final Service service;
  private final List<Pool> pools = new ArrayList<>();
  private final List<Pool> serving = new ArrayList<>();

  Balancer(Service service) {
    this.service = service;
    service.nodes.forEach(this::add);
  }

  synchronized void add(NodeProcess node) {
    Pool pool = new Pool(node, new ConcurrentLinkedDeque<>(), new AtomicBoolean());
    pools.add(pool);
    serving.add(pool);
  }

  /** The node gets no further requests. */
  synchronized void remove(NodeProcess node) {
    serving.removeIf(pool -> pool.node.equals(node));
  }

  /** Removes a node that is about to be killed, so that its open requests count as no errors. */
  synchronized void writeOff(NodeProcess node) {
    serving.stream()
        .filter(pool -> pool.node.equals(node))
        .forEach(pool -> pool.isKilled.set(true));
    remove(node);
  }

  private synchronized Pool any() {
    return serving.get(ThreadLocalRandom.current().nextInt(serving.size()));
  }

  HttpConnection.Answer attempt(Service.Request request, Waits waits) {
    Pool pool = any();
    Idle idle = pool.idle.poll();
    var connection =
        idle == null ? new HttpConnection(Service.HOST, pool.node.httpPort()) : idle.connection;
    if (idle != null && System.nanoTime() - idle.since > MOST_IDLE_NANOS) {
      connection.close(); // It connects again.
    }
    HttpConnection.Answer answer = service.send(connection, request);
    pool.idle.push(new Idle(connection, System.nanoTime()));
    if (!answer.isDecided() && !pool.isKilled.get()) {
      waits.addError(answer.status() + " " + answer.text().strip());
    }
    return answer;
  }

  @Override
  public synchronized void close() {
    pools.forEach(pool -> pool.idle.forEach(idle -> idle.connection.close()));
  }
}
