package org.raftactors.examples.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Asks every node again and again which partitions it leads, in which term. Each node has a thread
 * of its own here, since one that stands still does not answer.
 */
final class LeaderWatch implements AutoCloseable {

  private static final long POLL_MILLIS = 500;

  /**
   * A node said that it leads a partition.
   *
   * @param at when, in nanoseconds of the run
   * @param node place of the node
   * @param id of the node
   * @param partition which
   * @param term in which term
   */
  record Claim(long at, int node, String id, int partition, long term) {}

  /**
   * The last answer of a node.
   *
   * @param running partitions whose replicas run there
   * @param led partitions that it leads
   */
  record Sight(Set<Integer> running, Set<Integer> led) {}

  private final Map<String, Sight> sights = new ConcurrentHashMap<>();
  private final ConcurrentLinkedQueue<Claim> claims = new ConcurrentLinkedQueue<>();
  private final Set<String> sleeps = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService threads;

  LeaderWatch(ChaosCluster cluster, Clock clock) {
    threads = Executors.newScheduledThreadPool(cluster.nodes().size());
    for (int i = 0; i < cluster.nodes().size(); i++) {
      int node = i;
      var unused =
          threads.scheduleWithFixedDelay(
              () -> ask(cluster, node, clock), 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void ask(ChaosCluster cluster, int node, Clock clock) {
    String id = cluster.nodes().get(node).process().id();
    cluster
        .partitions(cluster.nodes().get(node))
        .ifPresentOrElse(
            partitions -> {
              Sight sight = new Sight(new HashSet<>(), new HashSet<>());
              for (JsonNode partition : partitions) {
                if (partition.get("state").asText().equals("running")) {
                  sight.running().add(partition.get("id").asInt());
                }
                if (partition.get("role").asText().equals("leader")) {
                  sight.led().add(partition.get("id").asInt());
                  if (partition.path("asleep").asBoolean()) {
                    sleeps.add(partition.get("id") + " at " + partition.get("lastIndex"));
                  }
                  claims.add(
                      new Claim(
                          Math.max(0, clock.now()),
                          node,
                          id,
                          partition.get("id").asInt(),
                          partition.get("term").asLong()));
                }
              }
              if (sights.containsKey(id) || cluster.isReady(cluster.nodes().get(node))) {
                sights.put(id, sight);
              }
            },
            () -> sights.remove(id));
  }

  /** The last answer of each node that has been ready, and has answered ever since. */
  Map<String, Sight> sights() {
    return Map.copyOf(sights);
  }

  /** Number of log positions at which a leader was seen asleep. Short sleeps are missed. */
  int sleeps() {
    return sleeps.size();
  }

  List<Claim> claims() {
    return new ArrayList<>(claims);
  }

  /** Terms in which two nodes said that they led the same partition. */
  static List<String> twice(List<Claim> claims) {
    Map<String, String> leaders = new TreeMap<>();
    List<String> twice = new ArrayList<>();
    for (Claim claim : claims) {
      String term = "partition " + claim.partition() + " in term " + claim.term();
      String other = leaders.putIfAbsent(term, claim.id());
      if (other != null && !other.equals(claim.id())) {
        twice.add("%s and %s both led %s".formatted(other, claim.id(), term));
      }
    }
    return twice.stream().distinct().toList();
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
