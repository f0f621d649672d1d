package org.raftactors.cluster.internal.operations.recovery;

import java.io.IOException;
import java.nio.file.Path;
import org.raftactors.cluster.NodeId;

/**
 * Description of a stopped node's logs, from which a plan is made. Holds no commands and no state
 * of the application.
 */
public final class SurvivorReport {

  private static final String KIND = "survivor report";

  private final Survivor contents;

  SurvivorReport(Survivor contents) {
    this.contents = contents;
  }

  /**
   * Reads a file that holds {@link #toJson()}.
   *
   * @param file in any Unicode encoding
   * @return its contents
   * @throws IOException if it cannot be read, is something else, or was edited
   */
  public static SurvivorReport read(Path file) throws IOException {
    return new SurvivorReport(RecoveryFiles.read(file, KIND, Survivor.class));
  }

  /** {@return all of it, for a file or for programs} */
  public String toJson() {
    return RecoveryFiles.text(KIND, contents);
  }

  Survivor contents() {
    return contents;
  }

  /** {@return the node that is described} */
  public NodeId node() {
    return new NodeId(contents.node());
  }
}
