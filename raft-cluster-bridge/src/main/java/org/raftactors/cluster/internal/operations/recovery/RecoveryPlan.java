package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * Decision on the nodes that go on, and on the log that each partition goes on with. The same plan
 * is applied to every survivor.
 */
public final class RecoveryPlan {

  private static final String KIND = "recovery plan";

  private final Plan contents;

  RecoveryPlan(Plan contents) {
    this.contents = contents;
  }

  /**
   * Reads a file that holds {@link #toJson()}.
   *
   * @param file in any Unicode encoding
   * @return its contents
   * @throws IOException if it cannot be read, is something else, or was edited
   */
  public static RecoveryPlan read(Path file) throws IOException {
    return new RecoveryPlan(RecoveryFiles.read(file, KIND, Plan.class));
  }

  /** {@return all of it, for a file or for programs} */
  public String toJson() {
    return RecoveryFiles.text(KIND, contents);
  }

  Plan contents() {
    return contents;
  }

  /** {@return the id of the plan, which becomes that of the recovered cluster} */
  public String id() {
    return contents.id();
  }

  /** {@return the nodes that the plan is to be applied to, by id} */
  public List<NodeId> survivors() {
    return contents.survivors().stream().map(each -> new NodeId(each.node())).toList();
  }

  /** {@return the members that are declared lost, and never take part again, by id} */
  public List<NodeId> lost() {
    return contents.lost().stream().map(NodeId::new).toList();
  }

  /** {@return all partitions by id, the system partition first} */
  public List<PlannedPartition> partitions() {
    return List.copyOf(contents.partitions());
  }

  /**
   * {@return the partitions whose loss has to be accepted; the plan can be applied if there are
   * none}
   */
  public List<PartitionId> unaccepted() {
    return contents.partitions().stream()
        .filter(each -> !each.accepted())
        .map(each -> new PartitionId(each.partition()))
        .toList();
  }

  /** {@return the plan in words, line by line} */
  public List<String> describe() {
    List<String> lines = new ArrayList<>();
    lines.add("plan " + id() + " for cluster " + contents.recoveredFrom().get(0));
    lines.add("survivors: " + String.join(", ", survivors().stream().map(NodeId::value).toList()));
    lines.add("lost for good: " + (lost().isEmpty() ? "none" : String.join(", ", contents.lost())));
    contents.partitions().forEach(each -> lines.add(each.text()));
    contents.warnings().forEach(each -> lines.add("warning: " + each));
    return lines;
  }
}
