package org.raftactors.cluster.nodesim;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/**
 * One simulated node that records, and whose code a test can replace at any time. A command is a
 * key and a verb. Each key counts its commands with the verb "add" that have taken effect.
 */
final class RecordingNode implements AutoCloseable {
  /** The application's code, which sees every command before it is counted. */
  interface Code {
    void run(ApplyContext context, String key, String verb, DiskState state);
  }

  final SteeredCluster cluster;
  final Machine machine;
  Code code = (context, key, verb, state) -> {};

  /** The application's code, which runs before every query. */
  Runnable beforeQuery = () -> {};

  /** Gives the key whose count answers the query for a key. */
  UnaryOperator<String> queriedKey = key -> key;

  private @Nullable RaftClient<String, String, String> client;

  RecordingNode() {
    this(1, Map.of());
  }

  /** Makes it the first node of a cluster, whose nodes all have the same code. */
  RecordingNode(int nodes, Map<String, Object> settings) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.put(StateDisk.SETTING, true);
    cluster = new SteeredCluster(nodes, all, false);
    machine = cluster.node(1);
    cluster.site.machines().forEach(this::install);
    cluster.start();
  }

  private void install(Machine at) {
    Counter counter = new Counter(Optional.of(this));
    at.install(
        process -> {
          var factory = StateStore.get(process.system()).recording(counter);
          var application =
              RaftApplication.of(
                  Ledger.CODECS.withKeys(command -> command.split(" ", 2)[0], key -> key), factory);
          var started = process.node().start(application);
          client = at.equals(machine) ? process.node().client(application) : client;
          return started;
        });
  }

  /** The optional keeps the store from warning of each field of the simulation. */
  private record Counter(Optional<RecordingNode> node)
      implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      String[] words = command.split(" ", 2);
      node.orElseThrow().code.run(context, words[0], words[1], state);
      if (words[1].equals("add")) {
        String count = "" + (Integer.parseInt(count(words[0], state)) + 1);
        state.of(words[0]).put("count", Ledger.CODECS.result(), count);
      }
      return "done";
    }

    @Override
    public String query(String key, DiskState state) {
      node.orElseThrow().beforeQuery.run();
      return count(node.orElseThrow().queriedKey.apply(key), state);
    }

    private static String count(String key, DiskState state) {
      return state.of(key).get("count", Ledger.CODECS.result()).orElse("0");
    }
  }

  /** Returns the client, which must be called in the node's process. */
  RaftClient<String, String, String> client() {
    return Objects.requireNonNull(client);
  }

  <T> T ask(Function<RaftClient<String, String, String>, CompletionStage<T>> request) {
    return cluster.ask(machine, node -> request.apply(client()));
  }

  /** Proposes a command with its verb as the request id. */
  ProposalResult<String> propose(String key, String verb) {
    return ask(at -> at.proposeOnce(key + " " + verb, RequestId.forCommand(verb)));
  }

  int countOf(String key) {
    return Integer.parseInt(ask(at -> at.read(key, key, ReadLevel.LINEARIZABLE)).resultOrThrow());
  }

  /** Kills the first node, and starts it again. */
  void restart() {
    machine.kill();
    machine.start();
    cluster.pass(10);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
