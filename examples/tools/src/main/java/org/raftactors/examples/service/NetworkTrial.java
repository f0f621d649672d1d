package org.raftactors.examples.service;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Faults of the network between the nodes of a running service, as impatient callers of all nodes
 * see them. An <em>outage</em> lasts until the last failed attempt that is followed by six seconds
 * without one. A figure that reaches its limit means that the service had not returned by then.
 * Each method begins by waiting for a steady service, and leaves the network whole.
 */
public final class NetworkTrial {

  /** A fault, which has ended or become harmless when this returns. */
  private interface Fault {
    void happen() throws Exception;
  }

  /** The field with the seconds from the end of a fault to the end of its outage. */
  public static final String OUTAGE = "outage_s";

  private static final int RATE = 40;
  private static final int STEADY_SECONDS = 6;

  /** The partitions of the starter sleep after two seconds without a request. */
  private static final int FALLING_ASLEEP_SECONDS = 5;

  private final Network network;
  private final ServiceWithLeaders service;
  private final int limitSeconds;

  /** The limit is the longest outage that is waited for. */
  public NetworkTrial(Network network, ServiceWithLeaders service, int limitSeconds) {
    this.network = network;
    this.service = service;
    this.limitSeconds = limitSeconds;
  }

  /** A firewall loses its table of connections, and stays in place. */
  public ObjectNode forget() throws Exception {
    return underLoad(network::forgetConnections);
  }

  /** All links between the nodes fail for a time. */
  public ObjectNode cut(int seconds) throws Exception {
    return underLoad(
        () -> {
          network.cutAll();
          TimeUnit.SECONDS.sleep(seconds);
          network.repair();
        });
  }

  /**
   * The machine that leads the most partitions loses its power, and so closes no connection. It
   * boots and starts its node at once, but its network returns only after a time. So the outage
   * includes that node's return, but not the start of its JVM.
   */
  public ObjectNode reboot(int seconds) throws Exception {
    return underLoad(
        () -> {
          Node lost = service.leader();
          network.isolate(lost.host());
          ((Network.Machine) lost.host()).reboot();
          lost.process().awaitExit();
          service.launch(lost, false);
          TimeUnit.SECONDS.sleep(seconds);
          network.reconnect();
        });
  }

  /** Returns the outage after any fault, and the seconds until the first write succeeded. */
  private ObjectNode underLoad(Fault fault) throws Exception {
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    try (var load = ServiceLoad.impatient(service)) {
      load.offer(
          RATE,
          waits -> {
            awaitSteady(waits);
            fault.happen();
            long ended = System.nanoTime();
            figures.put(OUTAGE, outage(waits, ended));
            long first = waits.firstWriteAfter(ended).orElse(Long.MAX_VALUE);
            figures.put("first_write_s", seconds(ended, first));
          });
    } finally {
      network.repair();
    }
    return figures;
  }

  /**
   * The machine that leads the most partitions is cut off while nobody sends requests. Returns the
   * seconds until the other nodes lead all partitions, and the outage that their callers see then,
   * which counts from the same moment.
   */
  public ObjectNode vanish() throws Exception {
    ObjectNode figures = JsonNodeFactory.instance.objectNode();
    try (var load = ServiceLoad.impatient(service)) {
      load.offer(RATE, this::awaitSteady);
      TimeUnit.SECONDS.sleep(FALLING_ASLEEP_SECONDS);
      int all = ledBy(service.nodes());
      Node lost = service.leader();
      List<Node> others = service.nodes().stream().filter(node -> !node.equals(lost)).toList();
      network.isolate(lost.host());
      long vanished = System.nanoTime();
      Service.holdsWithin(limitSeconds, () -> ledBy(others) >= all);
      double led = seconds(vanished, System.nanoTime());
      load.balancer().remove(lost);
      load.offer(RATE, waits -> figures.put(OUTAGE, Math.max(led, outage(waits, vanished))));
      return figures.put("leaders_s", led);
    } finally {
      network.repair();
    }
  }

  private int ledBy(List<Node> nodes) throws IOException {
    int sum = 0;
    for (Node node : nodes) {
      sum += service.partitionsLedBy(node);
    }
    return sum;
  }

  private void awaitSteady(Waits waits) throws Exception {
    long began = System.nanoTime();
    service.await(
        "a steady service",
        () -> {
          service.requireAllAlive();
          return isSteady(waits, began);
        });
  }

  private double outage(Waits waits, long since) throws Exception {
    long began = System.nanoTime();
    long limit = since + TimeUnit.SECONDS.toNanos(limitSeconds);
    service.await(
        "the end of an outage",
        () -> isSteady(waits, began) || waits.lastErrorSince(since) > limit);
    return seconds(since, waits.lastErrorSince(since));
  }

  private static boolean isSteady(Waits waits, long since) {
    long lastError = waits.lastErrorSince(since);
    return waits.firstWriteAfter(lastError + TimeUnit.SECONDS.toNanos(STEADY_SECONDS)).isPresent();
  }

  private double seconds(long from, long to) {
    return Math.min(limitSeconds, Math.round(((double) to - from) / 1e7) / 100.0);
  }
}
