package org.raftactors.cluster.nodesim.clients;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.judges.StaleReads;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.testkit.linearizability.History;

/**
 * Reads whole partitions by their ids. The answer must cover exactly the range that the node listed
 * at the call. So a key of that range which the answer lacks counts as a read of the empty value.
 */
final class PartitionReads {

  /** The value of each key of a partition, as of a token. */
  record State(Token token, Map<String, String> values) {}

  private final Calls calls;

  PartitionReads(Calls calls) {
    this.calls = calls;
  }

  /** Reads the partition that a node lists for a key. The result is empty without an answer. */
  CompletableFuture<Optional<State>> read(Caller at, String key, ReadLevel level) {
    Read read = new Read(at, level);
    CompletableFuture<Optional<State>> state = new CompletableFuture<>();
    calls.judge(
        calls.call(at, "read of the partition of " + key, () -> read.send(key)),
        result ->
            state.complete(
                result instanceof ReadResult.Answered<String> answer
                    ? Optional.of(read.answered(answer))
                    : Optional.empty()));
    return state;
  }

  private final class Read {
    private final Caller at;
    private final ReadLevel level;
    private final Map<String, History.Call<Request, String>> reads = new TreeMap<>();
    private final StaleReads.Read bounded;
    private List<String> keys = List.of();

    Read(Caller at, ReadLevel level) {
      this.at = at;
      this.level = level;
      this.bounded = calls.staleReads.begin(calls.chronicle, at, level);
    }

    /** Lists and reads in one task, so that the node's map cannot change in between. */
    CompletionStage<ReadResult<String>> send(String key) {
      for (ClusterPartition partition : at.partitions()) {
        if (SecondLedger.holds(partition, key)) {
          keys =
              (SecondLedger.has(key) ? SecondLedger.KEYS : Clients.KEYS)
                  .stream().filter(each -> SecondLedger.holds(partition, each)).toList();
          if (level instanceof ReadLevel.Linearizable) {
            keys.forEach(k -> reads.put(k, calls.linearizability.invoke(new Request(k, null))));
          }
          return at.client(key).read(partition.id(), Ledger.ALL, level, Calls.DEADLINE);
        }
      }
      return CompletableFuture.completedFuture(null);
    }

    State answered(ReadResult.Answered<String> answer) {
      calls.world.count("read by id");
      String what = "a read of " + answer.token().partition() + " through " + at.process();
      Map<String, String> values = new TreeMap<>();
      keys.forEach(key -> values.put(key, ""));
      for (String line : answer.result().lines().toList()) {
        String[] pair = line.split("=", 2);
        if (values.put(pair[0], pair[1]) == null) {
          calls.world.fail("linearizability", what + " has " + line + ", but listed only " + keys);
        }
        calls.chronicle.seen(what, pair[0], pair[1]);
      }
      values.forEach((key, value) -> bounded.answered(answer.token(), key, value));
      reads.forEach((key, read) -> read.complete(calls.world.now(), values.get(key)));
      return new State(answer.token(), values);
    }
  }
}
