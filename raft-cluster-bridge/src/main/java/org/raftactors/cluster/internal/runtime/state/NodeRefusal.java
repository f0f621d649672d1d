package org.raftactors.cluster.internal.runtime.state;

import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.system.JoinRefusal;

/**
 * The reason why a node must not take part in its cluster.
 *
 * @param text the reason in words
 * @param mayPass true if the node can be started again as it is
 * @param join the reason why the node was not taken in; null if it was refused for something else
 */
public record NodeRefusal(String text, boolean mayPass, @Nullable JoinRefusal join) {

  /** Makes a refusal that another start would only repeat. */
  public static NodeRefusal lasting(String text) {
    return new NodeRefusal(text, false, null);
  }
}
