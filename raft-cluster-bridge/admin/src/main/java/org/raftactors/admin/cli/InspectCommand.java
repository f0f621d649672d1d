package org.raftactors.admin.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.Finding;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.inspect.UnreadableDataException;

/** The command {@code inspect}: the replicas of a stopped node, or the entries of one. */
final class InspectCommand implements Subcommand {

  @Override
  public String name() {
    return "inspect";
  }

  @Override
  public String usage() {
    return """
    inspect DIR [--partition N] [--json]
    inspect DIR --partition N --entries [FROM]-[TO] [--payloads] [--json]
    """;
  }

  @Override
  public String help() {
    return """
    shows the replicas in the directory of a stopped node: term, vote, members, log
    and snapshots. With --entries, such as 7, 100-120 or - for all, a line for each
    entry; with --payloads also its bytes, in Base64. Changes nothing.
    """;
  }

  @Override
  public boolean run(List<String> arguments, Context context) throws IOException {
    CommandLine line =
        new CommandLine(
            name(),
            arguments,
            StoppedNodes.names("--partition", "--entries"),
            Set.of("--json", "--payloads"),
            "the directory of one node");
    Optional<EntryListing> listing =
        line.has("--entries") || line.has("--payloads")
            ? Optional.of(new EntryListing(line))
            : Optional.empty();
    Optional<PartitionId> partition =
        listing.isPresent() || line.has("--partition")
            ? Optional.of(new PartitionId(line.number("--partition")))
            : Optional.empty();
    TextOutput output = context.output();
    try (NodeData data = StoppedNodes.open(CommandLine.path("DIR", line.operand()), line)) {
      List<ReplicaData> replicas =
          partition.isPresent() ? List.of(data.replica(partition.get())) : data.replicas();
      List<Finding> findings = new ArrayList<>(data.problems());
      replicas.forEach(each -> each.damage().ifPresent(findings::add));
      findings.forEach(each -> output.complain(StoppedNodes.text(each)));
      if (listing.isPresent()) {
        listing.get().print(replicas.get(0), output);
      } else {
        ReplicaListing overview = new ReplicaListing(data, replicas, placement(data, output));
        if (line.has("--json")) {
          output.say(overview.json().set("findings", StoppedNodes.json(findings)).toString());
        } else {
          overview.print(output);
        }
      }
      return findings.stream().noneMatch(Finding::isDamage);
    }
  }

  private static Map<PartitionId, Map<ReplicaId, NodeId>> placement(
      NodeData data, TextOutput output) throws IOException {
    try {
      return data.placement();
    } catch (UnreadableDataException e) {
      output.complain("the nodes of the members are unknown: " + e.getMessage());
      return Map.of();
    }
  }
}
