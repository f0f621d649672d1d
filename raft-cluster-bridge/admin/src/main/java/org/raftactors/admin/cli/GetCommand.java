package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code get}: a key as of an index, by the state machine of an application. */
@Command(addMethodSubcommands = false) // so that picocli passes it to the command as a mixin
record GetCommand<C, Q, R>(
    RaftApplication<C, Q, R> application, Function<String, Q> query, Function<R, Object> result) {

  @Command(name = "get")
  static boolean get(
      @Parameters(paramLabel = "KEY") String key,
      @Option(names = "--data-dir", paramLabel = "DIR", required = true) Path dataDir,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> partition,
      @Option(names = "--as-of", paramLabel = "INDEX") Optional<Long> asOf,
      @Option(names = "--uncommitted") boolean uncommitted,
      @Mixin StoppedNodes places,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output,
      @Mixin GetCommand<?, ?, ?> reader)
      throws IOException {
    try (NodeData data = places.open(dataDir)) {
      Optional<String> named =
          partition.isEmpty() ? Optional.empty() : data.applicationOf(partition.get());
      if (named.isPresent()) {
        output.complain(
            "partition %s belongs to the named application '%s', but get reads only the main application"
                .formatted(partition.get().value(), named.get()));
        return false;
      }
      return reader.read(
          data,
          data.replica(partition.isPresent() ? partition.get() : data.partitionOf(key)),
          key,
          asOf,
          uncommitted,
          json,
          output);
    }
  }

  private boolean read(
      NodeData data,
      ReplicaData replica,
      String key,
      Optional<Long> asOf,
      boolean uncommitted,
      boolean json,
      TextOutput output)
      throws IOException {
    List<Finding> findings =
        Stream.concat(data.problems().stream(), replica.damage().stream()).toList();
    findings.forEach(each -> output.complain(StoppedNodes.text(each)));
    if (asOf.isEmpty() && findings.stream().anyMatch(Finding::isDamage)) {
      output.complain(
          "the end of the log may be missing: name an index with --as-of, at most "
              + replica.commitIndex());
      return false;
    }
    Codec<C> commands = application.codecs().command();
    try (PastState<Q, R> state =
        uncommitted
            ? replica.asOfUncommitted(
                asOf.orElse(replica.last().index()), commands, application.factory())
            : replica.asOf(asOf.orElse(replica.commitIndex()), commands, application.factory())) {
      if (!data.holds(replica.partition(), state, key)) {
        output.complain(
            "partition %s did not hold this key at index %s: name the one that did with --partition"
                .formatted(replica.partition().value(), state.position().index()));
        return false;
      }
      print(replica, state, key, json, asOf.isPresent(), output);
    }
    return true;
  }

  private void print(
      ReplicaData replica,
      PastState<Q, R> state,
      String key,
      boolean json,
      boolean indexGiven,
      TextOutput output) {
    ObjectMapper mapper = new ObjectMapper();
    JsonNode answer = mapper.valueToTree(result.apply(state.query(query.apply(key))));
    long index = state.position().index();
    if (json) {
      output.say(
          mapper
              .createObjectNode()
              .put("key", key)
              .put("partition", replica.partition().value())
              .put("index", index)
              .put("term", state.position().term())
              .put("time", state.timestamp().toString())
              .put("knownCommitted", state.isCommitted())
              .put("lastIndex", replica.last().index())
              .set("result", answer)
              .toString());
      return;
    }
    output.say(
        "partition %s as of index %s (term %s, %s)%s"
            .formatted(
                replica.partition().value(),
                index,
                state.position().term(),
                state.timestamp(),
                state.isCommitted() ? "" : ", NOT KNOWN TO BE COMMITTED"));
    output.say(answer.toString());
    if (!indexGiven && index < replica.last().index()) {
      output.say(
          "the log goes on to index %s, which may have been acknowledged: --uncommitted includes it"
              .formatted(replica.last().index()));
    }
  }
}
