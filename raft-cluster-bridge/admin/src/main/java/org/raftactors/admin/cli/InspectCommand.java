package org.raftactors.admin.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.admin.internal.commandline.BadArgumentException;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.inspect.ReplicaData;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code inspect}: the replicas of a stopped node, or the entries of one. */
final class InspectCommand {

  private InspectCommand() {}

  @Command(name = "inspect")
  static boolean inspect(
      @Parameters(paramLabel = "DIR") String directory,
      @Option(names = "--partition", paramLabel = "PARTITION") Optional<PartitionId> partition,
      @Option(names = "--entries", paramLabel = "RANGE") Optional<String> entries,
      @Option(names = "--payloads") boolean payloads,
      @Mixin StoppedNodes places,
      @Option(names = "--json") boolean json,
      @Mixin TextOutput output)
      throws IOException {
    if (payloads && entries.isEmpty()) {
      throw new BadArgumentException("--entries is missing");
    } else if (entries.isPresent() && partition.isEmpty()) {
      throw new BadArgumentException("--partition is missing");
    }
    Optional<EntryListing> listing = entries.map(range -> new EntryListing(range, payloads, json));
    try (NodeData data = places.open(Values.path("DIR", directory))) {
      List<ReplicaData> replicas =
          partition.isPresent() ? List.of(data.replica(partition.get())) : data.replicas();
      List<Finding> findings = new ArrayList<>(data.problems());
      replicas.forEach(each -> each.damage().ifPresent(findings::add));
      findings.forEach(each -> output.complain(StoppedNodes.text(each)));
      if (listing.isPresent()) {
        listing.get().print(replicas.get(0), output);
      } else {
        ReplicaListing overview = new ReplicaListing(data, replicas, placement(data, output));
        if (json) {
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
