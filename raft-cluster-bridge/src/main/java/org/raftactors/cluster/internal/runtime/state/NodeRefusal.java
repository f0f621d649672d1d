package org.raftactors.cluster.internal.runtime.state;

/**
 * The reason why a node must not take part in its cluster.
 *
 * @param text the reason in words
 * @param mayPass true if the node can be started again as it is
 */
public record NodeRefusal(String text, boolean mayPass) {

  /** Makes a refusal that another start would only repeat. */
  public static NodeRefusal lasting(String text) {
    return new NodeRefusal(text, false);
  }
}
