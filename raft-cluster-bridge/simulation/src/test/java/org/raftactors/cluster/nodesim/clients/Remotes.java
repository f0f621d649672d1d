package org.raftactors.cluster.nodesim.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.nodesim.judges.Progress;
import org.raftactors.cluster.nodesim.losses.Clusters;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * The clients without a replica of one cluster; half of the clusters have any. During the storms
 * they come and go, crash, pause and are cut off. These faults are not steps of the schedule, since
 * they cannot harm the nodes, and would make the faults of the nodes rarer.
 *
 * <p>A cluster has up to three such clients. They make half of the requests and streams, which are
 * judged like those of the nodes. After the final healing, each client that still runs must be able
 * to write and read every key, unless neither its settings nor its map has the address of a running
 * node.
 */
public final class Remotes {

  private static final int MOST = 3;

  /** A process, and the entries of its {@code raft-actors.remote.nodes}. */
  private record Client(RemoteProcess at, List<String> contacts) {}

  private final Site site;
  private final String cluster;
  private final Supplier<List<Machine>> nodes;
  private final World world;
  private final RandomGenerator random;
  private final List<Client> clients = new ArrayList<>();
  private final boolean used;
  private boolean storm;
  private int starts;

  public Remotes(Site site, String cluster, Supplier<List<Machine>> nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.site = site;
    this.world = site.world();
    this.random = world.random("remote clients of " + cluster);
    this.used = random.nextBoolean();
    if (used) {
      next();
    }
  }

  /** Starts or stops the faults. The first storm brings the first client. */
  public void storm(boolean on) {
    storm = on;
    if (on && used && clients.isEmpty()) {
      start(newHost());
    }
  }

  /** Kills all clients. The next storm starts new clients. */
  public void killAll() {
    clients.forEach(client -> client.at().process().kill());
    clients.clear();
  }

  /** Returns the processes in which an application can make a request now. */
  public List<RemoteProcess> up() {
    return clients.stream().map(Client::at).filter(RemoteProcess::isUp).toList();
  }

  private void next() {
    world.after(Duration.ofMillis(random.nextInt(12_000)), this::next);
    clients.removeIf(client -> !client.at().process().isAlive());
    List<RemoteProcess> up = up();
    if (!storm) {
      return;
    } else if (up.isEmpty() || random.nextInt(5) == 0) {
      if (clients.size() < MOST) {
        start(newHost());
      }
      return;
    }
    RemoteProcess target = up.get(random.nextInt(up.size()));
    Duration lasts = Duration.ofMillis(random.nextInt(50, 15_000));
    switch (random.nextInt(6)) {
      case 0 -> {
        say("crashes", target);
        if (site.network().usesTcp() && random.nextBoolean()) {
          say("vanishes", target);
          target.vanish();
        }
        target.process().kill();
        start(target.host()); // Late answers to the old process must not mislead the new process.
      }
      case 1 -> {
        say("stops", target);
        target.shutDown();
      }
      case 2, 3 -> {
        say("pauses", target);
        target.process().pause();
        world.after(lasts, target.process()::resume);
      }
      default -> cut(target, lasts);
    }
  }

  private void cut(RemoteProcess target, Duration lasts) {
    say("is cut off", target);
    boolean fromAll = random.nextBoolean();
    Set<String> lost =
        nodes.get().stream()
            .filter(each -> fromAll || random.nextBoolean())
            .map(Machine::name)
            .collect(Collectors.toSet());
    Set<String> own = Set.of(target.host());
    var both = List.of(Network.Fault.cut(own, lost), Network.Fault.cut(lost, own));
    for (Network.Fault fault : random.nextBoolean() ? both : List.of(both.get(random.nextInt(2)))) {
      site.network().add(fault);
      world.after(lasts, () -> site.network().remove(fault));
    }
  }

  private void say(String what, RemoteProcess target) {
    world.count("remote client " + what);
    world.trace().add(target.process().name(), what);
  }

  private String newHost() {
    return "10.1.%d.%d".formatted((int) cluster.charAt(0), starts + 1);
  }

