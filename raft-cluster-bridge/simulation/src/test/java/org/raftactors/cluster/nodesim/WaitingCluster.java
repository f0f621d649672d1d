package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadResult;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.faults.HeldCopies;
import org.raftactors.cluster.nodesim.machine.Costs;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.Expired;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.StateStore;

/** Simulated nodes that record, with invoices for whose payment callers wait. */
final class WaitingCluster implements AutoCloseable {
  static final String PAID = "paid";

  private static final Codecs<String, String, String> CODECS =
      Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key);

  /** A client, and the process in which it must be called. */
  record Caller(SimulatedProcess process, RaftClient<String, String, String> client) {
    <T> CompletableFuture<T> call(
        Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
      return CompletableFuture.supplyAsync(() -> request.apply(client), process)
          .thenCompose(stage -> stage);
    }
  }

  /**
   * "KEY set STATE" sets the state of a key, and "KEY clear" deletes its rows. "KEY pay FROM TO"
   * pays those invoices of a range that the partition owns. The Optional hides the simulation from
   * the store, which would warn of its fields.
   */
  private record Invoices(Optional<Costs> costs) implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      costs.orElseThrow().runCommand();
      String[] words = command.split(" ", -1);
      switch (words[1]) {
        case "set" -> state.of(words[0]).put("state", PlainCodecs.TEXT, words[2]);
        case "clear" -> state.of(words[0]).deleteRange(RowRange.all());
        default ->
            IntStream.range(Integer.parseInt(words[2]), Integer.parseInt(words[3]))
                .mapToObj(WaitingCluster::invoice)
                .filter(state::owns)
                .forEach(key -> state.of(key).put("state", PlainCodecs.TEXT, PAID));
      }
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      costs.orElseThrow().runQuery();
      return state.of(key).get("state", PlainCodecs.TEXT).orElse("none");
    }
  }

  final SteeredCluster nodes;

  /** The stages that the clients have returned. */
  final List<CompletableFuture<ReadResult<String>>> waits = new ArrayList<>();

  private final Map<Machine, Caller> callers = new HashMap<>();

  /** Each wait has its own query, so each call of a condition stands for a read. */
  private int reads;

  private int commands;

  WaitingCluster(Map<String, Object> settings) {
    this(3, settings);
  }

  WaitingCluster(int size, Map<String, Object> settings) {
    Map<String, Object> all = new TreeMap<>();
    all.put(StateDisk.SETTING, true);
    all.putAll(settings);
    nodes = new SteeredCluster(size, all, false);
    nodes.site.machines().forEach(this::install);
    nodes.start();
  }

  private void install(Machine at) {
    at.install(
        process -> {
          var application =
              RaftApplication.of(
                  CODECS,
                  StateStore.get(process.system())
                      .recording(new Invoices(Optional.of(at.costs()))));
          var started = process.node().start(application);
          callers.put(at, new Caller(process.process(), process.node().client(application)));
          return started;
        });
  }

  /** Collects the refusals of late copies, which a leader of release 0.8.0 would have applied. */
  List<Expired> watchLateCopies() {
    List<Expired> refusals = new ArrayList<>();
    nodes
        .site
        .network()
        .watch(
            (message, delivery) ->
                to -> {
                  if (HeldCopies.unwrapped(message, to) instanceof ExactlyOnceResult answer) {
                    answer.results().stream()
                        .map(Expired::in)
                        .filter(Objects::nonNull)
                        .forEach(refusals::add);
                  }
                  delivery.accept(to);
                });
    return refusals;
  }

  static String invoice(int number) {
    return "invoice-" + number;
  }

  Caller on(int node) {
    return callers.get(nodes.node(node));
  }

  int leaderOf(String key) {
    long partition = nodes.node(1).process().node().partitionFor(key).value();
    return Integer.parseInt(nodes.leaders().get((int) partition - 1).substring(1));
  }

  /** Starts a client without a replica. */
  Caller remote() {
    return remote(Map.of());
  }

  Caller remote(Map<String, Object> settings) {
    List<String> contacts = nodes.site.machines().stream().map(Machine::rosterEntry).toList();
    Map<String, Object> all = new TreeMap<>(settings);
    all.put("raft-actors.remote.nodes", contacts);
    var at = new RemoteProcess(nodes.site.network(), "client", "10.2.0.1", all);
    nodes.pass(3);
    return new Caller(at.process(), at.client(invoice(0)));
  }

  /** Begins a wait for each of the first invoices, and lets no time pass. */
  void awaitPayments(Caller at, int invoices) {
    Duration hour = Duration.ofHours(1);
    at.process()
        .execute(
            () -> IntStream.range(0, invoices).forEach(i -> begin(at, invoice(i), PAID, hour)));
  }

  void await(Caller at, String key, String state, Duration within) {
    at.process().execute(() -> begin(at, key, state, within));
  }

  private void begin(Caller at, String key, String state, Duration within) {
    waits.add(
        at.client()
            .readWhen(key, key, seen -> ++reads > 0 && seen.equals(state), within)
            .toCompletableFuture());
  }

  void propose(Caller at, String command) {
    String key = command.split(" ", 2)[0];
    RequestId id = RequestId.forCommand("command " + ++commands);
    nodes.answer(at.call(client -> client.proposeOnce(key, command, id))).resultOrThrow();
  }

  /** Pays the first invoices, with few commands. */
  void pay(int node, int invoices) {
    Map<PartitionId, String> keys = new TreeMap<>();
    ClusterPartitions partitions = nodes.node(node).process().node().cluster().partitions();
    IntStream.range(0, 200)
        .mapToObj(WaitingCluster::invoice)
        .forEach(key -> keys.putIfAbsent(partitions.ownerOf(key).id(), key));
    for (int from = 0; from < invoices; from += 2_000) {
      for (String key : keys.values()) {
        propose(on(node), key + " pay " + from + " " + Math.min(invoices, from + 2_000));
      }
    }
  }

  void change(int node, Function<ClusterPartitions, CompletionStage<PartitionChange>> change) {
    PartitionChange ended =
        nodes.ask(
            nodes.node(node),
            at ->
                change
                    .apply(at.cluster().partitions())
                    .thenCompose(at.cluster().partitions()::whenDone));
    assertThat(ended).isInstanceOf(PartitionChange.Done.class);
  }

  /** Lets time pass, and returns the number of reads since the last call. */
  int readsAfter(int seconds) {
    nodes.pass(seconds);
    int counted = reads;
    reads = 0;
    return counted;
  }

  long answered() {
    return waits.stream().filter(it -> it.getNow(null) instanceof ReadResult.Answered).count();
  }

  long open() {
    return waits.stream().filter(it -> !it.isDone()).count();
  }

  /** Returns the bytes that the waits and watches of a node take. */
  long bytesOn(int node) {
    return MemoryPlan.share(nodes.node(node).process().system(), HeapUse.WAITS).used();
  }

  long bytesOnAllNodes() {
    return bytesOn(1) + bytesOn(2) + bytesOn(3);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
