package org.raftactors.cluster.nodesim.process;

/** The verdict of a judge that a run has broken a promise of the product. */
public final class Violation extends AssertionError {

  private static final long serialVersionUID = 1L;

  private final String judge;

  Violation(String judge, String message) {
    super(judge + ": " + message);
    this.judge = judge;
  }

  /** Returns the name of the judge. A shrunk schedule must fail with the same judge. */
  public String judge() {
    return judge;
  }
}
