package org.raftactors.examples.demo;

import static java.util.stream.Collectors.joining;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.FailedMain;
import org.raftactors.examples.NodeConfig;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** One of three nodes in this process, each with a log of its own; the leader stops and returns. */
record Demo(ActorSystem<Void> system, RaftNode node, RaftClient<Edit, String, String> client) {

  /** The name of the dictionary, which is the key of all requests. */
  private static final String FRUIT = "fruit";

  /** Takes the directory of the logs, and the three nodes as {@code n1@127.0.0.1:PORT}. */
  public static void main(String... arguments) {
    FailedMain.endsProcess();
    Demo[] nodes = {start(1, arguments), start(2, arguments), start(3, arguments)};
    show(nodes[0].set("apples", 3), nodes);
    show(nodes[0].set("pears", 5), nodes);
    int leader = nodes[0].leader();
    System.out.printf("--- n%d, the leader, stops%n", leader);
    nodes[leader - 1].stop();
    Demo[] others = {nodes[leader % 3], nodes[(leader + 1) % 3]};
    show(others[0].set("apples", 4), others);
    Token last = others[0].delete("pears");
    show(last, others);
    System.out.printf("--- n%d starts again, from its disk%n", leader);
    nodes[leader - 1] = start(leader, arguments);
    show(last, nodes[leader - 1]);
    List.of(nodes).forEach(Demo::stop);
  }

  private static Demo start(int id, String... arguments) {
    List<String> all = List.of(arguments).subList(1, arguments.length);
    String host = "127.0.0.1";
    int port = Integer.parseInt(arguments[id].substring(arguments[id].indexOf(':') + 1));
    Path data = Path.of(arguments[0], "n" + id);
    // The main thread waits for all nodes, so a node that cannot start must not wait for it.
    var config =
        new NodeConfig("n" + id, host, port, host, all, data, 1)
            .load(Map.of("raft-actors.node.exit-grace", "0s"));
    var system = ActorSystem.<Void>create(Behaviors.empty(), "demo", config);
    var codecs =
        Codecs.of(Edit.class, String.class, String.class).withKeys(Edit::dictionary, name -> name);
    var application =
        RaftApplication.of(codecs, StateStore.get(system).recording(new Dictionary()));
    RaftNode node = RaftNode.get(system);
    var unused = node.start(application);
    return new Demo(system, node, node.client(application));
  }

  private Token set(String word, int number) {
    return write("SET " + word + " " + number, new Edit(FRUIT, word, Optional.of(number)));
  }

  private Token delete(String word) {
    return write("DEL " + word, new Edit(FRUIT, word, Optional.empty()));
  }

  /** Retries with the same id until the edit is committed, and returns its place in the log. */
  private Token write(String request, Edit edit) {
    RequestId id = RequestId.of(UUID.randomUUID().toString(), request);
    while (true) {
      var outcome = client.proposeOnce(edit, id).toCompletableFuture().join();
      System.out.println(request + ": " + outcome.getClass().getSimpleName());
      if (outcome instanceof ProposalResult.Committed<String> committed) {
        return committed.token();
      }
    }
  }

  /** Prints each node's own copy. A node that still lacks the write would ask another node. */
  private static void show(Token write, Demo... nodes) {
    for (Demo each : nodes) {
      while (!each.hasApplied(write)) {
        Thread.onSpinWait();
      }
      var read = each.client.read(FRUIT, ReadLevel.atLeast(write)).toCompletableFuture().join();
      System.out.printf("  %s has %s%n", each.node.id(), read.resultOrThrow());
    }
  }

  private boolean hasApplied(Token write) {
    return node.ready().toCompletableFuture().join()
        && node.partitions().toCompletableFuture().join().stream()
            .anyMatch(replica -> replica.appliedIndex() >= write.index());
  }

  private int leader() {
    var replica = node.partitions().toCompletableFuture().join().get(0);
    return (int) replica.leader().orElseThrow().value();
  }

  private void stop() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }

  /** Sets the number of a word, or deletes the word if the number is empty. */
  record Edit(String dictionary, String word, Optional<Integer> number) {}

  /** Keeps one row for each word. A query names a dictionary, and gets its first hundred words. */
  private static final class Dictionary implements DiskMachine<Edit, String, String> {

    @Override
    public String apply(ApplyContext context, Edit edit, DiskState state) {
      Rows rows = state.of(edit.dictionary());
      if (edit.number().isPresent()) {
        rows.put(edit.word(), Integer.class, edit.number().get());
      } else {
        rows.delete(edit.word());
      }
      return "done";
    }

    @Override
    public String query(String dictionary, DiskState state) {
      return state.of(dictionary).scan(RowRange.all(), 100).stream()
          .map(row -> row.name() + "=" + row.value(Integer.class))
          .collect(joining(", ", "{", "}"));
    }
  }
}
