package org.raftactors.cluster.internal.runtime.state;

import java.util.Optional;
import org.raftactors.cluster.internal.runtime.explain.SteeringFacts;

/**
 * What the balancing of leaders shares with the rest of its node. All of it is advice, and none of
 * it is durable. One actor writes it, and any thread may read it.
 */
public final class Steering {

  private volatile Optional<SteeringFacts> own = Optional.empty();
  private volatile LeaderPreference preference = LeaderPreference.NONE;

  /** Returns the part of this node, or nothing if the node does not balance leaders. */
  public Optional<SteeringFacts> own() {
    return own;
  }

  public void show(SteeringFacts latest) {
    own = Optional.of(latest);
  }

  /** Returns the preference that the balancing node has sent last. */
  public LeaderPreference preference() {
    return preference;
  }

  public void follow(LeaderPreference latest) {
    preference = latest;
  }
}
