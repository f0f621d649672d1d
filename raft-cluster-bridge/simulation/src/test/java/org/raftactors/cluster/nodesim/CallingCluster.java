package org.raftactors.cluster.nodesim;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.raftactors.ApplyContext;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.internal.operations.calls.CallControl;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Simulated nodes whose keys make calls. A command is a key and a verb. The verb {@code charge}
 * makes a call with a deadline, and {@code mail} one without. Each key notes all other verbs.
 */
final class CallingCluster implements AutoCloseable {

  record Mail(String key) {}

  private record Invoices() implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 2);
      String key = words[0];
      Rows rows = state.of(key);
      if (words[1].equals("mail")) {
        return rows.call(new Mail(key));
      } else if (!words[1].equals("charge")) {
        rows.put("heard", String.class, (query(key, state) + " " + words[1]).strip());
      }
      boolean retries = words[1].equals("late") && key.startsWith("again");
      return words[1].equals("charge") || retries
          ? rows.call(key, context.timestamp().plus(Duration.ofHours(1)), key + " late")
          : "";
    }

    @Override
    public String query(String key, DiskState state) {
      return state.of(key).get("heard", String.class).orElse("");
    }
  }

  final SteeredCluster nodes;

  /** The keys of all attempts of charges. */
  final List<String> tried = new ArrayList<>();

  /** Gets the node and the key of a charge. Mails always fail. */
  BiFunction<Machine, String, CompletionStage<String>> provider = (node, key) -> refuse();

  private final Map<Machine, RaftClient<String, String, String>> clients = new HashMap<>();

  /** The attempts of charges in a second, or 0. */
  private final int rate;

  CallingCluster(int count) {
    this(count, SteeredCluster.PARTITIONS.size(), 0);
  }

  CallingCluster(int count, int partitions, int rate) {
    this.rate = rate;
    Map<String, Object> settings =
        new HashMap<>(Map.of(StateDisk.SETTING, true, "raft-actors.node.partitions", partitions));
    if (rate > 0) {
      settings.put("raft-actors.leader-balancing.enabled", "off");
    }
    nodes = new SteeredCluster(count, settings, false);
    nodes.site.machines().forEach(this::install);
    nodes.start();
  }

  private void install(Machine machine) {
    Calls<String> unlimited =
        Calls.of(String.class)
            .onAsync("mail", Mail.class, (call, mail) -> refuse())
            .onAsync(
                "charge",
                String.class,
                (call, key) -> {
                  tried.add(key);
                  return provider.apply(machine, key);
                });
    Calls<String> calls = rate == 0 ? unlimited : unlimited.rate(rate, Duration.ofSeconds(1));
    machine.install(
        process -> {
          var application =
              RaftApplication.of(
                  Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key),
                  StateStore.get(process.system()).recording(new Invoices(), calls));
          var started = process.node().start(application);
          clients.put(machine, process.node().client(application));
          return started;
        });
  }

  static CompletionStage<String> pay(String key) {
    return CompletableFuture.completedStage(key + " paid");
  }

  static CompletionStage<String> refuse() {
    return CompletableFuture.failedStage(new IOException("no route"));
  }

  static List<String> keys(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  /** Sends a verb to some keys, and returns the ids of their calls. */
  List<String> send(String verb, List<String> keys) {
    return keys.stream()
        .map(key -> nodes.send(nodes.node(1), at -> client().propose(key + " " + verb)))
        .toList()
        .stream()
        .map(sent -> nodes.answer(sent).resultOrThrow())
        .toList();
  }

  /** Returns the outcomes and the commands of deadlines that a key has got. */
  String heard(String key) {
    return nodes
        .ask(nodes.node(1), at -> client().read(key, ReadLevel.LINEARIZABLE))
        .resultOrThrow();
  }

  <T> T operate(Function<CallControl, CompletionStage<T>> request) {
    return nodes.ask(nodes.node(1), at -> request.apply(at.cluster().calls()));
  }

  RaftClient<String, String, String> client() {
    return Objects.requireNonNull(clients.get(nodes.node(1)));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
