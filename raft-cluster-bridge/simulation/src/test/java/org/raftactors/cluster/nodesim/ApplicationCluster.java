package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Simulated nodes with the main and a named application, for directed scenarios. */
final class ApplicationCluster implements AutoCloseable {

  static final Duration LONG = Duration.ofMinutes(1);
  static final List<String> KEYS =
      Stream.concat(Clients.KEYS.stream(), SecondLedger.KEYS.stream()).toList();

  final World world = new World(1);
  final Site site;
  private final Map<String, List<String>> owned = new HashMap<>();
  private int remotes;

  /** Prepares nodes with two partitions in each application, without starting the nodes. */
  ApplicationCluster(int nodes, Map<String, Object> settings) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.put("raft-actors.node.partitions", 2);
    all.put("raft-actors.node.repair-after", "10s");
    all.put("raft-actors.sleep.after", "2s");
    all.put(SecondLedger.SETTING, true);
    site = new Site(world, new Shape(nodes, 0, 1_000_000, all), machine -> new Ownership());
    site.addFounders();
  }

  /** Demands that a command finds the same keys in every replica, replay and successor cluster. */
  private final class Ownership implements Ledger.Observer {
    @Override
    public void applied(PartitionId partition, ApplyContext context, String key, String value) {
      List<String> now = KEYS.stream().filter(context::owns).toList();
      List<String> first = owned.computeIfAbsent(key + "=" + value, any -> now);
      if (!now.contains(key) || now.equals(KEYS) || !now.equals(first)) {
        world.fail(
            "applications", "%s owns %s at %s, first %s".formatted(partition, now, key, first));
      }
    }

    @Override
    public void restored(PartitionId partition, String key, String value) {}
  }

  Machine node(int number) {
    return site.machines().get(number - 1);
  }

  /** Starts the nodes that are not retired, and waits until they serve. */
  ApplicationCluster start() {
    List<Machine> wanted = site.machines().stream().filter(each -> !each.isRetired()).toList();
    wanted.forEach(Machine::start);
    until("all nodes serve", () -> site.serving().containsAll(wanted));
    pass(3);
    return this;
  }

  /**
   * Restarts a node with a number of partitions for the named application, or with 0 without it.
   */
  void restart(Machine machine, int partitions) {
    machine.kill();
    machine.settings().put(SecondLedger.COUNT_SETTING, Math.max(1, partitions));
    machine.settings().remove(SecondLedger.SETTING);
    if (partitions > 0) {
      machine.settings().put(SecondLedger.SETTING, true);
    }
    machine.start();
    until(machine + " serves", () -> site.serving().contains(machine));
  }

  /** Starts a client without a replica that knows only one node. */
  RemoteProcess remote(Machine contact) {
    Map<String, Object> settings =
        Map.of("raft-actors.remote.nodes", List.of(contact.rosterEntry()));
    remotes++;
    var remote =
        new RemoteProcess(site.network(), "client" + remotes, "10.0.1." + remotes, settings);
    until("the client runs", remote::isUp);
    return remote;
  }

  NodeProcess any() {
    return site.serving().get(0).process();
  }

  void pass(int seconds) {
    world.runFor(Duration.ofSeconds(seconds));
  }

  void until(String what, BooleanSupplier condition) {
    assertThat(world.runUntil(condition, LONG.multipliedBy(2)))
        .as(() -> what + ", after\n" + String.join("\n", lastLines()))
        .isTrue();
  }

  private List<String> lastLines() {
    List<String> lines = world.trace().lines();
    return lines.subList(Math.max(0, lines.size() - 25), lines.size());
  }

  static <T> CompletableFuture<T> send(Caller at, Supplier<CompletionStage<T>> request) {
    return CompletableFuture.supplyAsync(request, at.process()).thenCompose(stage -> stage);
  }

  <T> T answer(CompletableFuture<T> request) {
    until("an answer", request::isDone);
    return request.join();
  }

  <T> T call(Caller at, Supplier<T> call) {
    return answer(CompletableFuture.supplyAsync(call, at.process()));
  }

  <T> T ask(Function<RaftNode, CompletionStage<T>> request) {
    NodeProcess at = any();
    return answer(send(at, () -> request.apply(at.node())));
  }

  List<ClusterPartition> partitions() {
    return ask(node -> node.cluster().partitions().latest());
  }

  /** Appends an entry to each key, with the entry as its request id. */
  void write(Caller at, List<String> keys, String entry) {
    for (String key : keys) {
      RequestId id = RequestId.of(entry, "");
      assertThat(
              answer(send(at, () -> at.client(key).proposeOnce(key, key + " " + entry, id, LONG))))
          .as(key)
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }

  void assertValues(Caller at, List<String> keys, String value) {
    for (String key : keys) {
      assertThat(
              answer(send(at, () -> at.client(key).read(key, key, ReadLevel.LINEARIZABLE, LONG))))
          .as(key)
          .isInstanceOfSatisfying(
              ReadResult.Answered.class,
              read -> assertThat(read.result()).as(key).isEqualTo(value));
    }
  }

  byte[] backup() {
    NodeProcess at = any();
    return answer(
        at.process()
            .callBlocking(
                () -> {
                  try (InputStream stream = at.node().backup(LONG)) {
                    return stream.readAllBytes();
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                }));
  }

  @Override
  public void close() {
    world.close();
  }
}
