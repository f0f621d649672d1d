package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.raftactors.cluster.NodeData;
import org.raftactors.internal.offline.inspect.Finding;
import picocli.CommandLine.Option;

/** Arguments and output that the commands for the data of a stopped node share. */
final class StoppedNodes {

  @Option(names = "--snapshot-dir", paramLabel = "DIR")
  Optional<Path> snapshots = Optional.empty();

  @Option(names = "--mark-dir", paramLabel = "DIR")
  Optional<Path> mark = Optional.empty();

  NodeData open(Path directory) throws IOException {
    return NodeData.open(directory, snapshots, mark);
  }

  static String text(Finding finding) {
    return (finding.isDamage() ? "damage: " : "note: ") + finding;
  }

  static ArrayNode json(List<Finding> findings) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (Finding each : findings) {
      ObjectNode one =
          all.addObject().put("damage", each.isDamage()).put("file", each.file().toString());
      each.partition().ifPresent(partition -> one.put("partition", partition.value()));
      each.index().ifPresent(index -> one.put("index", index));
      one.put("detail", each.detail());
    }
    return all;
  }
}
