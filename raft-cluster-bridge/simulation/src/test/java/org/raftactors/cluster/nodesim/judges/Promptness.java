package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * Judges what clients see in a calm. While a partition is led within a working majority, nearly all
 * requests of every client must succeed promptly. That includes the nodes without a replica, the
 * nodes with a bad disk, and the clients outside the cluster.
 *
 * <p>This is judged at the leader of one random partition, for every caller with a sound network to
 * the leader, unless the caller or the leader has a slow connection. At least six of a caller's
 * eight writes, and of its eight reads of each level, must succeed within 900 ms. Only its reads
 * count while its own requests are rejected because of a leap of clocks.
 */
public final class Promptness {

  private static final Duration PROMPT = Duration.ofMillis(900);

  /** Long enough for a client to stop trusting the leader that it knew. */
  private static final Duration BETWEEN = Duration.ofMillis(600);

  private static final int REQUESTS = 8;

  /** A client makes this many requests before it can know that a replica is silent. */
  private static final int MAY_BE_SLOW = 2;

  private final Site site;
  private final World world;
  private final Clients clients;

  public Promptness(Site site, Clients clients) {
    this.site = site;
    this.world = site.world();
    this.clients = clients;
  }

  /**
   * Judges the partition of one key. The first series may still see the end of the storm, so a
   * second series decides if the first was slow. A series counts only if the cluster has not
   * changed.
   */
  public void demand(int round) {
    List<String> keys = Clients.keys(site);
    String key = keys.get(world.random("promptness " + round).nextInt(keys.size()));
    Optional<Calm> calm = calmOf(key).filter(each -> !each.callers().isEmpty());
    List<String> slow = List.of();
    boolean awaitsALeap = false;
    long began = world.now();
    for (int series = 0; series < 2 && calm.isPresent(); series++) {
      awaitsALeap = awaitsALeap(calm.get().partition());
      slow = slowRequests(calm.get().callers(), key, clients.kinds());
      world.count(slow.isEmpty() ? "prompt series" : "slow series");
      if (slow.isEmpty() || !calm.equals(calmOf(key))) {
        return;
      }
    }
    if (awaitsALeap && slow.stream().allMatch(each -> isHeldUp(each, calm.get(), began))) {
      world.count("excused: writes wait behind a write that needs the time");
    } else if (!slow.isEmpty()) {
      world.fail("promptness", "too few prompt answers for " + key + ": " + slow);
    }
  }

  /** Tells whether the slow requests are the writes of a caller that was rejected for a leap. */
  private boolean isHeldUp(String slow, Calm calm, long since) {
    return calm.callers().stream()
        .filter(at -> slow.endsWith(" writes through " + at.process()))
        .anyMatch(at -> clients.wasRejectedForALeap(at, since));
  }

  /**
   * monitoring.md: while a leap would move the majority's time, a client's writes wait behind those
   * that use the time. That is so if the voters that serve without a leap are no majority.
   */
  private boolean awaitsALeap(ClusterPartition partition) {
    Majorities majorities = new Majorities(site, View.newest(site).orElse(View.NONE));
    List<Machine> voters = majorities.voters(partition.id());
    List<Machine> serving = voters.stream().filter(site.serving()::contains).toList();
    long leapt = serving.stream().filter(Progress::ignoresALeap).count();
    return leapt > 0 && 2 * (serving.size() - leapt) <= voters.size();
  }

  /** Makes a series of requests, and names the kinds and callers with too few prompt successes. */
  public List<String> slowRequests(
      List<Caller> callers,
      String key,
      Map<String, BiFunction<Caller, String, CompletableFuture<Boolean>>> kinds) {
    Map<String, Integer> missed = new TreeMap<>();
    // The requests are spread, since many concurrent writes make linearizability costly to check.
    Duration step = BETWEEN.dividedBy(Math.max(1, callers.size() * kinds.size()));
    for (int i = 0; i < REQUESTS; i++) {
      for (var kind : kinds.entrySet()) {
        for (Caller at : callers) {
          String name = kind.getKey() + " through " + at.process();
          long due = world.now() + PROMPT.toNanos();
          missed.merge(name, 1, Integer::sum);
          var unused =
              kind.getValue()
                  .apply(at, key)
                  .thenAccept(
                      done ->
                          missed.merge(name, done && world.now() <= due ? -1 : 0, Integer::sum));
          world.runFor(step);
        }
      }
    }
    world.runFor(PROMPT);
    return missed.entrySet().stream()
        .filter(each -> each.getValue() > MAY_BE_SLOW)
        .map(each -> "%d of %d %s".formatted(each.getValue(), REQUESTS, each.getKey()))
        .toList();
  }

  private record Calm(ClusterPartition partition, long term, List<Caller> callers) {}

  private Optional<Calm> calmOf(String key) {
    View view = View.newest(site).orElse(View.NONE);
    ClusterPartition partition = view.ownerOf(key).orElse(null);
    if (partition == null
        || partition.plan().filter(plan -> plan.kind() != PartitionPlan.Kind.MOVE).isPresent()) {
      return Optional.empty();
    }
    for (Machine each : new Majorities(site, view).ableToServe(partition)) {
      if (site.serving().contains(each) && hasNoSlowNetwork(each.name())) {
        for (PartitionStatus status :
            Explanations.askNode(each, RaftNode::partitions).orElse(List.of())) {
          if (status.partition().equals(partition.id())
              && status.role() == Role.LEADER
              && status.leaderPublished()) {
            return Optional.of(new Calm(partition, status.term(), callersOf(partition, each)));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Whether a caller can learn the present map is a matter for {@link Bystanders}. */
  private List<Caller> callersOf(ClusterPartition partition, Machine leader) {
    return Stream.<Caller>concat(
            site.serving().stream()
                .filter(each -> reaches(each.name(), leader))
                .map(Machine::process),
            clients.remotes().stream()
                .filter(each -> reaches(each.host(), leader) && isAnyAddressKnown(each)))
        .filter(at -> at.partitions().stream().anyMatch(known -> isSame(known, partition)))
        .toList();
  }

  private boolean reaches(String caller, Machine leader) {
    return hasNoSlowNetwork(caller) && site.network().isSound(caller, leader.name());
  }

  /** As {@code RaftRemote} says, a client needs a running node at an address that it knows. */
  private boolean isAnyAddressKnown(RemoteProcess client) {
    return clients.knowsARunningNode(client)
        && site.machines().stream()
            .allMatch(each -> site.network().isSound(client.host(), each.name()));
  }

  private static boolean isSame(ClusterPartition one, ClusterPartition other) {
    return one.id().equals(other.id())
        && one.generation() == other.generation()
        && one.replicas().equals(other.replicas());
  }

  /** A cut from other machines is no obstacle, but a client cannot notice each slow replica. */
  private boolean hasNoSlowNetwork(String machine) {
    return site.serving().stream()
        .map(Machine::name)
        .allMatch(
            each ->
                site.network().isSound(machine, each)
                    || site.network().isCut(machine, each, Port.REMOTING)
                    || site.network().isCut(each, machine, Port.REMOTING));
  }
}
