package org.raftactors.admin.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.cluster.NodeData;
import org.raftactors.inspect.Finding;

/** Arguments and output that the commands for the data of a stopped node share. */
final class StoppedNodes {

  private static final String SNAPSHOTS = "--snapshot-dir";
  private static final String MARK = "--mark-dir";

  private StoppedNodes() {}

  /** The names of a command's own arguments, and those that say where a node's files are. */
  static Set<String> names(String... own) {
    return Stream.concat(Stream.of(SNAPSHOTS, MARK), Stream.of(own)).collect(Collectors.toSet());
  }

  static NodeData open(Path directory, CommandLine line) throws IOException {
    return NodeData.open(directory, place(line, SNAPSHOTS), place(line, MARK));
  }

  private static Optional<Path> place(CommandLine line, String name) {
    return line.has(name) ? Optional.of(line.path(name)) : Optional.empty();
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
