package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.inspect.Finding;
import org.raftactors.inspect.PastState;
import org.raftactors.inspect.ReplicaData;

/** The command {@code get}: a key as of an index, by the state machine of an application. */
record GetCommand<C, Q, R>(
    RaftApplication<C, Q, R> application, Function<String, Q> query, Function<R, Object> result)
    implements Subcommand {

  @Override
  public String name() {
    return "get";
  }

  @Override
  public String usage() {
    return "get KEY --data-dir DIR [--partition N] [--as-of INDEX] [--uncommitted] [--json]";
  }

  @Override
  public String help() {
    return """
    reads a key from the directory of a stopped node, as of an index of its
    partition: by default the last one that is known there to be committed. With
    --uncommitted up to the end of the log. A KEY with a hyphen first stands
    behind --. --partition names one that had the key before a split or merge, or
    one that goes by its name. Changes nothing.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws IOException {
    CommandLine line =
        new CommandLine(
            name(),
            arguments,
            StoppedNodes.names("--data-dir", "--as-of", "--partition"),
            Set.of("--json", "--uncommitted"),
            "one key");
    OptionalLong asOf =
        line.has("--as-of") ? OptionalLong.of(line.number("--as-of")) : OptionalLong.empty();
    try (NodeData data = StoppedNodes.open(line.path("--data-dir"), line)) {
      ReplicaData replica =
          data.replica(
              line.has("--partition")
                  ? new PartitionId(line.number("--partition"))
                  : data.partitionOf(line.operand()));
      List<Finding> findings =
          Stream.concat(data.problems().stream(), replica.damage().stream()).toList();
      findings.forEach(each -> context.output().complain(StoppedNodes.text(each)));
      if (asOf.isEmpty() && findings.stream().anyMatch(Finding::isDamage)) {
        context
            .output()
            .complain(
                "the end of the log may be missing: name an index with --as-of, at most "
                    + replica.commitIndex());
        return false;
      }
      Codec<C> commands = application.codecs().command();
      try (PastState<Q, R> state =
          line.has("--uncommitted")
              ? replica.asOfUncommitted(
                  asOf.orElse(replica.last().index()), commands, application.factory())
              : replica.asOf(asOf.orElse(replica.commitIndex()), commands, application.factory())) {
        if (!data.holds(replica.partition(), state, line.operand())) {
          context
              .output()
              .complain(
                  "partition %d did not hold this key at index %d: name the one that did with --partition"
                      .formatted(replica.partition().value(), state.position().index()));
          return false;
        }
        print(replica, state, line, context.output());
      }
      return true;
    }
  }

  private void print(
      ReplicaData replica, PastState<Q, R> state, CommandLine line, TextOutput output) {
    ObjectMapper mapper = new ObjectMapper();
    JsonNode answer = mapper.valueToTree(result.apply(state.query(query.apply(line.operand()))));
    long index = state.position().index();
    if (line.has("--json")) {
      output.say(
          mapper
              .createObjectNode()
              .put("key", line.operand())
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
        "partition %d as of index %d (term %d, %s)%s"
            .formatted(
                replica.partition().value(),
                index,
                state.position().term(),
                state.timestamp(),
                state.isCommitted() ? "" : ", NOT KNOWN TO BE COMMITTED"));
    output.say(answer.toString());
    if (!line.has("--as-of") && index < replica.last().index()) {
      output.say(
          "the log goes on to index %d, which may have been acknowledged: --uncommitted includes it"
              .formatted(replica.last().index()));
    }
  }
}