  /**
   * Starts a client that is told of some of the serving nodes. It is also told the cluster's id,
   * since another cluster may take these addresses before the client has reached any of them.
   */
  private void start(String host) {
    List<Machine> machines = nodes.get();
    if (machines.isEmpty()) {
      return;
    }
    List<String> contacts = new ArrayList<>();
    contacts.add(entryOf(machines.get(random.nextInt(machines.size()))));
    machines.stream()
        .map(Remotes::entryOf)
        .filter(entry -> random.nextBoolean() && !contacts.contains(entry))
        .forEach(contacts::add);
    Map<String, Object> settings = new HashMap<>(site.shape().settings());
    settings.put("raft-actors.remote.nodes", contacts);
    settings.put("raft-actors.remote.cluster-id", machines.get(0).process().clusterId());
    String name = "client " + cluster + "#" + ++starts;
    RemoteProcess at = new RemoteProcess(site.network(), name, host, settings);
    Client client = new Client(at, contacts);
    at.process().onEnd(() -> countEnd(client));
    clients.add(client);
    world.count("remote client starts");
  }

  private void countEnd(Client client) {
    RemoteProcess at = client.at();
    if (endsInAQuarantine(client)) {
      say("ends in a quarantine", at);
    } else if (at.shutdownReason().orElse(null) instanceof RaftRemote.OtherCluster) {
      say("meets another cluster", at);
      if (site.part(Clusters.class).count() == 1) {
        world.fail("exits", at.process() + " has met another cluster, although there is none");
      }
    }
  }

  /** limits.md: a client also ends if most nodes that it knows have quarantined it. */
  private boolean endsInAQuarantine(Client client) {
    RemoteProcess at = client.at();
    if (!(at.shutdownReason().orElse(null) instanceof RaftRemote.OtherCluster reason)
        || !reason.toString().contains("quarantine")) {
      return false;
    } else if (at.partitions().isEmpty()) { // Without a map, it knows only its contacts.
      return client.contacts().stream().filter(entry -> hasShutOut(entry, at)).count()
          > client.contacts().size() / 2;
    }
    List<Machine> all = site.machines().stream().filter(each -> !each.isRetired()).toList();
    return all.stream().map(Machine::name).filter(at.endpoint()::wasShutOutBy).count()
        > all.size() / 2;
  }

  private boolean hasShutOut(String entry, RemoteProcess at) {
    return site.machines().stream()
        .filter(each -> entry.startsWith(each.nodeId() + "@"))
        .map(Machine::name)
        .anyMatch(at.endpoint()::wasShutOutBy);
  }

  /** The settings of a machine may already have the address of its next start. */
  public static String entryOf(Machine machine) {
    return "%s@%s:%d"
        .formatted(
            machine.nodeId(),
            machine.process().system().address().getHost().orElseThrow(),
            Machine.PORT);
  }

  /**
   * Demands that each client that still runs can use every key. The cluster must have healed. As
   * {@code RaftRemote} says, a client needs a running node at one of the addresses that it knows.
   */
  void finish(BiFunction<Caller, String, CompletableFuture<Boolean>> writeAndRead) {
    for (Client client : List.copyOf(clients)) {
      RemoteProcess at = client.at();
      at.process().resume();
      if (!knowsARunningNode(at)) {
        at.process().kill(); // A projection in this process goes on in another process.
      } else if (at.isUp()) {
        Clients.keys(site).forEach(key -> demand(client, key, writeAndRead));
        world.count("remote client serves at the end");
      }
    }
  }

  /** Tells whether the settings or the map of a client have the address of a running node. */
  boolean knowsARunningNode(RemoteProcess at) {
    List<String> running = nodes.get().stream().map(Remotes::entryOf).toList();
    return mapNamesARunningNode(at)
        || clients.stream()
            .filter(client -> client.at() == at)
            .anyMatch(client -> client.contacts().stream().anyMatch(running::contains));
  }

  /** The map's address of a node is certainly right only if that node has never moved. */
  private boolean mapNamesARunningNode(RemoteProcess at) {
    List<String> unmoved =
        nodes.get().stream().filter(each -> !each.hasMoved()).map(Machine::nodeId).toList();
    return at.isUp()
        && at.partitions().stream()
            .flatMap(partition -> partition.replicas().stream())
            .anyMatch(replica -> unmoved.contains(replica.node().value()));
  }

  private void demand(
      Client client,
      String key,
      BiFunction<Caller, String, CompletableFuture<Boolean>> writeAndRead) {
    RemoteProcess at = client.at();
    long end = world.now() + Progress.PATIENCE.toNanos();
    while (world.now() < end && !endsInAQuarantine(client)) {
      CompletableFuture<Boolean> done = writeAndRead.apply(at, key);
      if (world.runUntil(done::isDone, Progress.PATIENCE) && done.join()) {
        return;
      }
      world.runFor(Duration.ofMillis(500));
    }
    if (!endsInAQuarantine(client)) {
      world.fail("progress", "no write and read of " + key + " through " + at.process());
    }
  }
}
